import type { ApplicationConfig } from '../../base/config/schema.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { formatDuration } from '../../base/units.ts';
import { isFindingOfKind } from '../../checks/finding-ids.ts';
import { getDatabaseRules, getMoveRules } from '../../data/kinds.ts';
import type { PersonLock } from '../../events/events.ts';
import type { Readiness } from '../../events/readiness.ts';
import type { RecordedPlacement } from '../../evidence/placement-history.ts';
import { BACK_BY_HAND_TEXT } from '../../evidence/verdict/back-by-hand.ts';
import { canRunUnattended, isArmedRequest, MUSTER_IDENTITY } from '../../operation/armed.ts';
import type { Operation } from '../../operation/operation.ts';
import { getMainDns } from '../../plan/placement/main-dns.ts';
import { getRegionPlacement, isRegionLost, type Placement } from '../../plan/placement/placement.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { formatStoreName } from '../../wording/stores.ts';
import { getElapsed_s } from '../../wording/text.ts';
import { MAX_WATCH_SAMPLES, WATCH_SAMPLE_INTERVAL_S } from '../debounce.ts';
import { type Finding, findDisarmingFinding, findHoldingFinding } from './holding-findings.ts';

/** The reasons for not promoting an armed application automatically, in the order in which Muster checks them. */
export const HOLD_REASONS = [
  'home-answers',
  'checkers-disagree',
  'busy',
  'locked',
  'not-ready',
  'used',
  'needs-people',
  'loss-unknown',
  'loss-too-high',
  'not-announced',
] as const;

export interface ArmedHold {
  readonly does: 'hold';
  /** The first condition that fails. */
  readonly why: (typeof HOLD_REASONS)[number];
  /** The explanation that people read. It may describe a longer-lasting reason than `why` (`withLastingHoldText`). */
  readonly says: string;
}
export type ArmedDecision = { readonly does: 'move' } | ArmedHold;

export const createArmedHold = (why: ArmedHold['why'], says: string): ArmedHold => ({ does: 'hold', why, says });

declare module '../../events/events.ts' {
  interface EventData {
    /**
     * In the watch# stream: Muster's decision whether to promote automatically during an open alert. `alertSeq` is the
     * sequence number of the `watch-told` event whose message shows the decision.
     */
    'armed-decided': { readonly decision: ArmedDecision; readonly alertSeq: number | null };
  }
}

export interface ArmedFacts {
  readonly app: ApplicationConfig;
  readonly now: string;
  /** The watch's newest checks, oldest first. */
  readonly placements: readonly RecordedPlacement[];
  /** The application's other operations. The list covers at least the last 24 hours. */
  readonly operations: readonly Operation[];
  readonly locks: readonly PersonLock[];
  readonly readiness: Readiness;
  readonly readinessCheckedAt: string | undefined;
  /** See `WatchFindings.didStandbyFailLastCheck`. */
  readonly didStandbyFailLastCheck?: boolean;
}

/** Decides whether Muster promotes an application automatically. Any unknown fact gives `hold` (do not promote). Pure. */
export const decideArmedPromote = (facts: ArmedFacts, plannedMove: Pick<Operation, 'plan' | 'facts'>): ArmedDecision =>
  findHoldBeforePlan(facts) ?? findPlanHold(facts.app, plannedMove) ?? { does: 'move' };

export const findHoldBeforePlan = (facts: ArmedFacts): ArmedHold | undefined =>
  findHomeNotLostHold(facts) ?? findBusyHold(facts) ?? findLedgerHold(facts);

export const TRANSIENT_HOLD_REASONS: readonly ArmedHold['why'][] = ['home-answers', 'checkers-disagree', 'busy'];

/** Returns whether the decision is `hold` (do not promote) for a reason that may clear by itself within minutes. */
export const isTransientHold = (decision: ArmedDecision): decision is ArmedHold =>
  decision.does === 'hold' && TRANSIENT_HOLD_REASONS.includes(decision.why);

/**
 * Replaces the text of a temporary `hold` decision with that of a longer-lasting reason, if one applies. Otherwise
 * people might wait for an automatic promote that will never start. Pure.
 */
export function withLastingHoldText(hold: ArmedHold, facts: ArmedFacts): ArmedHold {
  const { app, placements } = facts;
  // Keep the text until the watch has recorded home as lost, because some reasons depend on the time of the loss.
  if (placements.at(-1)?.lostSince[app.home] === undefined) return hold;
  return { ...hold, says: (findDatabaseHold(app) ?? findLedgerHold(facts) ?? hold).says };
}

export const findDatabaseHold = (app: ApplicationConfig): ArmedHold | undefined =>
  getDatabaseRules(app).plannedFenceScope === 'everything'
    ? createArmedHold('needs-people', 'the promote of its database always needs people')
    : undefined;

/**
 * The longest gap between two watch checks that still count as consecutive. Checks within a run are 10 s apart, but the
 * schedule may start the next run at any second of its minute.
 */
const MAX_CHECK_GAP_S = 120;

/**
 * Returns whether the region is lost and was really probed. If no DNS resolver answered, the request never reached the
 * load balancer, so its failure proves nothing.
 */
const isRegionProvenSilent = (placement: Placement, region: string): boolean =>
  isRegionLost(placement, region) && (getRegionPlacement(placement, region).frontDoor.known || placement.dns.known);

/**
 * Returns a `hold` decision (do not promote) unless both the watch and Route 53's health checkers report that home is
 * lost.
 */
export function findHomeNotLostHold(facts: Pick<ArmedFacts, 'app' | 'now' | 'placements'>): ArmedHold | undefined {
  const { home, standby } = facts.app;
  const samples = facts.placements.slice(-MAX_WATCH_SAMPLES);
  const [oldest, newest] = [samples[0], samples.at(-1)];
  const entranceHold = newest && findEntranceHold(newest, facts.app);
  if (entranceHold !== undefined) return entranceHold;
  const isAlwaysSilent = samples.every(({ placement }, index) => {
    const gap_s = getElapsed_s(placement.at, samples[index + 1]?.placement.at ?? facts.now);
    return isRegionProvenSilent(placement, home) && gap_s <= MAX_CHECK_GAP_S;
  });
  const span_s = oldest && newest ? getElapsed_s(oldest.placement.at, newest.placement.at) : 0;
  if (
    !newest ||
    !isAlwaysSilent ||
    samples.length < MAX_WATCH_SAMPLES ||
    span_s < (MAX_WATCH_SAMPLES - 2) * WATCH_SAMPLE_INTERVAL_S
  )
    return createArmedHold('home-answers', `${home} was not silent in all of the last ${MAX_WATCH_SAMPLES} checks`);
  const resolverHold = findResolverHold(newest, facts.app);
  if (resolverHold !== undefined) return resolverHold;
  const dns = getMainDns(newest.placement);
  return dns.known && dns.value.join() === standby
    ? undefined
    : createArmedHold('checkers-disagree', `Route 53 has not sent all users to ${standby} yet`);
}

export const createAnsweringHomeHold = ({ home }: ApplicationConfig): ArmedHold =>
  createArmedHold('home-answers', `a part of ${home} answers, or could not be checked`);

export function findEntranceHold({ placement }: RecordedPlacement, { home }: ApplicationConfig): ArmedHold | undefined {
  const entrance = getRegionPlacement(placement, home).answeringEntrance;
  return entrance?.mayServe
    ? createArmedHold('home-answers', `${entrance.record} still answers from ${home}`)
    : undefined;
}

/** Returns a `hold` decision if the resolvers' answers cannot show whether home is lost. */
export function findResolverHold(sample: RecordedPlacement, { home }: ApplicationConfig): ArmedHold | undefined {
  // DNS is evidence only if it pointed to home before the outage. With latency records, or a health check that has long
  // been failing, DNS returns the standby whether or not home is lost.
  if (sample.routedWhileUp?.includes(home) !== true)
    return createArmedHold(
      'checkers-disagree',
      `the resolvers did not point to ${home} while it answered, so they prove nothing`,
    );
  return !getMainDns(sample.placement).known || sample.placement.hasSilentResolver
    ? createArmedHold('checkers-disagree', 'a resolver does not answer')
    : undefined;
}

export function findBusyHold({ operations }: ArmedFacts): ArmedHold | undefined {
  const running = operations.find(
    ({ ended, plan }) => ended === undefined && KIND_TRAITS[plan.kind].yieldsLockTo !== 'promote',
  );
  return running && createArmedHold('busy', `a ${running.plan.kind} is under way`);
}

const MAX_READINESS_AGE_S = 2 * 3_600;
export const ARMED_COOLDOWN_S = 24 * 3_600;

const STALE_READINESS_TEXT = 'the standby was not checked in the last 2 hours';

const FAILING_STANDBY_TEXT = 'the application failed its last health check in the standby';

const UNCOPIED_DATABASE_TEXT =
  'the standby does not copy home’s database, so the loss may exceed armed.maxLoss_s (if that is wrong, add home-database to readiness.leaveOut)';

const isDatabaseUncopied = (findings: readonly Finding[]): boolean =>
  findings.some((finding) => isFindingOfKind(finding, 'home-database'));

/** What the ledger adds to the findings. Doctor has no ledger, and passes none of it. */
interface FindingTimes {
  readonly homeLostSince?: string | undefined;
  readonly checkedAt?: string | undefined;
  readonly now?: string;
}

const isReadinessStale = ({ checkedAt, now }: FindingTimes): boolean =>
  checkedAt !== undefined && now !== undefined && getElapsed_s(checkedAt, now) >= MAX_READINESS_AGE_S;

/**
 * Returns the reason why these findings would block an armed promote in every outage, or undefined if they would not.
 * The text names the muster.yaml key or the readiness check. Pure.
 */
export function explainStandingHold(
  app: ApplicationConfig,
  findings: readonly Finding[],
  times: FindingTimes & {
    readonly isBackByHand?: boolean | undefined;
    readonly isSigningFailing?: boolean;
    readonly didStandbyFailLastCheck?: boolean | undefined;
  } = {},
): string | undefined {
  if (app.armed === undefined) return undefined;
  const databaseHold = findDatabaseHold(app);
  if (databaseHold !== undefined) return `${databaseHold.says} (database.kind)`;
  if (times.isBackByHand) return BACK_BY_HAND_TEXT;
  if (times.isSigningFailing) return `KMS in ${app.standby} does not sign Muster’s records`;
  if (isDatabaseUncopied(findings)) return UNCOPIED_DATABASE_TEXT;
  if (times.didStandbyFailLastCheck) return FAILING_STANDBY_TEXT;
  const finding = findDisarmingFinding(app, findings, times.homeLostSince);
  if (finding === undefined) return isReadinessStale(times) ? STALE_READINESS_TEXT : undefined;
  return finding.key === undefined
    ? `the check ${finding.checks[0]} ${finding.verdict === 'fail' ? 'fails' : 'has no answer'}`
    : `${finding.what} (${finding.key})`;
}

export function findLedgerHold(facts: ArmedFacts): ArmedHold | undefined {
  const { app, now, readiness, readinessCheckedAt: checkedAt } = facts;
  if (facts.locks.length > 0) return createArmedHold('locked', 'a person has locked it');
  const wasReadinessChecked = checkedAt !== undefined && readiness.passed.length > 0;
  if (!wasReadinessChecked || isReadinessStale({ checkedAt, now }))
    return createArmedHold('not-ready', STALE_READINESS_TEXT);
  if (isDatabaseUncopied(readiness.findings)) return createArmedHold('not-ready', UNCOPIED_DATABASE_TEXT);
  if (facts.didStandbyFailLastCheck) return createArmedHold('not-ready', FAILING_STANDBY_TEXT);
  const lostSince = facts.placements.at(-1)?.lostSince[app.home] ?? now;
  const finding = findHoldingFinding(app, readiness.findings, lostSince);
  if (finding?.verdict === 'fail')
    return createArmedHold('not-ready', 'the last readiness check of the standby failed');
  if (finding !== undefined)
    return createArmedHold('not-ready', 'a readiness check of the standby had no answer before this outage');
  const operations = facts.operations.filter((other) => !wasWithdrawn(other, lostSince));
  if (
    operations.some(
      (other) => isArmedRequest(other) && getElapsed_s(other.request.requestedAt ?? now, now) < ARMED_COOLDOWN_S,
    )
  )
    return createArmedHold('used', 'it has already requested a promote in the last 24 hours');
  const wasPromoteStopped = operations.some(
    ({ plan, ended }) =>
      isMoveFromHome(plan) && (ended?.outcome === 'declined' || ended?.outcome === 'aborted') && ended.at > lostSince,
  );
  return wasPromoteStopped
    ? createArmedHold('needs-people', 'people have stopped a promote during this outage')
    : undefined;
}

/**
 * Returns whether Muster withdrew its own request before anything moved, because home answered again. It withdraws by
 * aborting in the veto window, or by failing a check after the window. A request that failed during the current outage
 * does not count as withdrawn, because a retry would fail again.
 */
function wasWithdrawn({ request, abort, ended, noReturn, home }: Operation, lostSince: string): boolean {
  if (!isArmedRequest({ request }) || noReturn !== undefined) return false;
  if (abort !== undefined) return abort.identity === MUSTER_IDENTITY;
  return ended?.outcome === 'failed' && (home.answeredAt !== undefined || lostSince > request.draftedAt);
}

function findPlanHold(
  { armed, home }: ApplicationConfig,
  { plan, facts }: Pick<Operation, 'plan' | 'facts'>,
): ArmedHold | undefined {
  if (facts.verdict !== 'lost') return createArmedHold('home-answers', `a part of ${home} answers`);
  if (armed === undefined) return createArmedHold('needs-people', 'it is not armed');
  if (facts.assessment?.objections.some(({ code }) => code === 'users-served'))
    return createArmedHold('home-answers', `the database in ${home} still takes users’ writes`);
  if (facts.assessment?.objections.some(({ code }) => code === 'target-database-fails'))
    return createArmedHold('not-ready', `the database in ${plan.to} cannot serve`);
  if (facts.stay !== undefined || !canRunUnattended(plan))
    return createArmedHold('needs-people', 'the plan is no managed failover of the whole application');
  const { expectedLoss_s, data = [] } = facts;
  const { isLossless } = getMoveRules(plan);
  if (!isLossless && facts.lostSince === undefined)
    return createArmedHold('loss-unknown', `the database in ${home} may still take writes`);
  const losses = [
    ...(isLossless ? [] : [{ name: 'the database', loss_s: expectedLoss_s.known ? expectedLoss_s.value : null }]),
    ...data.map((store) => ({ name: formatStoreName(store), loss_s: store.rpo_s })),
  ];
  return findLossHold(armed, losses);
}

export function findLossHold(
  armed: { readonly maxLoss_s: number },
  losses: readonly { readonly name: string; readonly loss_s: number | null }[],
): ArmedHold | undefined {
  const unmeasured = losses.find(({ loss_s }) => loss_s === null);
  if (unmeasured !== undefined)
    return createArmedHold('loss-unknown', `the loss of ${unmeasured.name} is not measured`);
  const excessive = losses.find(({ loss_s }) => (loss_s ?? 0) > armed.maxLoss_s);
  return (
    excessive &&
    createArmedHold(
      'loss-too-high',
      `${excessive.name} may lose more than ${formatDuration(armed.maxLoss_s)} of writes`,
    )
  );
}
