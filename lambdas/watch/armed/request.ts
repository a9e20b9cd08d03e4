import type { Refusal } from '../../../core/base/refusals.ts';
import { MUSTER_IDENTITY } from '../../../core/operation/armed.ts';
import {
  type ArmedDecision,
  createArmedHold,
  decideArmedPromote,
  findHoldBeforePlan,
} from '../../../core/watch/armed/decide.ts';
import { planOperation, recordDraft } from '../../flows/draft.ts';
import { requestOperation } from '../../flows/request.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { createOperationId } from '../../ledger/operation-id.ts';
import { readArmedFacts } from './facts.ts';

const toHold = ({ sentence }: Refusal): ArmedDecision => createArmedHold('needs-people', sentence.replace(/\.$/, ''));

/**
 * Requests a promote with Muster as the requester, if all conditions for an automatic promote are met. Does not approve
 * it.
 */
export async function requestArmedPromote(deps: Dependencies, application: string): Promise<ArmedDecision> {
  const { config, ledger } = deps;
  const app = config.applications[application];
  if (app?.armed === undefined) return createArmedHold('needs-people', 'it is not armed');
  const earlyHold = findHoldBeforePlan(await readArmedFacts(ledger, application, app));
  if (earlyHold !== undefined) return earlyHold;

  const id = createOperationId(`promote-${application}`, Date.now() / 1000, MUSTER_IDENTITY);
  const planResult = await planOperation(deps, {
    id,
    kind: 'promote',
    application,
    requester: MUSTER_IDENTITY,
    isLiveDrill: false,
  });
  if (!planResult.ok) return toHold(planResult.failure);

  await recordDraft(deps, id, {
    ...planResult.value.draft,
    requester: MUSTER_IDENTITY,
    requesterSlack: MUSTER_IDENTITY,
    viewId: null,
  });
  const refusal = await planResult.value.recheck(() => Promise.resolve());
  if (refusal !== undefined) return toHold(refusal);

  const [operation, facts] = await Promise.all([loadOperation(ledger, id), readArmedFacts(ledger, application, app)]);
  if (operation === undefined) return createArmedHold('needs-people', 'it could make no plan');
  const decision = decideArmedPromote(facts, operation);
  if (decision.does === 'hold') return decision;

  const reason = `${app.home} is silent, and Route 53 sends users to ${app.standby}`;
  const input = { requester: MUSTER_IDENTITY, shownRevision: operation.request.revision, region: app.standby, reason };
  const result = await requestOperation(deps, operation, input, Date.now());
  if (result.kind === 'started') return decision;
  if (result.kind === 'unread') return createArmedHold('locked', 'a person has locked it');
  return result.lockHolderId === undefined
    ? toHold(result.refusal)
    : createArmedHold('busy', 'another operation is under way');
}
