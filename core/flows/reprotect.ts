import { parseRdsResourceName } from '../data/rebuild.ts';
import { hasReachedGoal } from '../operation/goal-state.ts';
import type { Operation } from '../operation/operation.ts';
import type { Plan } from '../plan/plan.ts';
import { awaitSync } from '../steps/await-sync/definition.ts';
import { close } from '../steps/close/definition.ts';
import { deleteStale } from '../steps/delete-stale/definition.ts';
import { getLatestVerifiedSnapshot } from '../steps/delete-stale/kept-snapshot.ts';
import { hasDeletionBegun, isDeletionAvoided } from '../steps/delete-stale/progress.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { recreateHome } from '../steps/recreate-home/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { snapshotStale } from '../steps/snapshot-stale/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';
import { NOT_CHANGED, NOT_MOVED } from './wording.ts';

/**
 * Rebuilds the database in the region without the writer, like the first half of a failback. It moves no users, and
 * `await-sync` ends the operation.
 */
export const reprotectOperation = defineOperation({
  kind: 'reprotect',
  comment: 'Rebuilds the database that does not write, as a follower. Compiled from core/flows/reprotect.ts.',
  timeout_s: 72 * 60 * 60,
  flow: [
    approval(requestApproval, readApproval),
    step(snapshotStale),
    // `delete-stale` asks for a separate approval of the deletion.
    step(deleteStale),
    step(recreateHome),
    step(awaitSync),
  ],
  close,
  wording: {
    question: (plan) => `Rebuild ${formatDatabase(plan)}?`,
    afterDecline: ({ application }) => `${application} stays without a standby`,
    afterSuccess: null,
    report: {
      scope: (plan) => ({ database: `rebuild of ${formatDatabase(plan)}`, services: [NOT_MOVED], traffic: NOT_MOVED }),
      expectedLoss: ({ plan }) =>
        plan.database.rebuild?.stale == null
          ? 'none: a reprotect moves no data'
          : 'none at the writer. Unreplicated writes in the old database survive only in a snapshot',
      result: (operation) => ({
        writer: NOT_MOVED,
        traffic: NOT_MOVED,
        fence: NOT_CHANGED,
        standby: formatRebuildState(operation),
      }),
    },
  },
});

const formatDatabase = ({ database, to }: Plan): string => `${parseRdsResourceName(database.targetArn ?? '')} in ${to}`;

function formatRebuildState(operation: Operation): string {
  const { plan, steps } = operation;
  const snapshot = getLatestVerifiedSnapshot(operation)?.snapshot;
  const unfinished = steps.has('recreate-home') ? 'was not seen to follow the writer' : 'was not rebuilt';
  return [
    `${formatDatabase(plan)} ${hasReachedGoal(operation, 'await-sync') ? 'follows the writer' : unfinished}`,
    ...(isDeletionAvoided(operation) ? ['Nothing was deleted'] : []),
    ...(hasDeletionBegun(operation)
      ? [`Muster ${hasReachedGoal(operation, 'delete-stale') ? 'deleted' : 'began to delete'} the old database`]
      : []),
    ...(snapshot == null ? [] : [`The snapshot ${snapshot} has the old rows`]),
  ].join('. ');
}
