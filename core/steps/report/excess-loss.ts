import type { ExcessLoss } from '../../events/report.ts';
import type { Operation } from '../../operation/operation.ts';
import { areAllUsersDown } from '../../plan/placement/user-state.ts';
import { getStepData } from '../../runner/step-data.ts';
import { getLatestFenceVerdict } from '../fence/verdict.ts';
import { promoteDatabase } from '../promote-database/definition.ts';
import { listExcessWrites } from '../promote-database/growing-loss.ts';
import { canListLostRows } from './base-backup.ts';

/** Returns when users' writes reached the old database, or undefined if the loss was not seen to outgrow its approval. */
export function measureExcessLoss(operation: Operation): ExcessLoss | undefined {
  const { ended, facts, home, plan, steps, users } = operation;
  const writes = listExcessWrites(operation);
  const [first, last] = [writes[0], writes.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const { copiedUntil } = getStepData(operation, promoteDatabase) ?? {};
  const partedAt = copiedUntil ?? steps.get('promote-database')?.startedAt ?? first.at;
  // The first writes still fit the approval, so the span begins before the first warning.
  const servedAt = users.find(
    (one) => one.at > partedAt && !areAllUsersDown(one) && one.routedTo.includes(plan.from),
  )?.at;
  const startTimes = plan.forced ? (facts.verdict === 'lost' ? [servedAt, home.answeredAt] : [partedAt]) : [];
  const fence = getLatestFenceVerdict(operation);
  const fencedAt = fence?.fence === 'fenced' && fence.at > last.at ? fence.at : undefined;
  return {
    since: pickEarliestFrom(partedAt, [...startTimes, first.at]) ?? first.at,
    until:
      pickEarliestFrom(last.at, [users[users.indexOf(last) + 1]?.at, fencedAt, ended?.at]) ??
      findNewestStepTime(operation, last.at),
    canListRows: canListLostRows(operation),
  };
}

const pickEarliestFrom = (from: string, times: readonly (string | undefined)[]): string | undefined =>
  times.filter((at) => at !== undefined && at >= from).toSorted()[0];

const findNewestStepTime = ({ steps }: Operation, notBefore: string): string =>
  [...steps.values()].reduce((newest, { endedAt = '' }) => (endedAt > newest ? endedAt : newest), notBefore);
