import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getSide } from '../../core/base/side.ts';
import { isWriterMove } from '../../core/data/kinds.ts';
import { isWithinMetricWindow, METRIC_DELAY_S } from '../../core/data/store.ts';
import { toEvents } from '../../core/events/events.ts';
import type { LateLossNote } from '../../core/events/notes.ts';
import { findMoveJobs } from '../../core/jobs/move-jobs.ts';
import { findIntentHolder } from '../../core/operation/intent.ts';
import { hasRecordSetsLeadingHome } from '../../core/operation/moved-traffic.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { isQueueConsumer } from '../../core/plan/placement/active-workers.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { getApprovedApp } from '../../core/plan/terms.ts';
import { formatLossSentence } from '../../core/slack/messages/measured.ts';
import { lacksConfirmedFence } from '../../core/steps/fence/verdict.ts';
import { isLossOutgrowingApproval } from '../../core/steps/promote-database/growing-loss.ts';
import { listLateLossNotes, listLateWriters } from '../../core/steps/report/late-writers.ts';
import { lacksConfirmedPin } from '../../core/steps/switch-traffic/moved.ts';
import { getTrafficMove, getTrafficRules } from '../../core/traffic/kinds.ts';
import { formatLastingLoss } from '../../core/wording/partners.ts';
import { prefixIfDrill } from '../../core/wording/text.ts';
import { getMetricsClient } from '../aws/metric-data.ts';
import { readMetricSeries } from '../aws/series.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { tryCall } from '../base/errors.ts';
import { readEventSourceArn } from '../jobs/evidence.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { INTERACTIVE_LIMITS } from '../plan/limits.ts';
import type { Guard } from '../steps/guard.ts';
import { loadTablePartners } from '../steps/partners.ts';
import { openMovePages } from './move-pages.ts';
import { recordNoteOnce } from './rollback-log.ts';

/** The reconciler starts at any second of each minute, and one run may fail. */
const MAX_GAP_S = 190;
const MAX_PAGE_DELAY_S = 24 * 3600;

/** A report's loss holds only for what Muster had seen by then. Each later doubt becomes a note, once for each subject. */
export async function recordLateLoss(
  move: Operation,
  loss: Omit<LateLossNote, 'kind'>,
  { ledger }: ReconcilerDependencies,
): Promise<void> {
  const isNoted = listLateLossNotes(move).some(
    ({ cause, subject }) => cause === loss.cause && subject === loss.subject,
  );
  if (move.ended?.report === undefined || isNoted) return;
  await recordNoteOnce(ledger, move.id, 'report', { kind: 'late-loss', ...loss });
}

/** `placement` must be from before the fence's changes. */
export async function noteLateUsers(
  move: Operation,
  placement: Placement | undefined,
  deps: ReconcilerDependencies,
): Promise<void> {
  const { from } = move.plan;
  if (move.ended === undefined || placement?.dns.known === false) return;
  const gap_s = mayUsersReturnUnseen(move) ? await recordRun(move, deps) : 0;
  if (!placement?.dns.known) return;
  const areUsersThere = placement.dns.value.includes(from);
  if (!areUsersThere && gap_s <= MAX_GAP_S) return;

  const dns = areUsersThere ? placement.dns : { ...placement.dns, value: [from] };
  const words = areUsersThere
    ? `users reached the old database in ${from} after the move`
    : `users may have reached the old database in ${from} while Muster did not run`;
  if (isLossOutgrowingApproval(move, { ...placement, dns }))
    await recordLateLoss(move, { cause: 'users', subject: from, words }, deps);
}

/** Muster is lost with the standby, and just then a health check may lead users to a home that is not fenced. */
function mayUsersReturnUnseen(move: Operation): boolean {
  const app = getApprovedApp(move);
  const wasFenced = !lacksConfirmedFence(move) || move.home.states.some(({ state }) => state === 'fenced');
  if (app === undefined || !isWriterMove(move.plan) || wasFenced) return false;
  const { canFailOverWithoutMuster, rewrittenNames } = getTrafficRules(app.traffic);
  const isUnpinned = getTrafficMove(move.plan)?.needsPin === true && lacksConfirmedPin(move);
  return isUnpinned || hasRecordSetsLeadingHome(move) || (canFailOverWithoutMuster && rewrittenNames.length === 0);
}

/** Returns the seconds since the last such run. It has its own stream, because the move's would change the report's hash. */
async function recordRun(
  { application, ended, id }: Operation,
  { ledger, now_ms }: ReconcilerDependencies,
): Promise<number> {
  const stream = ledger.shape(`${application}/unfenced`);
  const [last] = toEvents(await ledger.readNewest(stream, 1));
  await ledger.append(stream, () => ({
    type: 'unfenced-home-watched',
    by: 'muster:reconciler',
    data: { operation: id },
  }));
  const isSameMove = last?.type === 'unfenced-home-watched' && last.data.operation === id;
  return secondsSince(isSameMove ? last.at : ended?.at, now_ms);
}

export async function noteLateWorkers(
  { app, operations }: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const move = findIntentHolder(operations);
  if (move?.ended === undefined || listLateLossNotes(move).some(({ cause }) => cause === 'workers')) return;
  const writers = listLateWriters(move);
  const seenAt = move.home.fenceActs.findLast(({ at }) => at > (move.ended?.at ?? at))?.at ?? move.home.fence?.at;
  // An older move gets no note, because that would change its report's hash.
  if (writers.length === 0 || seenAt === undefined || !isWithinMetricWindow(seenAt, deps.now_ms)) return;

  const placement = await guard.observePlacement();
  const workers = app.workers.filter(({ name }) => writers.includes(name));
  const mayHaveWritten =
    workers.some(({ name }) => !isQueueConsumer(placement, name)) ||
    (await mayJobsHaveRun(move, { ...app, workers }, secondsSince(seenAt, deps.now_ms), deps.now_ms));
  const subject = writers.join(', ');
  const words = `${subject} woke with ${move.plan.from}, and may have written to its old database`;
  if (mayHaveWritten) await recordLateLoss(move, { cause: 'workers', subject, words }, deps);
}

/** A consumer deletes each job that it has finished. Any other job follows to the new region, and runs there. */
async function mayJobsHaveRun(move: Operation, app: ApplicationConfig, stopAge_s: number, now_ms: number) {
  const listed = findMoveJobs(move)?.queues.map(({ queue }) => queue);
  if (listed === undefined || move.ended === undefined) return true;

  const since_ms = Date.parse(move.ended.at);
  const metric = { namespace: 'AWS/SQS', name: 'NumberOfMessagesDeleted', statistic: 'Sum', period_s: 60 } as const;
  const toSelector = (queue = '') => ({ ...metric, since_ms, dimensions: { QueueName: queue.replace(/.*:/, '') } });
  // A mapping may read a queue that muster.yaml does not list, such as one that a topic feeds in both regions.
  const targets = app.workers.map((worker) => worker[getSide(app, move.plan.from)]);
  const sources = targets.flatMap((one) => ('uuid' in one ? readEventSourceArn(app, move.plan.from, one.uuid) : []));
  const client = getMetricsClient(move.plan.from, getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms));
  const result = await tryCall(
    Promise.all(sources).then((arns) => readMetricSeries(client, [...listed, ...arns].map(toSelector), now_ms)),
  );
  const queues = result.ok ? result.value.map((series) => series.flat()) : [[]];
  if (queues.flat().some(({ value }) => value > 0)) return true;
  return stopAge_s > 60 + METRIC_DELAY_S && queues.some((points) => !points.some(({ age_s }) => age_s <= stopAge_s));
}

/** An old note about a table's partner may be of a loss that has long ended. */
const isWorthPage = (move: Operation, now_ms: number): boolean =>
  listLateLossNotes(move).some(
    ({ at, cause }) =>
      cause === 'users' || (cause === 'partner' && move.ended && secondsSince(at, now_ms) < MAX_PAGE_DELAY_S),
  );

/** Pages once for users' writes in the old region. People resolve the incident, because Muster cannot recover them. */
export async function pageLateUsers(
  { name, operations }: ApplicationHistory,
  deps: ReconcilerDependencies,
): Promise<void> {
  const move = operations.find((one) => isWorthPage(one, deps.now_ms));
  if (move === undefined) return;
  const pages = await openMovePages(deps, `${name}/late-loss-pages`);
  if (pages.last?.data.operation === move.id) return;

  const subject = `${prefixIfDrill(move.plan, 'Muster')}: ${name} may have lost more writes than its move reported`;
  const partners = await loadTablePartners(deps, move);
  const partner = partners.find(({ isBehind }) => isBehind)?.name;
  const lines = [
    formatLossSentence(move),
    ...(partner === undefined ? [] : [formatLastingLoss(name, partner, move.plan).replaceAll('`', '')]),
    `The report has the steps: npx --no-install muster report ${move.id}`,
  ];
  const page = { incidentName: `${move.id}-late-loss`, subject, text: lines.join('\n') };
  await pages.send({ operation: move.id, step: 'report' }, page);
}
