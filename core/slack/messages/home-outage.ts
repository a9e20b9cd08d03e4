import { wasOldAtRequest } from '../../engine/approvals/freshness.ts';
import { getApprovedApp } from '../../engine/approvals/terms.ts';
import { formatSlackTime, getHomeRegion, quoteFirstSentence, withFullStop } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { isMove } from '../../plan/plan.ts';
import { formatPartialOutage } from './partial-outage.ts';
import { getHomeVerdictSincePlan } from './progress.ts';

const FAILURE_TEXTS = {
  frontDoor: { lost: 'The application does not answer', impaired: 'Users get errors' },
  database: { lost: 'The database does not work', impaired: 'The database has problems' },
  controlPlane: { lost: 'The AWS APIs do not answer', impaired: 'Some AWS APIs fail' },
  capacity: { lost: 'No service runs', impaired: 'Too little capacity runs' },
} as const;

/** Returns what fails at home and since when, in one sentence. Returns undefined if every checked part works. */
export function formatHomeOutage(
  operation: Pick<Operation, 'plan' | 'facts' | 'home' | 'request'>,
): string | undefined {
  const { plan, facts } = operation;
  const region = isMove(plan) ? getHomeRegion(plan) : getApprovedApp(operation)?.home;
  // Report no home outage for a failback, because home has no users yet.
  if (region === undefined || (isMove(plan) && region !== plan.from)) return undefined;

  const failedParts = (['lost', 'impaired'] as const).flatMap((verdict) =>
    (facts.home?.parts ?? []).filter((part) => part.verdict === verdict),
  );
  const [worstPart] = failedParts;
  if (worstPart === undefined || (worstPart.verdict !== 'lost' && worstPart.verdict !== 'impaired')) return undefined;
  if (facts.repairs !== undefined) return withFullStop(quoteFirstSentence(facts.repairs, 120));

  const watchedSince = facts.verdict === 'lost' ? facts.lostSince : facts.outageSince;
  const failingSince = watchedSince ?? failedParts.flatMap((observation) => observation.since ?? []).toSorted()[0];
  if (facts.verdict === 'lost') {
    const currentVerdict = getHomeVerdictSincePlan(operation);
    return (currentVerdict === undefined ? !wasOldAtRequest(operation, facts.observedAt) : currentVerdict === 'lost')
      ? `${region} has not answered${failingSince === undefined ? '' : ` since ${formatSlackTime(failingSince)}`}.`
      : `${region} did not answer${failingSince === undefined ? '' : ` at ${formatSlackTime(failingSince)}`}.`;
  }

  const partialText = worstPart.part === 'frontDoor' ? formatPartialOutage(operation) : undefined;
  return (
    partialText ??
    `${FAILURE_TEXTS[worstPart.part][worstPart.verdict]} in ${region}${failingSince === undefined ? '' : ` (since ${formatSlackTime(failingSince)})`}.`
  );
}
