import { findIdentity } from '../../../core/base/people.ts';
import { findOpenVetoWindow, type VetoPoll } from '../../../core/engine/armed.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { invokeMusterFunction } from '../../aws/functions.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import type { Dependencies } from '../../engine/dependencies.ts';

/** The press of Decline or Abort prevents Muster's own move at once. The dialog that follows ends the request. */
export async function vetoIfArmed(deps: Dependencies, operation: Operation, user: string): Promise<void> {
  if (findOpenVetoWindow(operation) === undefined || findIdentity(deps.config, user) === undefined) return;
  const veto: VetoPoll = { armed: operation.id, isVetoed: true };
  await invokeMusterFunction(deps.environment, 'approve', veto, 'RequestResponse', STANDARD_RETRY);
}
