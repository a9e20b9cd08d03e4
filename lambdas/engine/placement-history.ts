import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { isWithinMetricWindow } from '../../core/data/store.ts';
import { toEvents } from '../../core/engine/ledger.ts';
import {
  createNextPlacementRecord,
  doesNamePass,
  hasUrlEverPassed,
  isPlacementCurrent,
  listRecordedPlacements,
  listRegionsPassedWhilePassive,
  listRegionsRoutedWhileUp,
  type RecordedPlacement,
  shouldRecordPlacement,
} from '../../core/engine/placement-history.ts';
import { findRegionChosenByHand } from '../../core/plan/moved-by-hand.ts';
import type { Placement } from '../../core/plan/placement.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { readEnvironment } from '../base/environment.ts';
import { tryCall } from '../base/errors.ts';
import type { AllowListSource } from '../plan/allow-list.ts';
import { createLedger, type Ledger } from './ledger.ts';

/** Returns the newest records of the watch, oldest first. */
export const readPlacements = async (
  ledger: Ledger,
  application: string,
  count: number,
): Promise<readonly RecordedPlacement[]> =>
  listRecordedPlacements(toEvents(await ledger.readNewest(ledger.placement(application), count)));

/** Returns where the watch last observed the application, with one read. Undefined if the watch does not run. */
export async function readCurrentPlacement(
  ledger: Ledger,
  application: string,
): Promise<RecordedPlacement | undefined> {
  const [newest] = await readPlacements(ledger, application, 1);
  return newest !== undefined && isPlacementCurrent(newest, new Date().toISOString()) ? newest : undefined;
}

/**
 * Returns the region with both the users and the writer, from the newest `placement` record, for an application that
 * people move manually. Reads nothing and returns undefined with `mode: move`.
 */
export const readRegionChosenByHand = async (
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
): Promise<string | undefined> =>
  mayMove(app) ? undefined : findRegionChosenByHand(app, (await readCurrentPlacement(ledger, application))?.placement);

/** Returns the watch's start times of the current outage, for a plan. Undefined if the ledger read fails. */
export async function readOutageStartTimes(
  ledger: Ledger,
  application: string,
  home: string,
): Promise<Topology['since']> {
  const result = await tryCall(readCurrentPlacement(ledger, application));
  const recorded = result.ok ? result.value : undefined;
  if (recorded === undefined) return undefined;
  const { outage } = recorded;
  const homeLostAt = recorded.lostSince[home];
  // Without an outage the watch records only changes, so gaps in its observations are invisible. Still, a current
  // record in which home answered shows that home served within the metrics' window.
  if (outage === undefined) return homeLostAt === undefined ? { wasHomeServingRecently: true } : undefined;
  const wasHomeServingRecently =
    outage.isUnobservedBefore !== true &&
    [outage.since, homeLostAt ?? outage.since].every((at) => isWithinMetricWindow(at, Date.now()));
  return { outage: outage.since, homeLost: homeLostAt, ...(wasHomeServingRecently && { wasHomeServingRecently }) };
}

/**
 * When this Lambda environment last observed each application. The ledger cannot show whether the watch ran between two
 * heartbeats. After a cold start, an outage that begins in the same minute gets only a lower bound of downtime.
 */
const lastObservedAtByApp = new Map<string, string>();

/**
 * Records where the application runs if that has changed, and returns it with its history. With `armed` (automatic
 * promotion), records every check that finds a region lost, even while users are served.
 */
export async function recordPlacement(
  ledger: Ledger,
  application: string,
  placement: Placement,
  isArmed = false,
  healthUrl?: string,
): Promise<RecordedPlacement> {
  let recorded = createNextPlacementRecord(undefined, placement);
  await ledger.append(
    ledger.placement(application),
    (records) => {
      const previous = listRecordedPlacements(toEvents(records)).at(-1);
      const lastObservedAt = lastObservedAtByApp.get(application) ?? '';
      recorded = createNextPlacementRecord(previous, placement, lastObservedAt);
      if (previous && lastObservedAt > previous.placement.at)
        recorded = { ...recorded, unchangedUntil: lastObservedAt };
      const passedWhilePassive = listRegionsPassedWhilePassive(previous, placement);
      if (passedWhilePassive.length > 0) recorded = { ...recorded, passedWhilePassive };
      if (healthUrl !== undefined) {
        const hasPassed = doesNamePass(placement) || (previous !== undefined && hasUrlEverPassed(previous, healthUrl));
        const passedUrl = hasPassed ? healthUrl : previous?.passedUrl;
        recorded = { ...recorded, ...(passedUrl && { passedUrl }) };
      }
      if (isArmed) recorded = { ...recorded, routedWhileUp: listRegionsRoutedWhileUp(previous, placement) };
      const isArmedAndLost =
        isArmed && Object.keys(recorded.lostSince).length > 0 && placement.at > (previous?.placement.at ?? '');
      const isFirstPass = recorded.passedUrl !== previous?.passedUrl && placement.at > (previous?.placement.at ?? '');
      return isArmedAndLost || isFirstPass || shouldRecordPlacement(previous, placement)
        ? { type: 'placement-observed', by: 'muster', data: recorded }
        : undefined;
    },
    'newest-only',
  );
  lastObservedAtByApp.set(application, placement.at);
  return recorded;
}

/**
 * Creates the lookup of whether an allow list may be blocking Muster, which is assumed if the health endpoint has never
 * passed. Without watch records, a rejected request counts as an outage, except in the watch's own first check.
 */
export const createAllowListSource =
  ({ applications }: Config, isWatch = false): AllowListSource =>
  async ({ traffic, verify: { healthUrl } }) => {
    const [name] =
      Object.entries(applications).find(
        ([, app]) => app.watch && app.traffic.record === traffic.record && app.verify.healthUrl === healthUrl,
      ) ?? [];
    if (name === undefined) return false;
    const result = await tryCall(readPlacements(createLedger(readEnvironment()), name, 1));
    if (!result.ok) return false;
    const [newest] = result.value;
    return newest === undefined ? isWatch : !hasUrlEverPassed(newest, healthUrl);
  };
