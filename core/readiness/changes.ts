import type { ReadinessCheckId } from '../base/readiness-ids.ts';
import type { NotifiedFinding, Readiness, ReadinessFinding, ReadinessSnapshot } from '../events/readiness.ts';
import { getFindingKey } from './ready.ts';

/** The changes that people have not been told yet. */
export interface ReadinessChanges {
  readonly added: readonly ReadinessFinding[];
  /** Reported findings that no longer apply. */
  readonly resolved: readonly NotifiedFinding[];
}

const HOURS_PER_DAY = 24;
/** A finding is flapping if it appears or disappears more often than this within a day. */
const MAX_FLIPS_PER_DAY = 3;
/** A finding stops counting as flapping once it has not changed for this many hours. */
const STABLE_AFTER_HOURS = 6;
/**
 * How long a finding that may end by itself must last before it is reported. Counting checks is not enough: the end of
 * each operation also starts a check, so two checks may be seconds apart.
 */
const CONFIRMED_AFTER_MS = 30 * 60_000;

/** An ordinary release makes these checks warn, until it has reached both regions. */
const RELEASE_CHECK_IDS: readonly ReadinessCheckId[] = ['deployments', 'images', 'service-settings'];

const isReleaseWarning = ({ verdict, checks }: ReadinessFinding): boolean =>
  verdict === 'warn' && checks.every((check) => RELEASE_CHECK_IDS.includes(check));

const mayEndByItself = (finding: ReadinessFinding): boolean =>
  finding.verdict === 'unknown' || isReleaseWarning(finding);

/** Returns whether a finding flaps, so that people would be told of it again and again. */
export const isFindingFlapping = (findingKey: string, snapshots: readonly ReadinessSnapshot[], now: string): boolean =>
  countFlips(findingKey, snapshots, now, HOURS_PER_DAY) > MAX_FLIPS_PER_DAY &&
  countFlips(findingKey, snapshots, now, STABLE_AFTER_HOURS) > 0;

/**
 * Returns what to tell people of `state`. It contains only changes since the last message. Flapping findings are muted
 * until they have been stable for `STABLE_AFTER_HOURS`. A finding that may end by itself needs two checks in a row,
 * half an hour apart or more. `earlierSnapshots` holds the states before, oldest first. Pure.
 */
export function findReadinessChanges(
  state: Readiness,
  earlierSnapshots: readonly ReadinessSnapshot[],
  now: string,
): ReadinessChanges {
  const notifiedKeys = new Set(state.told.map(getFindingKey));
  const currentKeys = new Set(state.findings.map(getFindingKey));
  const isConfirmed = (finding: ReadinessFinding): boolean =>
    !mayEndByItself(finding) || Date.parse(now) - Date.parse(finding.since) >= CONFIRMED_AFTER_MS;
  const isStable = (key: string): boolean => !isFindingFlapping(key, [...earlierSnapshots, { at: now, state }], now);
  return {
    added: state.findings.filter(
      (finding) =>
        !notifiedKeys.has(getFindingKey(finding)) && isConfirmed(finding) && isStable(getFindingKey(finding)),
    ),
    resolved: state.told.filter(
      (finding) => !currentKeys.has(getFindingKey(finding)) && isStable(getFindingKey(finding)),
    ),
  };
}

function countFlips(
  findingKey: string,
  snapshots: readonly ReadinessSnapshot[],
  now: string,
  window_hours: number,
): number {
  const hasKey = (finding: NotifiedFinding): boolean => getFindingKey(finding) === findingKey;
  let count = 0;
  let wasPresent: boolean | undefined;
  for (const { at, state } of snapshots) {
    const finding = state.findings.find(hasKey);
    // Releases that were never posted do not count, or a busy day would mute the one that gets stuck.
    const isPresent = finding !== undefined && (!isReleaseWarning(finding) || state.told.some(hasKey));
    const isRecent = Date.parse(now) - Date.parse(at) < window_hours * 3600_000;
    if (wasPresent !== undefined && isPresent !== wasPresent && isRecent) count += 1;
    wasPresent = isPresent;
  }
  return count;
}

export const hasReadinessChanges = ({ added, resolved }: ReadinessChanges): boolean =>
  added.length + resolved.length > 0;

/** Returns the changes that were posted. A finding's old verdict goes with the post of its new one. */
export function selectPostedChanges(changes: ReadinessChanges, posted: readonly NotifiedFinding[]): ReadinessChanges {
  const added = changes.added.filter((finding) => posted.includes(finding));
  const isReplaced = ({ id }: NotifiedFinding): boolean => added.some((finding) => finding.id === id);
  return { added, resolved: changes.resolved.filter((finding) => posted.includes(finding) || isReplaced(finding)) };
}

export function markChangesNotified(state: Readiness, { added, resolved }: ReadinessChanges): Readiness {
  const unresolved = state.told.filter((finding) => !resolved.includes(finding));
  return { ...state, told: [...unresolved, ...added.map(({ verdict, id, what }) => ({ verdict, id, what }))] };
}
