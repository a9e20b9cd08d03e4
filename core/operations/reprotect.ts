import { awaitSync } from '../steps/await-sync/definition.ts';
import { close } from '../steps/close/definition.ts';
import { deleteStale } from '../steps/delete-stale/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { recreateHome } from '../steps/recreate-home/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { snapshotStale } from '../steps/snapshot-stale/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';

/** The first half of a failback, for whichever region does not write. It moves no user, and its last step ends it. */
export const reprotectOperation = defineOperation({
  kind: 'reprotect',
  comment: 'Rebuilds the database that does not write, as a follower. Compiled from core/operations/reprotect.ts.',
  timeout_s: 72 * 60 * 60,
  flow: [
    approval(requestApproval, readApproval),
    step(snapshotStale),
    // Asks for an approval of its own.
    step(deleteStale),
    step(recreateHome),
    step(awaitSync),
  ],
  close,
});
