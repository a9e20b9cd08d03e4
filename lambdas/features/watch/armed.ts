import { canonicalJson } from '../../../core/base/canonical.ts';
import { formatHold, isArmedRequest } from '../../../core/engine/armed.ts';
import { quoteText } from '../../../core/engine/format/block-kit.ts';
import { secondsBetween } from '../../../core/engine/format/text.ts';
import { toEvents } from '../../../core/engine/ledger.ts';
import type { RecordedPlacement } from '../../../core/engine/placement-history.ts';
import { type ArmedDecision, findWitnessHold, hold } from '../../../core/features/armed/decide.ts';
import { WATCH_SAMPLES } from '../../../core/features/watch/availability.ts';
import { findWorstChange } from '../../../core/features/watch/notifications.ts';
import { renderWatchMessage } from '../../../core/features/watch/watch-message.ts';
import { listAvailabilityChanges, WATCH_HISTORY_LENGTH } from '../../../core/steps/report/detected-outage.ts';
import { invokeFunction } from '../../aws/functions.ts';
import { tryCall } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';
import { readBotToken } from '../../base/secrets.ts';
import { readPlacements } from '../../engine/placement-history.ts';
import { findLockHolder } from '../../operations/operation-lock.ts';
import { createSlack } from '../../slack/slack.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

/** The watch has a minute. A plan takes about 10 s, and `command` goes on if the watch stops waiting. */
const WAIT_UNTIL_MS = 56_000;
/** After so long a silence one check a run is enough. Long runs delay the next one, and with it other applications. */
const CHECK_OFTEN_FOR_S = 900;

/**
 * Keeps checking while home is silent, also during the veto window. Once both witnesses agree, `command` decides about
 * a request. Returns undefined if this run has no decision.
 */
export async function checkArmed(
  target: WatchTarget,
  getSample: (index: number) => Promise<RecordedPlacement>,
): Promise<ArmedDecision | undefined> {
  const { ledger, name, app } = target;
  const until_ms = Date.now() + WAIT_UNTIL_MS;
  let requested: Promise<ArmedDecision | undefined> | undefined;
  let witnessHold: ArmedDecision | undefined;
  for (let index = 0; index < WATCH_SAMPLES; index += 1) {
    const { placement, lostSince } = await getSample(index);
    const silentSince = lostSince[app.home];
    if (silentSince === undefined)
      return requested ?? hold('home-answers', `a part of ${app.home} answers, or could not be checked`);
    if (index === 0 && (await loadWatchContext(target)).region !== app.home) return undefined;
    if (requested !== undefined) continue;
    const placements = await readPlacements(ledger, name, WATCH_SAMPLES);
    witnessHold = findWitnessHold({ app, placements, now: new Date().toISOString() });
    if (witnessHold === undefined) requested = askCommand(target, Math.max(1_000, until_ms - Date.now()));
    if (secondsBetween(silentSince, placement.at) > CHECK_OFTEN_FOR_S) break;
  }
  return requested ?? witnessHold;
}

async function askCommand({ environment, name }: WatchTarget, timeout_ms: number): Promise<ArmedDecision | undefined> {
  const once = { timeout_ms, attempts: 1, bestEffort: false };
  const answer = await tryCall(
    invokeFunction<ArmedDecision>(environment, 'command', { armed: name }, 'RequestResponse', once),
  );
  if (!answer.ok) logError('command gave no decision about a promote', { application: name, failure: answer.failure });
  return answer.ok ? answer.value : undefined;
}

/** Adds a line to the open alert that says what Muster does, and records that. */
export async function showArmedDecision(target: WatchTarget, found: ArmedDecision): Promise<void> {
  const { config, environment, ledger, name, app } = target;
  const history = toEvents(await ledger.readNewest(ledger.watch(name), WATCH_HISTORY_LENGTH));
  const change = listAvailabilityChanges(history).at(-1);
  if (change === undefined || change.data.service === 'served') return;
  const stream = ledger.watch(`${name}/armed`);
  const [holder, { region }, [last]] = await Promise.all([
    findLockHolder(target, name),
    loadWatchContext(target),
    ledger.readNewest(stream, 1),
  ]);
  if (region !== app.home) return;
  const decision: ArmedDecision = holder !== undefined && isArmedRequest(holder) ? { does: 'move' } : found;
  const told = history.findLast((event) => event.type === 'watch-told');
  const alert = told !== undefined && told.at >= change.at ? told : undefined;
  const isRecorded = (alertSeq: number | null): boolean =>
    last !== undefined && canonicalJson(last.event.data) === canonicalJson({ decision, alertSeq });
  if (isRecorded(alert?.seq ?? null)) return;
  const line =
    decision.does === 'move'
      ? 'Muster has requested the promote. The message of that request says what happens next.'
      : `${formatHold(quoteText(decision.says, 200))}.`;
  const message = renderWatchMessage(config, name, app, change.data, findWorstChange(history), line);
  const slack = createSlack(await readBotToken(environment), config.slack.command, { retries: 0 });
  const alertSeq = alert !== undefined && (await slack.update(alert.data, message)).ok ? alert.seq : null;
  if (isRecorded(alertSeq)) return;
  const event = { type: 'armed-decided', by: 'muster', data: { decision, alertSeq } } as const;
  await ledger.append(stream, () => event, 'newest-only');
}
