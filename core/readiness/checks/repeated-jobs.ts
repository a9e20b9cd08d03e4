import { areFedAlike } from '../../aws/queues.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { SIDES } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  findAccepted,
  PASS,
  skip,
  skipIfUnread,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { describeWaitingJobs, keepsOwnJobs } from '../../plan/job-notices.ts';
import { type QueuePair, readQueuePolicies } from './listed-queues.ts';
import { findQueuePairs } from './queue-pairs.ts';

/**
 * Finds the queues whose idle consumer would run jobs again when a move starts it. A policy that proves it fails. Jobs
 * in a standby at rest only warn, because those of a drill, a test write or a health check look the same.
 */
export async function checkRepeatedJobs(context: CheckContext): Promise<readonly CheckOutcome[]> {
  if (keepsOwnJobs(context.app, 'standby')) return [];

  const { queues: listed = [] } = context.app;
  const ofListed = checkEach(listed, (pair) =>
    skipIfUnread(checkPair(context, pair, true), `the queue ${pair.home}`, Object.values(formatIds(pair.home))),
  );
  // Taking such a pair out of `queues` does not end its backlog.
  const ofOthers = findQueuePairs(context, (pair) => !listed.some(({ home }) => home === pair.home)).then((pairs) =>
    checkEach(
      pairs.filter(({ isFedAlike }) => isFedAlike),
      (pair) => checkPair(context, pair, pair.isMapping === true),
    ),
  );
  const twinPrefix = formatIds('').twin;
  return (await Promise.all([ofListed, skipIfUnread(ofOthers, 'queues that muster.yaml lacks', [twinPrefix])])).flat();
}

const formatIds = (subject: string) => ({
  twin: formatFindingId({ kind: 'unsafe-move', subject: `twin-queues ${subject}` }),
  waiting: formatFindingId({ kind: 'standby-jobs', subject }),
});

async function checkPair(
  context: CheckContext,
  pair: QueuePair,
  doesConsumerMove: boolean,
): Promise<readonly CheckOutcome[]> {
  const { app, isIntendedInStandby, isStandbyAtRest } = context;
  const ids = formatIds(pair.home);
  const [home, standby] = await Promise.all(SIDES.map((side) => readQueuePolicies(context, side, pair[side])));
  const hasJobs = Number(standby?.ApproximateNumberOfMessages) > 0;

  if (areFedAlike(app, [home?.Policy, standby?.Policy]) && (doesConsumerMove || hasJobs)) {
    const what = `both regions’ queues get each job of ${pair.home}, so a move runs days of finished jobs again`;
    const fix = `let each job enter only one queue. Or leave its consumer on in both regions, and out of workers and queues. If they may run, add ${pair.home} to readiness.accept`;
    return [findAccepted(app, pair.home, ids.twin) ?? fail(ids.twin, what, fix)];
  }

  if (!hasJobs) return [PASS];
  if (isIntendedInStandby || servesBoth(app)) return [{ verdict: 'pass', forgottenIdPrefixes: [ids.waiting] }];
  const accepted = findAccepted(app, pair.home, ids.waiting);
  if (accepted !== undefined || !isStandbyAtRest) return [accepted ?? skip(ids.waiting)];

  const { what, fix } = describeWaitingJobs(app, pair);
  return [warn(ids.waiting, what, fix)];
}
