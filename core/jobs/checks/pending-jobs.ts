import { checkEach, type ReadinessCheck } from '../../checks/check.ts';
import { checkListedQueues } from './listed-queues.ts';
import { checkStoppedStreams } from './streams.ts';
import { checkUnlistedQueues } from './unlisted-queues.ts';

/** It only warns, and lists a failed read as not checked, so that it holds no automatic failover in any release. */
export const pendingJobsCheck: ReadinessCheck = {
  id: 'pending-jobs',
  title: 'The pairs of `queues`, the queues that it lacks, and the streams that a move has left',
  why: 'Muster forwards only the jobs of listed queues. The others stay in the old region, where SQS deletes them after 4 days by default.',
  run: (context) => checkEach([checkListedQueues, checkUnlistedQueues, checkStoppedStreams], (check) => check(context)),
};
