import { toCanonicalJson } from '../../core/base/canonical.ts';
import type { RecordedPlacement } from '../../core/evidence/placement-history.ts';
import { isArmedRequest } from '../../core/operation/armed.ts';
import { listAvailabilityChanges } from '../../core/steps/report/detected-outage.ts';
import { findMember } from '../../core/watch/alert-members.ts';
import {
  type ArmedDecision,
  createAnsweringHomeHold,
  findHomeNotLostHold,
  isTransientHold,
  withLastingHoldText,
} from '../../core/watch/armed/decide.ts';
import { MAX_WATCH_SAMPLES } from '../../core/watch/debounce.ts';
import { getElapsed_s } from '../../core/wording/text.ts';
import { invokeMusterFunction } from '../aws/functions.ts';
import { tryCall } from '../base/errors.ts';
import { logError } from '../base/log.ts';
import { readPlacements } from '../evidence/placement-history.ts';
import { findLockHolder } from '../flows/operation-lock.ts';
import { readArmedFacts } from './armed/facts.ts';
import { formatArmedLine, readWatchHistory } from './draw-alert.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

/** Fits within the watch's one-minute timeout. Planning takes about 10 s, and `command` continues after this wait ends. */
const MAX_DECISION_WAIT_MS = 56_000;
/**
 * Once home has been unreachable for this long, each run takes only one sample. A long run would delay the next run,
 * and so the checks of other applications.
 */
const MAX_RESAMPLED_SILENCE_S = 900;

/**
 * Keeps sampling while home is unreachable, including during the veto window. Once Muster's probes and Route 53 agree
 * that home is lost, asks the `command` function whether to request a promote. Returns undefined if this run reaches no
 * decision.
 */
export async function watchArmedHome(
  target: WatchTarget,
  getSample: (index: number) => Promise<RecordedPlacement>,
): Promise<ArmedDecision | undefined> {
  const { ledger, name, app } = target;
  const deadline_ms = Date.now() + MAX_DECISION_WAIT_MS;
  let pendingDecision: Promise<ArmedDecision | undefined> | undefined;
  let hold: ArmedDecision | undefined;
  for (let index = 0; index < MAX_WATCH_SAMPLES; index += 1) {
    const { placement, lostSince } = await getSample(index);
    const silentSince = lostSince[app.home];
    if (silentSince === undefined) return pendingDecision ?? createAnsweringHomeHold(app);
    if (index === 0 && (await loadWatchContext(target)).intendedRegion !== app.home) return undefined;
    if (pendingDecision !== undefined) continue;
    const placements = await readPlacements(ledger, name, MAX_WATCH_SAMPLES);
    hold = findHomeNotLostHold({ app, placements, now: new Date().toISOString() });
    if (hold === undefined) pendingDecision = requestArmedDecision(target, Math.max(1_000, deadline_ms - Date.now()));
    if (getElapsed_s(silentSince, placement.at) > MAX_RESAMPLED_SILENCE_S) break;
  }
  return pendingDecision ?? hold;
}

/**
 * Reads what may block the automatic failover, while the watch confirms an outage. A page uses the facts if they have
 * arrived, and never waits for them.
 */
export function prefetchArmedFacts({ ledger, name, app, armedFactsByApp, backgroundWrites }: WatchTarget): void {
  if (app.armed === undefined) return;
  backgroundWrites.push(
    Promise.all([readArmedFacts(ledger, name, app), ledger.readNewest(ledger.watch(`${name}/armed`), 1)]).then(
      ([facts, [lastRecord]]) => armedFactsByApp.set(name, { ...facts, lastDecision: lastRecord?.event }),
      (error) => logError('the facts of an armed application were not read', { application: name, why: String(error) }),
    ),
  );
}

/** Keeps the prefetched facts up to date, because home may fall silent while the watch confirms the outage. */
export function addSampleToArmedFacts({ name, armedFactsByApp }: WatchTarget, sample: RecordedPlacement): void {
  const facts = armedFactsByApp.get(name);
  if (facts === undefined) return;
  armedFactsByApp.set(name, { ...facts, now: new Date().toISOString(), placements: [...facts.placements, sample] });
}

async function requestArmedDecision(
  { environment, name }: WatchTarget,
  timeout_ms: number,
): Promise<ArmedDecision | undefined> {
  const noRetryPolicy = { timeout_ms, attempts: 1, isBestEffort: false };
  const result = await tryCall(
    invokeMusterFunction<ArmedDecision>(environment, 'command', { armed: name }, 'RequestResponse', noRetryPolicy),
  );
  if (!result.ok) logError('command gave no decision about a promote', { application: name, failure: result.failure });
  return result.ok ? result.value : undefined;
}

async function resolveDecisionToShow(
  { ledger, name, app }: WatchTarget,
  decision: ArmedDecision,
): Promise<ArmedDecision> {
  return isTransientHold(decision) ? withLastingHoldText(decision, await readArmedFacts(ledger, name, app)) : decision;
}

/** Adds Muster's decision about an automatic promote to the open Slack alert, and records it. */
export async function showArmedDecision(target: WatchTarget, proposedDecision: ArmedDecision): Promise<void> {
  const { ledger, name, app, queueAlert } = target;
  const history = await readWatchHistory(target);
  const lastChange = listAvailabilityChanges(history).at(-1);
  if (lastChange === undefined || lastChange.data.service === 'served') return;
  const stream = ledger.watch(`${name}/armed`);
  const [lockHolder, { intendedRegion }, [lastDecisionRecord]] = await Promise.all([
    findLockHolder(target, name),
    loadWatchContext(target),
    ledger.readNewest(stream, 1),
  ]);
  if (intendedRegion !== app.home) return;
  const decision: ArmedDecision =
    lockHolder !== undefined && isArmedRequest(lockHolder)
      ? { does: 'move' }
      : await resolveDecisionToShow(target, proposedDecision);
  const lastPost = history.findLast((event) => event.type === 'watch-told');
  const openAlert = lastPost !== undefined && lastPost.at >= lastChange.at ? lastPost : undefined;
  const isDecisionRecorded = (alertSeq: number | null): boolean =>
    lastDecisionRecord !== undefined &&
    toCanonicalJson(lastDecisionRecord.event.data) === toCanonicalJson({ decision, alertSeq });
  if (isDecisionRecorded(openAlert?.seq ?? null)) return;
  const member = openAlert && findMember({ name, app, history }, openAlert.data);
  const news = member && { ...member, history, armedLine: formatArmedLine(decision) };
  const alertSeq = openAlert && news && (await queueAlert(app.home, news)).includes(news) ? openAlert.seq : null;
  if (isDecisionRecorded(alertSeq)) return;
  const event = { type: 'armed-decided', by: 'muster', data: { decision, alertSeq } } as const;
  await ledger.append(stream, () => event);
}
