import type { ClusterObserved } from '../../aws/topology.ts';
import { isUnderMaintenance, mayWorkUnrepaired } from '../../data/database-state.ts';
import { areChecksMixed, type Checks, isCutShort } from '../health/checks.ts';
import type { HealthAnswer } from '../health/health-answer.ts';

/**
 * Evaluates home's health from the standby region, in four parts, using checks that are a few seconds apart. Which part
 * fails determines the right move. If the application returns 503 but its database is healthy, a lossless switchover is
 * enough. If only AWS APIs fail and users are served, waiting is better than moving.
 */

/**
 * `lost`: no part answered. `impaired`: some parts answered, or answered with failures. A throttled part is not lost.
 */
export type HomeVerdict = 'healthy' | 'impaired' | 'lost';

/** A new verdict on home during an operation, as the ledger stores it. */
export interface HomeChange {
  readonly verdict: HomeVerdict;
  readonly says: string;
  /** Set if `healthy` says nothing of the application, as behind a fence. Absent before version 8. */
  readonly isApplicationUnchecked?: true;
}

export const HOME_PARTS = ['frontDoor', 'database', 'controlPlane', 'capacity'] as const;
/** The parts of home: the application's endpoint, its database, the AWS APIs that manage both, and the running tasks. */
export type HomePart = (typeof HOME_PARTS)[number];
/** `unknown` means that Muster could not determine the part's state. It does not count as a failure. */
export type HomePartVerdict = HomeVerdict | 'unknown';
export type HomePartVerdicts = Readonly<Record<HomePart, HomePartVerdict>>;

/** A further entrance that answers at home, while the main one does not pass. Home is then not lost. */
export interface AnsweringEntrance {
  readonly record: string;
  /** False if the answer was a fence or a server error. Otherwise its users may still write at home. */
  readonly mayServe: boolean;
}

/** One probe of home, made from the standby region. */
export interface Probe {
  readonly part: HomePart;
  readonly what: string;
  /**
   * The probe's result.
   * - `throttled`, `refused`: an error response, which still shows that the region is alive.
   * - `fenced`: users are blocked on purpose, so the application's health is unknown.
   * - `stopped`: AWS reports that the resource is not running.
   * - `untold`: the API that reports this part gave no result.
   */
  readonly result: 'ok' | 'throttled' | 'failing' | 'refused' | 'fenced' | 'stopped' | 'silent' | 'untold';
  readonly detail: string;
  /** The probe counts. Set only if the health endpoint was probed several times. */
  readonly checks?: Checks;
  /** True if the resolvers say that the name does not exist. */
  readonly hasNoAddress?: true;
  /** True if AWS denied Muster access. */
  readonly isDenied?: true;
  /** True if Muster ran out of a resource. The part might have answered, so home is not lost. */
  readonly isUnsent?: true;
  /**
   * Set if the load balancer blocks Muster's probes (core/plan/health/closed.ts). `front` and `targets` name the
   * indirect source of the result. Without a result, `alive` or `unknown` says whether the region shows any sign of
   * life.
   */
  readonly closed?: 'front' | 'targets' | 'alive' | 'unknown';
  readonly answeringEntrance?: AnsweringEntrance;
  /** What the health endpoint answered, for a probe of the application. */
  readonly answer?: HealthAnswer;
  /** What RDS answered, for a probe of the database. */
  readonly cluster?: ClusterObserved;
}

/** All probes of one check, made in parallel. */
export interface HomeSample {
  /** When the check began. UTC, ISO 8601. */
  readonly at: string;
  readonly probes: readonly Probe[];
}

/** The verdict on home, computed from one or more checks. */
export interface HomeObservation {
  readonly verdict: HomeVerdict;
  readonly parts: HomePartVerdicts;
  /** All checks, oldest first. */
  readonly samples: readonly HomeSample[];
  /** The probes of the newest check. */
  readonly probes: readonly Probe[];
}

/** The maximum number of checks. If no two consecutive checks have agreed by then, home counts as impaired. */
export const MAX_HOME_SAMPLES = 4;
/**
 * Seconds between the end of a check and the next one. This is longer than a burst of lost packets, or a failover of a
 * load balancer's node.
 */
export const HOME_SAMPLE_INTERVAL_S = 5;

const isHealthyProbe = ({ result }: Probe): boolean => result === 'ok' || result === 'throttled';

/** Returns whether probes fail only because AWS denies Muster's calls. That does not mean that the region is unhealthy. */
export const areProbesOnlyDenied = (probes: readonly Probe[]): boolean =>
  probes.some(({ isDenied }) => isDenied) &&
  probes.every((probe) => probe.isDenied || isHealthyProbe(probe) || ['untold', 'fenced'].includes(probe.result));

export const RIGHTS_ADVICE = 'look for a service control policy or a permissions boundary that denies Muster’s roles';

/**
 * Returns home's verdict from one check of all its parts. If none responds, home is lost. If all are ok or throttled,
 * it is healthy. Anything between is impaired, and a person decides. The running capacity counts only in its own part.
 */
export function evaluateHomeProbes(probes: readonly Probe[]): HomeVerdict {
  const relevantProbes = probes.filter(({ part, result }) => part !== 'capacity' && result !== 'untold');
  if (relevantProbes.length === 0 && probes.some(({ closed }) => closed !== undefined)) return 'impaired';
  if (relevantProbes.every(({ result }) => result === 'silent'))
    return probes.some(({ answeringEntrance, closed, isUnsent }) => closed === 'alive' || answeringEntrance || isUnsent)
      ? 'impaired'
      : 'lost';
  const conclusiveProbes = relevantProbes.filter(({ result }) => result !== 'fenced');
  return conclusiveProbes.length > 0 && conclusiveProbes.every(isHealthyProbe) ? 'healthy' : 'impaired';
}

export const showsMaintenance = ({ part, detail }: Probe): boolean => part === 'database' && isUnderMaintenance(detail);

export function findMaintenance(probes: readonly Probe[]): Pick<HomePartObservation, 'maintenance'> {
  const probe = probes.find(showsMaintenance);
  return probe === undefined ? {} : { maintenance: probe.detail };
}

export const findAnsweringEntrance = (probes: readonly Probe[]): AnsweringEntrance | undefined =>
  probes.find(({ answeringEntrance }) => answeringEntrance)?.answeringEntrance;

export function evaluateHomePart(part: HomePart, probes: readonly Probe[]): HomePartVerdict {
  const conclusiveProbes = probes.filter(
    (probe) => probe.part === part && probe.result !== 'fenced' && probe.result !== 'untold',
  );
  if (conclusiveProbes.length === 0) return 'unknown';
  if (conclusiveProbes.every(isHealthyProbe)) return 'healthy';
  if (conclusiveProbes.some(isHealthyProbe)) return 'impaired';
  // A control plane that returns only errors counts as down. An application that returns 503 is only impaired, because
  // it is reachable.
  const isDown = ({ result }: Probe): boolean =>
    result === 'silent' || result === 'stopped' || (part === 'controlPlane' && result === 'failing');
  return conclusiveProbes.every(isDown) ? 'lost' : 'impaired';
}

/** Evaluates home from its last two checks, which must agree. A single 3 s timeout does not prove that a region is lost. */
export function evaluateHomeSamples(samples: readonly HomeSample[]): HomeObservation {
  const [newest, previous] = samples.toReversed();
  if (newest === undefined) throw new Error('home was not looked at');
  const recentSamples = previous === undefined ? [newest] : [previous, newest];
  const evaluatePart = (part: HomePart): HomePartVerdict => {
    const verdicts = recentSamples
      .map(({ probes }) => evaluateHomePart(part, probes))
      .filter((verdict) => verdict !== 'unknown');
    return findConsensus(verdicts) ?? 'unknown';
  };
  return {
    verdict: findConsensus(recentSamples.map(({ probes }) => evaluateHomeProbes(probes))) ?? 'impaired',
    parts: {
      frontDoor: evaluatePart('frontDoor'),
      database: evaluatePart('database'),
      controlPlane: evaluatePart('controlPlane'),
      capacity: evaluatePart('capacity'),
    },
    samples,
    probes: newest.probes,
  };
}

/** Returns the verdict that all entries share, or `impaired` if they disagree. */
function findConsensus<Verdict extends string>(verdicts: readonly Verdict[]): Verdict | 'impaired' | undefined {
  const [first] = verdicts;
  return verdicts.every((verdict) => verdict === first) ? first : 'impaired';
}

export function doLastTwoSamplesAgree({ samples }: HomeObservation): boolean {
  const [newest, previous] = samples.toReversed();
  if (newest === undefined || previous === undefined) return false;
  return (
    evaluateHomeProbes(newest.probes) === evaluateHomeProbes(previous.probes) &&
    HOME_PARTS.every((part) => evaluateHomePart(part, newest.probes) === evaluateHomePart(part, previous.probes))
  );
}

/** Returns whether the verdict rests on a single check that timed out, and another check is still to come. */
export const isHomeVerdictUnconfirmed = (home: HomeObservation): boolean =>
  home.samples.length < MAX_HOME_SAMPLES &&
  !doLastTwoSamplesAgree(home) &&
  home.samples.filter(({ probes }) =>
    probes.some(
      ({ checks, hasNoAddress, result }) => (result === 'silent' && !hasNoAddress) || (checks && isCutShort(checks)),
    ),
  ).length === 1;

/** Returns the text that messages show instead of an unconfirmed verdict. */
export const formatNoAnswerYet = (subject: string): string => `${subject}: no answer yet, checking again`;

/** The state of one part of home, for display. */
export interface HomePartObservation {
  readonly part: HomePart;
  readonly verdict: HomePartVerdict;
  /** What was seen, in words: `HTTP 503`, `RDS in us-east-1: silent (...)`. */
  readonly says: string;
  /** True if Muster or a person blocks users from home on purpose. */
  readonly isFenced?: true;
  /** True if some requests passed and others failed. */
  readonly isIntermittent?: true;
  /** The database's status, if RDS is maintaining it. */
  readonly maintenance?: string;
  /** When a check first found the fault (UTC, ISO 8601). Null if the part is healthy or unknown. */
  readonly since: string | null;
}

/** The state of home behind a plan. It is shown beside the plan and never hashed. */
export interface HomeFacts {
  readonly parts: readonly HomePartObservation[];
  /** The times of the checks, first to last. UTC, ISO 8601. */
  readonly lookedAt: readonly string[];
  /** True if the verdict depends on a single timeout, and another check is pending. */
  readonly isUnconfirmed?: true;
  /** If only some of home's APIs fail: whether RDS answered the last two checks. Absent before version 8. */
  readonly rdsVerdict?: 'healthy' | 'lost';
}

/** Only RDS reports the database's status, so a status that is untold means that RDS did not answer. */
function getRdsVerdict({ parts, samples }: HomeObservation): Pick<HomeFacts, 'rdsVerdict'> {
  const databaseProbes = samples.slice(-2).flatMap(({ probes }) => probes.filter(({ part }) => part === 'database'));
  if (parts.controlPlane !== 'impaired' || databaseProbes.length === 0) return {};
  if (databaseProbes.some(({ isUnsent }) => isUnsent)) return {};
  return { rdsVerdict: databaseProbes.some(({ result }) => result === 'untold') ? 'lost' : 'healthy' };
}

export const toHomeFacts = (home: HomeObservation): HomeFacts => ({
  parts: HOME_PARTS.map((part) => toPartObservation(part, home)),
  lookedAt: home.samples.map(({ at }) => at),
  ...(isHomeVerdictUnconfirmed(home) ? { isUnconfirmed: true } : {}),
  ...getRdsVerdict(home),
});

/**
 * Describes the first part whose verdict differs from `previousFacts`, or returns undefined. Changes to or from
 * `unknown` are ignored.
 */
export function findHomePartChangeText(
  previousFacts: HomeFacts | undefined,
  { parts }: Pick<HomeObservation, 'parts'>,
): string | undefined {
  for (const { part, verdict } of previousFacts?.parts ?? []) {
    const currentVerdict = parts[part];
    if (verdict !== currentVerdict && verdict !== 'unknown' && currentVerdict !== 'unknown')
      return `${PART_NAMES[part]} was ${verdict} and is ${currentVerdict} now`;
  }
  return undefined;
}

const PART_NAMES = {
  frontDoor: 'the application at home',
  database: 'home’s database',
  controlPlane: 'home’s control plane',
  capacity: 'home’s capacity',
} as const satisfies Record<HomePart, string>;

function toPartObservation(part: HomePart, { parts, samples }: HomeObservation): HomePartObservation {
  const verdict = parts[part];
  const isUnhealthySample = ({ probes }: HomeSample): boolean =>
    !['healthy', 'unknown'].includes(evaluateHomePart(part, probes));
  const lastGoodIndex = samples.findLastIndex((sample) => !isUnhealthySample(sample));
  // The fault began after the last good check. If the newest check is good again, use the last unhealthy check instead.
  const faultStart =
    lastGoodIndex === samples.length - 1 ? samples.findLast(isUnhealthySample) : samples[lastGoodIndex + 1];
  const isPartUnhealthy = verdict === 'impaired' || verdict === 'lost';
  const newestProbes = (samples.at(-1)?.probes ?? []).filter((probe) => probe.part === part);
  const isFenced = newestProbes.length > 0 && newestProbes.every(({ result }) => result === 'fenced');
  const isIntermittent = samples.some(({ probes }) =>
    probes.some((probe) => probe.part === part && probe.checks && areChecksMixed(probe.checks)),
  );
  return {
    part,
    verdict,
    says: formatPartProbes(part, samples),
    ...(isFenced ? { isFenced } : {}),
    ...(isIntermittent && { isIntermittent }),
    ...findMaintenance(newestProbes),
    since: isPartUnhealthy ? (faultStart?.at ?? null) : null,
  };
}

/**
 * Returns what the newest check saw: the unhealthy probes, or else all. It also says if the check before saw something
 * different.
 */
function formatPartProbes(part: HomePart, samples: readonly HomeSample[]): string {
  const [newest, previous] = samples.toReversed();
  const probes = (newest?.probes ?? []).filter((probe) => probe.part === part);
  const unhealthyProbes = probes.filter((probe) => !isHealthyProbe(probe));
  const shownProbes = unhealthyProbes.length > 0 ? unhealthyProbes : probes;
  const descriptions = shownProbes.map(({ what, result, detail }) =>
    // For these results, the detail is clear by itself: `answers`, `no answer in 1.2 s`.
    (['ok', 'untold', 'silent'].includes(result) && detail !== '') || (part === 'database' && mayWorkUnrepaired(detail))
      ? `${what}: ${detail}`
      : `${what}: ${result}${detail === '' ? '' : ` (${detail})`}`,
  );
  const entrance = findAnsweringEntrance(probes);
  if (entrance && (entrance.mayServe || evaluateHomePart(part, probes) === 'lost'))
    descriptions.push(`${entrance.record} still answers`);
  const previousVerdict = previous === undefined ? undefined : evaluateHomePart(part, previous.probes);
  const currentVerdict = evaluateHomePart(part, newest?.probes ?? []);
  const hasVerdictChanged =
    previousVerdict !== undefined &&
    previousVerdict !== 'unknown' &&
    currentVerdict !== 'unknown' &&
    previousVerdict !== currentVerdict;
  return `${descriptions.join('; ')}${hasVerdictChanged ? ` (${previousVerdict} in the look before)` : ''}`;
}
