import type { StepId } from '../../base/step-rules.ts';
import type { Outage } from '../../events/report.ts';
import type { Operation } from '../../operation/operation.ts';

/** The steps in which Muster itself works. In all others it has made its call, and waits for AWS. */
const MUSTER_WORK_STEPS: readonly StepId[] = ['request-approval', 'read-approval', 'preflight', 'verify', 'report'];

/** Returns the seconds of `muster_s` in which Muster waited for AWS. */
export function getAwsWait_s({ request, rounds, steps }: Operation, { since, until, muster_s }: Outage): number {
  const waitIntervals = [
    ...rounds.map(({ askedAt, decision }) => [askedAt, decision?.at] as const),
    ...[...steps.values()].flatMap(({ step, startedAt, endedAt }) =>
      MUSTER_WORK_STEPS.includes(step) ? [] : [[startedAt, endedAt] as const],
    ),
  ];
  const until_ms = Date.parse(until);
  let countedUntil_ms = Math.max(Date.parse(since), Date.parse(request.requestedAt ?? since));
  let musterWork_ms = 0;
  for (const [from, to = until] of [
    ...waitIntervals.toSorted(([a], [b]) => a.localeCompare(b)),
    [until, until] as const,
  ]) {
    musterWork_ms += Math.max(0, Math.min(Date.parse(from), until_ms) - countedUntil_ms);
    countedUntil_ms = Math.max(countedUntil_ms, Date.parse(to));
  }
  return Math.max(0, muster_s - Math.round(musterWork_ms / 1000));
}
