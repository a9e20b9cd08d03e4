import type { Operation } from '../../engine/operation.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import { summarizeUsers, type UsersObserved } from '../../plan/users.ts';

/**
 * Returns the observations in which users could write to an old writer that woke up during its failover. Aurora cannot
 * fence a writer in a lost region, so it may take writes until the move is over, although RDS shows only the move.
 */
export function listRecoveredOldWriterObservations(
  { plan, steps }: Operation,
  placements: readonly RecordedPlacement[],
): readonly UsersObserved[] {
  const { acts = [], endedAt = '' } = steps.get('promote-database') ?? {};
  const calledAt = acts.find(({ act }) => act.kind === 'move-writer')?.at;
  if (!plan.forced || calledAt === undefined) return [];
  const callIndex = placements.findLastIndex(({ placement }) => placement.at <= calledAt);
  const duringMove = placements.filter(({ placement }, index) => index >= callIndex && placement.at < endedAt);
  if (duringMove[0]?.lostSince[plan.from] === undefined) return [];
  return duringMove
    .flatMap(({ placement }) => {
      const { writer } = placement;
      if (writer?.known !== true || writer.value.region !== null) return [];
      return summarizeUsers({ ...placement, writer: { ...writer, value: { ...writer.value, region: plan.from } } });
    })
    .filter(({ canWrite }) => canWrite === 'all');
}
