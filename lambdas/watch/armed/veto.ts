import { findIdentity } from '../../../core/base/people.ts';
import { findOpenVetoWindow, type VetoPoll } from '../../../core/operation/armed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { invokeMusterFunction } from '../../aws/functions.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { loadOperation } from '../../ledger/ledger.ts';

/**
 * Vetoes an automatic promote as soon as an approver presses Decline or Abort. Submitting the dialog that follows ends
 * the request. Returns the reloaded operation, so that the dialog mentions the veto only if it was recorded.
 */
export async function vetoIfArmed(deps: Dependencies, operation: Operation, user: string): Promise<Operation> {
  const person = findIdentity(deps.config, user);
  if (findOpenVetoWindow(operation) === undefined || person?.approver !== true) return operation;
  const veto: VetoPoll = { armed: operation.id, isVetoed: true, vetoedBy: person.name };
  const result = await tryCall(
    invokeMusterFunction(deps.environment, 'approve', veto, 'RequestResponse', STANDARD_RETRY),
  );
  if (!result.ok) logError('approve did not take a veto', { failure: result.failure });
  return (await loadOperation(deps.ledger, operation.id)) ?? operation;
}
