import { MAX_QUEUES } from '../../base/config/workers.ts';
import { getOtherSide, SIDES } from '../../base/side.ts';
import { type CheckContext, type CheckOutcome, skipIfReadFailed, warn } from '../../checks/check.ts';
import { formatFindingId, formatUnlistedQueueId } from '../../checks/finding-ids.ts';
import { keepsOwnJobs } from '../../plan/job-notices.ts';
import { CROSSED_PREFIX, formatCrossedId, type QueuePair } from '../../plan/standby-jobs.ts';
import { type FoundPair, findQueuePairs, listFleetQueues } from './queue-pairs.ts';

const UNLISTED_PREFIX = formatFindingId({ kind: 'unlisted-queue', subject: '' });
const WRONG_COUNTERPART_PREFIX = 'wrong-twin ';

/** Warns of each pair of queues that the application uses, and `queues` lacks. It warns again after each move. */
export async function checkUnlistedQueues(context: CheckContext): Promise<readonly CheckOutcome[]> {
  // An audit has drafted the pairs itself, and its reader has no file.
  if (context.isDiscovered) return [];

  const listed = listFleetQueues(context);
  const pending = findQueuePairs(context, (pair) => !isListed(pair, listed)).then((pairs) =>
    pairs
      .filter(({ isFedAlike }) => !isFedAlike)
      .flatMap((pair, index) => warnOfEntry(pair, pairs, listed) ?? warnOfPair(context, pair, index)),
  );
  const outcomes = await skipIfReadFailed(pending, 'queues that muster.yaml lacks', [
    UNLISTED_PREFIX,
    WRONG_COUNTERPART_PREFIX,
    CROSSED_PREFIX,
  ]);

  // The pasted line ends the warning also while the old region is lost.
  const endedIdPrefixes = listed.flatMap((pair) => SIDES.map((side) => formatUnlistedQueueId(pair[side], '')));
  return outcomes.map((outcome) => (outcome.verdict === 'pass' ? { ...outcome, endedIdPrefixes } : outcome));
}

const isListed = (pair: FoundPair, listed: readonly QueuePair[]): boolean =>
  listed.some((entry) => SIDES.every((side) => side === pair.guessedSide || entry[side] === pair[side]));

/** Returns the warning if an entry of `queues` has only one of a pair's names. */
function warnOfEntry(
  pair: FoundPair,
  found: readonly FoundPair[],
  listed: readonly QueuePair[],
): CheckOutcome | undefined {
  // Two crossed entries each have a name of both pairs, and each needs its own correction.
  const knownSides = SIDES.filter((side) => side !== pair.guessedSide);
  const [entry] = knownSides.flatMap((side) => listed.filter((one) => one[side] === pair[side]));
  if (entry === undefined) return undefined;

  const isCrossed = entry.home === pair.home && found.some((one) => one.standby === entry.standby && !one.guessedSide);
  const [id, effect] = isCrossed
    ? [formatCrossedId(entry), 'its jobs would reach the wrong consumer, and Muster forwards none']
    : [`${WRONG_COUNTERPART_PREFIX}${pair.home}`, 'forwarded jobs may never run'];
  const what = `muster.yaml pairs the queue ${entry.home} with ${entry.standby}, but the application uses ${pair.home} and ${pair.standby}, so ${effect}`;
  return warn(id, what, `correct that entry of queues: ${formatLine(pair)}`);
}

/** `position` is the number of lines that people paste before this one. */
function warnOfPair(context: CheckContext, pair: FoundPair, position: number): readonly CheckOutcome[] {
  const { app, lastMove } = context;
  const move = lastMove && keepsOwnJobs(app, lastMove.from) ? undefined : lastMove;
  const what =
    move === undefined
      ? `a move would leave the jobs of the queue ${pair.home} behind`
      : `the move has left any jobs of the queue ${pair[move.from]} in ${app[move.from]}`;
  return [
    warn(
      formatUnlistedQueueId(pair.home, move?.id ?? 'at-rest'),
      `${what}, and by default SQS deletes them after 4 days`,
      formatFix(context, pair, position),
    ),
    // The warning of an earlier move is replaced, and not solved.
    { verdict: 'pass', forgottenIdPrefixes: [formatUnlistedQueueId(pair.home, '')] },
  ];
}

function formatFix({ app, appName }: CheckContext, pair: FoundPair, position: number): string {
  if ((app.queues?.length ?? 0) + position >= MAX_QUEUES)
    return `queues in muster.yaml takes at most ${MAX_QUEUES} pairs. Send this queue’s jobs on yourself, and add pending-jobs to readiness.leaveOut`;
  if (pair.home.endsWith('.fifo') !== pair.standby.endsWith('.fifo'))
    return `only one of ${pair.home} and ${pair.standby} is a FIFO queue. Make them alike, and list them under queues in muster.yaml`;

  const { guessedSide } = pair;
  const caution =
    guessedSide === undefined
      ? ''
      : ` (Muster saw only the queue in ${app[getOtherSide(guessedSide)]}, so check the other name)`;
  return `Muster forwards the jobs, also after a move, once you deploy this line under applications.${appName}.queues in muster.yaml${caution}: ${formatLine(pair)}`;
}

/** Quotes a name that YAML could take for a number, a boolean or null. */
const formatName = (name: string): string => (/^(?!(true|false|null)$)[a-z]/i.test(name) ? name : `"${name}"`);

export const formatLine = ({ home, standby }: QueuePair): string =>
  `- { home: ${formatName(home)}, standby: ${formatName(standby)} }`;
