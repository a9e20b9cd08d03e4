import { servesBoth } from '../../base/config/serves.ts';
import { SIDES } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  skip,
  skipIfReadFailed,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { keepsOwnJobs } from '../../plan/job-notices.ts';
import { describeStandbyJobs, type QueuePair } from '../../plan/standby-jobs.ts';
import { areFedAlike } from '../senders.ts';
import { readQueuePolicies } from './listed-queues.ts';
import { findQueuePairs } from './queue-pairs.ts';

/**
 * Finds the queues whose idle consumer would run jobs again when a move starts it. A policy that proves it fails. Jobs
 * in a standby at rest only warn, because those of a drill, a test write or a health check look the same.
 */
export async function checkRepeatedJobs(context: CheckContext): Promise<readonly CheckOutcome[]> {
  if (keepsOwnJobs(context.app, 'standby')) return [];

  const outcomes = await Promise.all([
    checkEach(context.app.queues ?? [], (pair) => checkListedPair(context, pair)),
    skipIfReadFailed(checkUnlistedPairs(context), 'queues that muster.yaml lacks', [formatSenderId('')]),
  ]);
  return outcomes.flat();
}

const formatSenderId = (queue: string): string =>
  formatFindingId({ kind: 'unsafe-move', subject: `twin-queues ${queue}` });

/** The standby's jobs have their own read, so that their finding can end while home is lost. */
async function checkListedPair(context: CheckContext, pair: QueuePair): Promise<readonly CheckOutcome[]> {
  const subject = `the queue ${pair.home}`;
  const [senderId, jobsId] = [formatSenderId(pair.home), formatFindingId({ kind: 'standby-jobs', subject: pair.home })];
  const [ofSenders, ofJobs] = await Promise.all([
    skipIfReadFailed(checkSenders(context, pair), subject, [senderId]),
    skipIfReadFailed(checkStandbyJobs(context, pair, jobsId), subject, [jobsId]),
  ]);

  // The shared sender explains the jobs, and emptying the queue would not help.
  const hasSharedSender = ofSenders.some(({ verdict }) => verdict === 'fail');
  return hasSharedSender ? [...ofSenders, skip(jobsId)] : [...ofSenders, ...ofJobs];
}

async function checkSenders(context: CheckContext, pair: QueuePair): Promise<readonly CheckOutcome[]> {
  const queues = await Promise.all(SIDES.map((side) => readQueuePolicies(context, side, pair[side])));
  const policies = queues.map((queue) => queue?.Policy);
  if (areFedAlike(context.app, policies)) return [failSharedSender(pair)];
  return [{ verdict: 'pass', endedId: formatSenderId(pair.home) }];
}

/** Taking a pair out of `queues` does not end its idle backlog. */
async function checkUnlistedPairs(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { queues: listed = [] } = context.app;
  const pairs = await findQueuePairs(
    context,
    (pair) => pair.doesConsumerMove && listed.every(({ home }) => home !== pair.home),
  );
  return pairs.filter(({ isFedAlike }) => isFedAlike).map((pair) => failSharedSender(pair));
}

function failSharedSender({ home }: QueuePair): CheckOutcome {
  const id = formatSenderId(home);
  const what = `both regions’ queues get each job of ${home}, so a move runs days of finished jobs again`;
  const fix = `let each job enter only one queue, and empty the idle queue before you correct its policy. Or keep a consumer on in each region, and take it and the queue out of muster.yaml. If jobs may run twice, add ${home} to readiness.accept`;
  return fail(id, what, fix);
}

async function checkStandbyJobs(context: CheckContext, pair: QueuePair, id: string): Promise<readonly CheckOutcome[]> {
  const { app, isIntendedInStandby, isStandbyAtRest } = context;
  // Users send jobs to the standby now. A finding from before would refuse the next move for those.
  if (isIntendedInStandby || servesBoth(app)) return [{ verdict: 'pass', forgottenIdPrefixes: [id] }];

  const { ApproximateNumberOfMessages = '0' } = (await readQueuePolicies(context, 'standby', pair.standby)) ?? {};
  if (Number(ApproximateNumberOfMessages) === 0) return [{ verdict: 'pass', endedId: id }];
  if (!isStandbyAtRest) return [skip(id)];

  const { what, fix } = describeStandbyJobs(app, pair);
  return [warn(id, what, fix)];
}
