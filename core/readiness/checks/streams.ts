import * as v from 'valibot';
import { areFedAlike } from '../../aws/queues.ts';
import { mayMove } from '../../base/mode.ts';
import { getOtherSide, SIDES, type Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  ignoreAbsent,
  PASS,
  type ReadinessCheck,
  skipIfUnread,
  toIsolatedReader,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { listQueueNames } from '../../data/queues.ts';
import {
  formatReplayWarning,
  isGlobalTableStream,
  listMappings,
  listPossibleReplayers,
  type MappingConfig,
} from '../../data/streams.ts';
import { readQueuePolicies } from './listed-queues.ts';

/** DynamoDB keeps a stream's records this long, and so does Kinesis by default. */
const STREAM_RETENTION_MS = 24 * 3_600_000;

const REPLAY_FIX =
  'take it out of workers, and let each region handle only its own writes. Or let it skip what either region has handled, and then deploy this line under readiness.leaveOut: - { check: stream-workers, why: it skips handled writes }';

const MappingSchema = v.object({
  State: v.string(),
  /** A Kafka cluster outside MSK has no ARN. */
  EventSourceArn: v.optional(v.string()),
  SelfManagedEventSource: v.optional(v.unknown()),
  Topics: v.optional(v.array(v.string())),
  LastModified: v.optional(v.date()),
});
type Mapping = v.InferOutput<typeof MappingSchema>;

/** Returns undefined if the mapping does not exist, which the check `workers` reports. */
export const readMapping = (
  { app, read }: CheckContext,
  worker: MappingConfig,
  side: Side,
): Promise<Mapping | undefined> =>
  ignoreAbsent(
    toIsolatedReader(read)({
      action: 'lambda:GetEventSourceMapping',
      region: app[side],
      input: { UUID: worker[side].uuid },
      schema: MappingSchema,
    }),
  );

export const streamWorkersCheck: ReadinessCheck = {
  id: 'stream-workers',
  title: 'Workers that get the work of both regions',
  why: 'A global table’s stream keeps both regions’ writes for 24 hours, and a queue its copy of each job for days. So a move repeats the other region’s work.',
  run: (context) => checkEach([checkTableStreams, checkTwinQueues], (check) => check(context)),
};

async function checkTableStreams(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const workers = listPossibleReplayers(context.app);
  if (workers.length === 0) return [];

  const mappings = await Promise.all(workers.map((worker) => readMapping(context, worker, 'standby')));
  const names = workers
    .filter((_, index) => isGlobalTableStream(context.app, mappings[index]?.EventSourceArn))
    .map(({ name }) => name);
  if (names.length === 0) return [PASS];

  const id = formatFindingId({ kind: 'replays', subject: names.join(', ') });
  const effect = mayMove(context.app) ? ', so Muster refuses a planned move' : '';
  return [fail(id, `${formatReplayWarning(names)}${effect}`, REPLAY_FIX)];
}

/** Returns the policy of the queue that a mapping reads, if it reads one. */
export async function readSourcePolicy(context: CheckContext, side: Side, arn = ''): Promise<string | undefined> {
  const [queue] = listQueueNames('', arn);
  return queue && (await readQueuePolicies(context, side, queue.name))?.Policy;
}

/** If both queues get each job, the idle one collects what the other region has done. */
const checkTwinQueues = (context: CheckContext): Promise<readonly CheckOutcome[]> =>
  checkEach(listMappings(context.app), (worker) => {
    const readPolicy = async (side: Side): Promise<string | undefined> =>
      readSourcePolicy(context, side, (await readMapping(context, worker, side))?.EventSourceArn);
    const id = formatFindingId({ kind: 'unsafe-move', subject: `twin-queues ${worker.name}` });
    const what = `both queues of ${worker.name} get each job, so a move would run days of finished jobs again`;
    const fix = `let each job enter only one queue. Or let ${worker.name} skip what either region has handled, and add stream-workers to readiness.leaveOut`;
    const pending = Promise.all(SIDES.map(readPolicy)).then((policies) =>
      areFedAlike(context.app, policies) ? [fail(id, what, fix)] : [],
    );
    return skipIfUnread(pending, `the queues of ${worker.name}`, [id]);
  });

/** Names each regional stream whose consumer the last move has switched off. The warning lasts for a day. */
export function checkStoppedStreams(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app, lastMove, now } = context;
  const idPrefix = 'stopped-stream ';
  return checkEach(listMappings(app), async (worker) => {
    // The records expire, so the end of a warning is no good news.
    const forget: CheckOutcome = { verdict: 'pass', forgottenIdPrefixes: [idPrefix] };
    if (lastMove === undefined) return [forget];

    const id = `${idPrefix}${worker.name}/${lastMove.id}`;
    const sides = [lastMove.from, getOtherSide(lastMove.from)];
    const pending = Promise.all(sides.map((side) => readMapping(context, worker, side))).then(([stopped, twin]) => {
      const stream = stopped && findRegionalStream(context, stopped, twin);
      const age_ms = Date.parse(now) - (stopped?.LastModified?.getTime() ?? 0);
      if (stream === undefined || stopped?.State !== 'Disabled' || age_ms > STREAM_RETENTION_MS) return [];

      const what = `the move has switched off ${worker.name} in ${app[lastMove.from]}, so any unread records of the stream ${stream} stay there, and may expire after 24 hours`;
      const fix =
        'if you need them, and nothing copies the stream to the other region, read them with your own script. Muster forwards no stream';
      return [warn(id, what, fix)];
    });
    return [forget, ...(await skipIfUnread(pending, `the stream of ${worker.name}`, [id]))];
  });
}

/** Returns the name of the mapping's stream, unless the other region's consumer gets the same records. */
function findRegionalStream({ app }: CheckContext, mapping: Mapping, twin: Mapping | undefined): string | undefined {
  const { EventSourceArn: arn = '', Topics } = mapping;
  const identify = (one?: Mapping): string => JSON.stringify([one?.EventSourceArn, one?.SelfManagedEventSource]);
  const [, , service = 'kafka', , , resource = ''] = arn.split(':');
  const isShared = isGlobalTableStream(app, arn) || identify(mapping) === identify(twin);
  if (isShared || !['dynamodb', 'kinesis', 'kafka'].includes(service)) return undefined;

  // `table/orders/stream/<time>` and `stream/orders/consumer/<name>` are both `orders`.
  return Topics?.[0] ?? resource.split('/')[1] ?? arn;
}
