import type { Config } from '../../core/base/config/schema.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { findKindTraits } from '../../core/base/kinds.ts';
import { type LedgerEvent, toEvents } from '../../core/events/events.ts';
import { formatArmedHold } from '../../core/operation/armed.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { WATCH_HISTORY_EVENT_COUNT } from '../../core/steps/report/detected-outage.ts';
import {
  type AlertRef,
  findLastAlert,
  findMember,
  isAnsweredBy,
  type RecordedMember,
  type WatchedApplication,
} from '../../core/watch/alert-members.ts';
import type { ArmedDecision } from '../../core/watch/armed/decide.ts';
import { describeProgress, type MoveProgress } from '../../core/watch/move-progress.ts';
import { renderAlert } from '../../core/watch/region-alert.ts';
import { type Message, quoteText } from '../../core/wording/block-kit.ts';
import { formatMessageUrl } from '../../core/wording/link.ts';
import { logError } from '../base/log.ts';
import { type Ledger, loadOperation } from '../ledger/ledger.ts';
import { readLockEntries } from '../ledger/recent-operations.ts';
import { sendWithSimplerFallback } from '../slack/notify/send-simplified.ts';
import { findRootMessage } from '../slack/notify/view.ts';
import type { MessageRef, Slack, SlackResult } from '../slack/slack.ts';

export interface AlertDependencies {
  readonly config: Config;
  readonly ledger: Ledger;
  readonly slack: Pick<Slack, 'postMessage' | 'updateMessage' | 'readAccount'>;
}

/** How many recent operations to search for the last move. A few drills may have run since. */
const LOCK_ENTRY_COUNT = 5;
const MAX_DRAW_PASSES = 3;
/**
 * The minimum interval between alert edits while the members of a large group finish one by one. The alert shares
 * Slack's limit of 50 edits a minute with the group's message.
 */
const BUSY_LIST_INTERVAL_MS = 10_000;

export const readWatchHistory = async ({
  ledger,
  name,
}: {
  readonly ledger: Ledger;
  readonly name: string;
}): Promise<readonly LedgerEvent[]> => toEvents(await ledger.readNewest(ledger.watch(name), WATCH_HISTORY_EVENT_COUNT));

/** Loads the other applications with this home region, because one Slack alert may cover several of them. */
export const loadNeighbours = (
  { config, ledger }: AlertDependencies,
  home: string,
  knownMembers: readonly { readonly name: string }[],
): Promise<readonly WatchedApplication[]> =>
  Promise.all(
    Object.entries(config.applications)
      .filter(([name, app]) => app.home === home && !knownMembers.some((member) => member.name === name))
      .map(async ([name, app]) => ({ name, app, history: await readWatchHistory({ ledger, name }) })),
  );

export const formatArmedLine = (decision: ArmedDecision): string | undefined =>
  decision.does === 'move' ? undefined : `${formatArmedHold(quoteText(decision.says, 200))}.`;

async function loadArmedLine({ ledger }: AlertDependencies, member: RecordedMember): Promise<string | undefined> {
  if ('armedLine' in member || member.app.armed === undefined || member.toldSeq === undefined) return member.armedLine;
  const [event] = toEvents(await ledger.readNewest(ledger.watch(`${member.name}/armed`), 1));
  return event?.type === 'armed-decided' && event.data.alertSeq === member.toldSeq
    ? formatArmedLine(event.data.decision)
    : undefined;
}

export const getPageFailureStream = (ledger: Ledger, name: string): ReturnType<Ledger['watch']> =>
  ledger.watch(`${name}/page-failures`);

async function loadPageFailure({ ledger }: AlertDependencies, member: RecordedMember): Promise<string | undefined> {
  if ('pageFailure' in member || member.toldSeq === undefined) return member.pageFailure;
  const [event] = toEvents(await ledger.readNewest(getPageFailureStream(ledger, member.name), 1));
  return event?.type === 'page-failure-shown' && event.data.alertSeq === member.toldSeq
    ? (event.data.error ?? undefined)
    : undefined;
}

async function loadProgress(
  { config, ledger }: AlertDependencies,
  member: RecordedMember,
): Promise<MoveProgress | undefined> {
  const entries = await readLockEntries(ledger, member.name, LOCK_ENTRY_COUNT);
  const entry = entries.find(({ id }) => findKindTraits(id)?.changeOutcome === 'kept');
  const operation = entry && (await loadOperation(ledger, entry.id));
  if (operation === undefined || !isAnsweredBy(member, operation)) return undefined;
  const progress = describeProgress(operation, config, new Date().toISOString());
  const view = await ledger.read(ledger.view(operation.id));
  const message = findRootMessage(view) ?? toEvents(view).findLast((event) => event.type === 'message-posted')?.data;
  return progress && { ...progress, url: message && formatMessageUrl(message) };
}

/** Renders the alert with the progress of each member's move. If an operation cannot be read, the alert omits that move. */
export async function loadAlert(deps: AlertDependencies, members: readonly RecordedMember[]): Promise<Message> {
  const complete = async (member: RecordedMember): Promise<RecordedMember> => {
    try {
      const [armedLine, progress, pageFailure] = await Promise.all([
        loadArmedLine(deps, member),
        loadProgress(deps, member),
        loadPageFailure(deps, member),
      ]);
      return { ...member, armedLine, progress, pageFailure };
    } catch (error) {
      logError(`the alert lacks the move of ${member.name}: ${String(error)}`);
      return member;
    }
  };
  return renderAlert(deps.config, await Promise.all(members.map(complete)));
}

/**
 * Updates an alert from the ledger, plus the `news` that is not recorded yet. `watch` and `notify` may both do this at
 * once, so each rereads the ledger after its edit, in case it overwrote a newer state.
 */
export async function redrawAlert(
  deps: AlertDependencies,
  home: string,
  alert: AlertRef,
  news: readonly RecordedMember[] = [],
): Promise<SlackResult<MessageRef>> {
  let drawnJson: string | undefined;
  for (let pass = 0; pass < MAX_DRAW_PASSES; pass += 1) {
    const others = (await loadNeighbours(deps, home, news)).flatMap((other) => findMember(other, alert) ?? []);
    const message = await loadAlert(deps, [...others, ...news]);
    if (JSON.stringify(message) === drawnJson) break;
    const result = await sendWithSimplerFallback(message, (version) => deps.slack.updateMessage(alert, version));
    if (!result.ok) return result;
    drawnJson = JSON.stringify(message);
  }
  return { ok: true, value: alert };
}

/** The move progress that this execution environment last showed, by application. A cache miss costs one extra edit. */
const shownMoves = new Map<
  string,
  { readonly id: string; readonly sentence: string; readonly stage: MoveProgress['stage']; readonly at_ms: number }
>();

/**
 * Updates the alerts whose moves have progressed. `notify` calls this immediately. A failure is only logged, because
 * the watch retries the edit in its next run.
 */
export async function followMoves(deps: AlertDependencies, operations: Iterable<Operation>): Promise<void> {
  try {
    const moves = (await Promise.all([...operations].map((operation) => findUnshownMove(deps, operation)))).filter(
      (move) => move !== undefined,
    );
    for (const alertMoves of groupBy(moves, ({ alert }) => alert?.ts ?? '').values()) {
      const [first] = alertMoves;
      if (first?.alert !== undefined) {
        if (canWait(alertMoves)) {
          for (const { name, id, progress } of alertMoves) shownMoves.set(name, { id, ...progress, at_ms: 0 });
          continue;
        }
        const result = await redrawAlert(deps, first.home, first.alert);
        if (!result.ok) logError('Slack did not update the alert', { failure: result.failure });
        if (!result.ok && result.failure.kind !== 'rejected') continue;
      }
      for (const { name, id, progress } of alertMoves) shownMoves.set(name, { id, ...progress, at_ms: Date.now() });
    }
  } catch (error) {
    logError(`the alert does not follow the move: ${String(error)}`);
  }
}

interface UnshownMove {
  readonly name: string;
  readonly home: string;
  readonly id: string;
  readonly progress: MoveProgress;
  /** The other applications of its group's request that have the same home. */
  readonly companions: readonly string[];
  /** The Slack alert that shows this move's progress, if any. */
  readonly alert: AlertRef | undefined;
}

async function findUnshownMove(
  { config, ledger }: AlertDependencies,
  operation: Operation,
): Promise<UnshownMove | undefined> {
  const { id, application: name, request } = operation;
  const app = config.applications[name];
  const progress = app && describeProgress(operation, config, new Date().toISOString());
  if (app === undefined || progress === undefined) return undefined;
  const shown = shownMoves.get(name);
  if (shown?.id === id && shown.sentence === progress.sentence && shown.stage === progress.stage) return undefined;
  const history = await readWatchHistory({ ledger, name });
  const alert = findLastAlert(history);
  const member = alert && findMember({ name, app, history }, alert);
  const isFollowed = member !== undefined && !('movedTo' in member.event) && isAnsweredBy(member, operation);
  const companions = (request.group?.members ?? [])
    .map(({ application }) => application)
    .filter((other) => other !== name && config.applications[other]?.home === app.home);
  return { name, home: app.home, id, progress, companions, alert: isFollowed ? alert : undefined };
}

/** Returns whether an edit can be skipped: the alert was just updated, and a member that still runs will update it again. */
function canWait(moves: readonly UnshownMove[]): boolean {
  const others = (moves[0]?.companions ?? [])
    .filter((other) => !moves.some(({ name }) => name === other))
    .flatMap((other) => shownMoves.get(other) ?? []);
  return (
    moves.every(({ progress }) => progress.stage === 'ended') &&
    others.some(({ stage }) => stage === 'running') &&
    others.some(({ at_ms }) => Date.now() - at_ms < BUSY_LIST_INTERVAL_MS)
  );
}
