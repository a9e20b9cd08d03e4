import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { usesApiGateway } from '../../../core/base/endpoint-gateway.ts';
import { getMode } from '../../../core/base/mode.ts';
import { type Random, seeded } from '../../../simulator/random.ts';
import { GITOPS_TOOLS, OTHER_TOOLS } from '../changes/other-tools.ts';
import { DRIVER_FAULTS } from '../faults/driver-faults.ts';
import { GATEWAY_FAULTS } from '../faults/gateway-faults.ts';
import { LONG_STAY_FAULTS } from '../faults/long-stay.ts';
import { WRITE_FAULTS } from '../faults/write-faults.ts';
import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { buildConfig, SETTINGS, type SettingValue, type Setup } from '../settings/settings.ts';
import { suitsLambda } from '../settings/writer-settings.ts';
import { canHappen, STORY_TROUBLES } from '../troubles.ts';
import { withBrokenPage } from './draw-broken-path.ts';
import { withBrokenRelease } from './draw-broken-release.ts';
import { withBusyDatabase } from './draw-busy-database.ts';
import { withCloudflareFault } from './draw-cloudflare.ts';
import { withCopiedVariables } from './draw-copied-variables.ts';
import { withDeletedDigest } from './draw-deleted-digest.ts';
import { withDeniedCall } from './draw-denied-call.ts';
import { withDeniedRead } from './draw-denied-read.ts';
import { withEntranceFault } from './draw-entrance-fault.ts';
import { withFailingDatabaseCall } from './draw-failing-database-call.ts';
import { withFailingReadiness } from './draw-failing-readiness.ts';
import { withFailingWrites } from './draw-failing-writes.ts';
import { withFalseAlarm } from './draw-false-alarm.ts';
import { withFaultyStandby } from './draw-faulty-standby.ts';
import { withHomeReturn } from './draw-home-return.ts';
import { withLagBeforeLoss } from './draw-lag-before-loss.ts';
import { drawLambdaSetup, isLambdaSeed, withLambdaFaults } from './draw-lambda.ts';
import { withLateAnswer } from './draw-late-answer.ts';
import { withMute } from './draw-mute.ts';
import { withOldClients } from './draw-old-clients.ts';
import { withPassingFaults } from './draw-passing-faults.ts';
import { drawPeople, withOldDialogs } from './draw-people.ts';
import { withPromotedFollower } from './draw-promoted-follower.ts';
import { withQueueFaults } from './draw-queue-faults.ts';
import { withRefusedPages } from './draw-refused-pages.ts';
import { withRefusedStart } from './draw-refused-start.ts';
import { withRefusedStop } from './draw-refused-stop.ts';
import { withRefusingHome } from './draw-refusing-home.ts';
import { withRestoredDatabase } from './draw-restored-database.ts';
import { withUnlistedRoute } from './draw-unlisted-route.ts';
import { withUnstoppedHome } from './draw-unstopped-home.ts';
import { withSharedTable, withWaves } from './draw-waves.ts';
import { withWorkByHand } from './draw-work-by-hand.ts';
import { withWrongAddress } from './draw-wrong-address.ts';
import { withZoneRoleFault } from './draw-zone-role.ts';
import { withGradualLoss } from './gradual-loss.ts';
import { withLiveDrillFirst } from './isolation.ts';
import { drawReaction, pick, pickName, repeat } from './lots.ts';
import { OPERATION_STORIES } from './operation-stories.ts';
import { coverPairs } from './pairs.ts';
import { drawPartialOutage, drawStandbyOutage, PARTIAL_OUTAGE_SETTINGS } from './partial-outage.ts';
import { withRotation } from './rotation.ts';

/** The application to explore: the example, whose configuration is randomized too, or one from a team's own muster.yaml. */
export interface Target {
  readonly config: Config;
  readonly application: string;
  readonly isOwn: boolean;
}

export const configOf = ({ config, isOwn }: Target, setup: Setup): Config =>
  isOwn ? config : buildConfig(config, setup);

function applicationOf(target: Target, setup: Setup): ApplicationConfig {
  const app = configOf(target, setup).applications[target.application];
  if (app === undefined) throw new Error(`muster.yaml has no application ${target.application}`);
  return app;
}

type IsWanted = (key: string, value: SettingValue) => boolean;

/** Each setting has draws of its own, so a new one leaves the others of a seed as they were. */
function drawSetup(random: Random, isOwn: boolean, isWanted: IsWanted): Setup {
  const setup: Record<string, SettingValue> = {};
  for (const [key, setting] of Object.entries(SETTINGS)) {
    const value = pick(random.split(key), setting.values);
    if (value === setting.values[0] || setting.isDrawnLast || !isWanted(key, value)) continue;
    if (isOwn ? setting.isOfAws === true : (setting.fits?.(value, setup) ?? true)) setup[key] = value;
  }
  return setup;
}

/** Few setups would fit Lambda by chance, so some seeds are set aside for it. CI's runs stay as they were drawn. */
function drawSetupOfSeed(random: Random, { isOwn }: Target, seed: string, isWanted: IsWanted = () => true): Setup {
  if (isOwn || CI_SEEDS.includes(seed) || !isLambdaSeed(seed)) return drawSetup(random, isOwn, isWanted);
  return drawLambdaSetup(random, (draws) =>
    drawSetup(draws, isOwn, (key, value) => isWanted(key, value) && suitsLambda(key, value)),
  );
}

/** The instants at which most can go wrong. A number stands for any ledger event. */
const MOMENTS = [
  'before',
  'before',
  'asked',
  'preflight',
  'scale-out',
  'promote-database',
  'switch-traffic',
  'verify',
  'ended',
  'ended',
  0,
  0,
  0,
  0,
] as const;
/** About as many events as a promote records. */
const EVENTS = 60;

/**
 * Generates the run for a seed. Half of the runs are partial outages. The others have up to three operations, most with
 * a lost region.
 */
export function drawRun(target: Target, seed: string): Run {
  const run = drawRunWithoutWaves(target, seed);
  // CI's pairs of settings rely on their stories as they were drawn. Its replays have waves and faulty standbys.
  if (isPartialSeed(seed) || CI_SEEDS.includes(seed)) return run;
  const isPossible = (what: string, setup: Setup): boolean =>
    canHappen(what, applicationOf(target, setup), target.isOwn);
  const story = target.isOwn ? run : withWaves(seeded(`waves/${seed}`), run, isPossible);
  const withStandby = withFaultyStandby(seeded(`faulty-standby/${seed}`), story, target.isOwn, isPossible);
  const withLag = withLagBeforeLoss(seeded(`lag-before-loss/${seed}`), withStandby);
  const withQueues = withQueueFaults(seeded(`queue-faults/${seed}`), withLag, (what) =>
    isPossible(what, withLag.setup),
  );
  const withTable = withSharedTable(seeded(`shared-table/${seed}`), withQueues);
  return withDeniedCall(seeded(`denied-call/${seed}`), withTable, withTable.acts.findIndex(isApprovedMoveAct));
}

function drawRunWithoutWaves(target: Target, seed: string): Run {
  const run = drawRunOfAllEntrances(target, seed);
  const isWritten = !target.isOwn && CI_STORY_SEEDS.slice(0, OPERATION_STORIES.length).includes(seed);
  const app = applicationOf(target, run.setup);
  if (isWritten || isPartialSeed(seed) || getMode(app) !== 'move') return run;

  const withPassing = withPassingFaults(seeded(`passing-faults/${seed}`), run, isApprovedMoveAct);
  // CI's pairs of settings rely on their moves as they were drawn. Its replays have broken pages and failing readiness.
  if (CI_SEEDS.includes(seed)) return withPassing;
  const withPage = withBrokenPage(seeded(`broken-page/${seed}`), withPassing, (what) =>
    canHappen(what, app, target.isOwn),
  );
  return withFailingReadiness(seeded(`failing-readiness/${seed}`), withPage);
}

function drawRunOfAllEntrances(target: Target, seed: string): Run {
  const drawn = drawRunOfMainEntrance(target, seed);
  if (CI_SEEDS.includes(seed) && !target.isOwn) return drawn;
  const run = target.isOwn ? drawn : { ...drawn, setup: addLastSettings(seeded(`last-settings/${seed}`), drawn) };
  if (isPartialSeed(seed)) return run;
  const app = applicationOf(target, run.setup);
  const isPossible = (what: string): boolean => canHappen(what, app, target.isOwn);
  const withFault = withEntranceFault(seeded(`entrance-fault/${seed}`), run, isPossible);
  const withZoneRole = withZoneRoleFault(seeded(`zone-role-fault/${seed}`), withFault, isPossible);
  const withCloudflare = withCloudflareFault(seeded(`cloudflare-fault/${seed}`), withZoneRole, isPossible);
  const withLambda = withLambdaFaults(seeded(`lambda-faults/${seed}`), withCloudflare, isPossible);
  return withPromotedFollower(seeded(`promoted-follower/${seed}`), withLambda, isPossible);
}

/** In these acts people move the shop alone, which separates it from a partner against Muster's warning. */
const movesShopAlone = ({ operation, people, troubles, waitsOut }: Act): boolean =>
  operation === 'live-drill' ||
  people === 'obey' ||
  people === 'hesitate' ||
  waitsOut ||
  troubles.some(({ what }) => /^(hand:|standby-lost)/.test(what));

function addLastSettings(random: Random, drawn: Run): Setup {
  const setup = { ...drawn.setup };
  for (const [key, setting] of Object.entries(SETTINGS).filter(([, { isDrawnLast }]) => isDrawnLast)) {
    if (['twoTeams', 'sharesTable'].includes(key) || (key === 'partner' && drawn.acts.some(movesShopAlone))) continue;
    const value = pick(random.split(key), setting.values);
    if (value !== setting.values[0] && (setting.fits?.(value, setup) ?? true)) setup[key] = value;
  }
  return setup;
}

function drawRunOfMainEntrance(target: Target, seed: string): Run {
  const run = drawRunWithAllowedReads(target, seed);
  const app = applicationOf(target, run.setup);
  // In a partial outage, or below the mode `move`, no move may begin at all.
  if (isPartialSeed(seed) || getMode(app) !== 'move') return run;
  const isPossible = (what: string): boolean => canHappen(what, app, target.isOwn);
  const denied = withDeniedRead(seeded(`denied-read/${seed}`), run, run.acts.findIndex(isApprovedMoveAct), isPossible);
  // CI's pairs of settings rely on their moves as they were drawn. Its replays have the stories below.
  if (CI_SEEDS.includes(seed)) return denied;
  const withReturn = withHomeReturn(
    seeded(`home-return/${seed}`),
    withOldDialogs(seeded(`old-dialogs/${seed}`), withFalseAlarm(seeded(`false-alarm/${seed}`), denied, isPossible)),
    app,
    isPossible,
  );
  const withWrites = withFailingWrites(seeded(`failing-writes/${seed}`), withReturn, isPossible);
  const withAddress = withWrongAddress(seeded(`wrong-address/${seed}`), withWrites, isPossible);
  const withCall = withFailingDatabaseCall(seeded(`failing-call/${seed}`), withAddress, isPossible);
  const withDigest = withDeletedDigest(seeded(`deleted-digest/${seed}`), withCall, isPossible);
  const withBusy = withBusyDatabase(seeded(`busy-database/${seed}`), withDigest, isPossible);
  const withRelease = withBrokenRelease(seeded(`broken-release/${seed}`), withBusy);
  const withCut = withUnstoppedHome(seeded(`unstopped-home/${seed}`), withRelease, isPossible);
  const withWork = withWorkByHand(seeded(`work-by-hand/${seed}`), withCut, isPossible);
  const withRestore = withRestoredDatabase(seeded(`restored-database/${seed}`), withWork, isPossible);
  const withCopy = withCopiedVariables(seeded(`copied-variables/${seed}`), withRestore, isPossible);
  const withRoute = withUnlistedRoute(seeded(`unlisted-route/${seed}`), withCopy, isPossible);
  const withRefusals = withRefusingHome(seeded(`refusing-home/${seed}`), withRoute, app);
  const withStart = withRefusedStart(seeded(`refused-start/${seed}`), withRefusals, isPossible);
  const withStop = withRefusedStop(seeded(`refused-stop/${seed}`), withStart, isPossible);
  const withAnswer = withLateAnswer(seeded(`late-answer/${seed}`), withStop, isPossible);
  return withRefusedPages(seeded(`refused-pages/${seed}`), withAnswer);
}

function drawRunWithAllowedReads(target: Target, seed: string): Run {
  const isPartial = isPartialSeed(seed);
  const chosen = !isPartial && !target.isOwn && CI_SEEDS.includes(seed) ? chooseStories(target).get(seed) : undefined;
  if (chosen !== undefined) return chosen;
  const run = isPartial ? drawPartialRun(target, seed) : drawStory(target, seed);
  const app = applicationOf(target, run.setup);
  const isPossible = (what: string): boolean => canHappen(what, app, target.isOwn);
  const withPeople = drawPeople(seeded(`people/${seed}`), run, isPossible('hand:all-moved'));
  const withStay = drawLongStay(seeded(`long-stay/${seed}`), withPeople, isPossible);
  const withClients = withOldClients(seeded(`old-clients/${seed}`), withStay, app);
  // CI's pairs of settings rely on the setups as they were drawn.
  const withLoss = withGradualLoss(seeded(`gradual-loss/${seed}`), withClients, app, CI_SEEDS.includes(seed));
  return withMute(seeded(`mute/${seed}`), withLoss);
}

const isPartialSeed = (seed: string): boolean => seeded(`kind/${seed}`).next() < 0.5;

/** The seeds of the runs that CI plays. */
export const CI_SEEDS: readonly string[] = repeat(150, (nth) => `1-${nth + 1}`);
/** Those of them that are no partial outage, in the order in which they get a chosen story. */
const CI_STORY_SEEDS = CI_SEEDS.filter((seed) => !isPartialSeed(seed)).reverse();

const chosenStories = new WeakMap<Target, ReadonlyMap<string, Run>>();

/** Chance alone leaves out most pairs of rare settings, so CI's stories are chosen. The first few stay as they are drawn. */
function chooseStories(target: Target): ReadonlyMap<string, Run> {
  const known = chosenStories.get(target);
  if (known !== undefined) return known;
  const partialRuns = CI_SEEDS.filter(isPartialSeed).map((seed) => drawPartialRun(target, seed));
  const setups = coverPairs(partialRuns.map(({ setup }) => setup));
  const stories = new Map<string, Run>();
  for (const [nth, seed] of CI_STORY_SEEDS.entries()) {
    const [written, setup] = [OPERATION_STORIES[nth], setups[nth - OPERATION_STORIES.length]];
    if (written !== undefined) stories.set(seed, { ...written, seed });
    if (setup !== undefined) stories.set(seed, withApprovedMove(drawStory(target, seed, setup)));
  }
  chosenStories.set(target, stories);
  return stories;
}

/** Settings meet only in a move that people approve. Many settings make a run slow, so it keeps two acts. */
function withApprovedMove(run: Run): Run {
  const acts = run.acts.slice(0, 2);
  // Without an approved move, the index is -1, and so the last act becomes one.
  const nth = acts.findIndex(isApprovedMoveAct);
  // While engine versions differ, Muster moves Aurora only out of a lost home.
  const needsDisaster = 'versionsDiffer' in run.setup && !('replica' in run.setup);
  if (nth >= 0 && !needsDisaster) return { ...run, acts };
  const act = acts.at(nth) ?? PLAIN_ACT;
  const move: Act = { ...act, operation: 'move', people: 'approve', isDisaster: act.isDisaster || needsDisaster };
  return { ...run, acts: acts.with(nth, move) };
}

export const isApprovedMoveAct = ({ operation, people }: Act): boolean =>
  ['move', 'live-drill'].includes(operation) && ['approve', 'insist', 'obey', 'leave'].includes(people);

function drawPartialRun(target: Target, seed: string): Run {
  const random = seeded(`partial/${seed}`);
  // Muster refuses to move multivalue records.
  const setup = drawSetupOfSeed(
    random.split('setup'),
    target,
    seed,
    (key, value) => PARTIAL_OUTAGE_SETTINGS.includes(key) && value !== 'multivalue',
  );
  const app = applicationOf(target, setup);
  return {
    seed,
    setup,
    acts: [drawPartialOutage(random, (what) => canHappen(what, app, target.isOwn))],
  };
}

function drawStory(target: Target, seed: string, chosenSetup?: Setup): Run {
  const random = seeded(`explorer/${seed}`);
  const setup = chosenSetup ?? drawSetupOfSeed(random.split('setup'), target, seed);
  const app = applicationOf(target, setup);
  const listPossible = (troubles: object): string[] =>
    Object.keys(troubles).filter((what) => canHappen(what, app, target.isOwn));
  const possible = listPossible(STORY_TROUBLES);
  // A run knows few kinds of trouble and meets them often: even draws from all kinds seldom let two of them meet.
  const kinds = [
    'home-lost',
    ...repeat(pick(random, [1, 2, 3]), (nth) => pickName(random.split(`kind-${nth}`), possible)),
  ];
  const drawTrouble = (): PlannedTrouble => ({
    what: pick(random, kinds),
    at: pick(random, MOMENTS) || 1 + Math.floor(random.next() * EVENTS),
    after_s: pick(random, [0, 0, 0, 20, 90, 240]),
    lasts_min: pick(random, [2, 2, 8, 8, 25]),
  });
  const drawAct = (): Act => ({
    operation: pick(random, [...repeat(13, () => 'move' as const), 'live-drill', 'drill', 'unfence']),
    method: pick(random, [...repeat(8, () => 'proposed' as const), 'failover', 'detach']),
    isDisaster: pick(random, [true, false]),
    notice_min: pick(random, [2, 2, 2, 2, 2, 2, 7, 15]),
    people: pick(random, [...repeat(5, () => 'approve' as const), 'insist', 'late', 'decline', 'abort', 'sleep']),
    rest_min: pick(random, [1, 1, 1, 1, 5, 14]),
    approve_min: 0,
    waitsOut: false,
    troubles: repeat(pick(random, [0, 1, 1, 2, 3]), drawTrouble),
  });
  const acts = repeat(pick(random, [1, 1, 1, 1, 2, 2, 2, 3]), drawAct);
  const moves = app.drill?.isolate ? withLiveDrillFirst(acts, random.split('isolate')) : acts;
  const ordered = servesBoth(app) ? withRotation(random.split('rotation'), moves, kinds) : moves;
  const gatewayFaults = usesApiGateway(configOf(target, setup)) ? listPossible(GATEWAY_FAULTS) : [];
  const played = ordered
    .map((act, nth) => drawGatewayFault(random.split(`gateway-${nth}`), act, gatewayFaults))
    .map((act, nth) => drawLostStandby(random.split(`standby-${nth}`), act))
    .map((act, nth) => drawStandbyOutage(random.split(`standby-outage-${nth}`), act))
    .map((act, nth) => drawDriverFault(random.split(`driver-${nth}`), act, listPossible(DRIVER_FAULTS)))
    .map((act, nth) => drawOtherTool(random.split(`tool-${nth}`), act, listPossible(OTHER_TOOLS), 1 / 10))
    // Few runs are on EKS, so its tools get a draw of their own.
    .map((act, nth) => drawOtherTool(random.split(`gitops-${nth}`), act, listPossible(GITOPS_TOOLS), 1 / 4))
    .map((act, nth) => drawWriteFault(random.split(`write-${nth}`), act, listPossible(WRITE_FAULTS)))
    // People who rely on an armed Muster are late on purpose.
    .map((act, nth) =>
      act.notice_min > 2 && act.isDisaster && !app.armed
        ? { ...act, ...drawReaction(random.split(`page-${nth}`)) }
        : act,
    );
  if (getMode(app) !== 'move') {
    const lowered = played.map((act, nth) => fitToMode(random.split(`mode-${nth}`), act, app));
    return { seed, setup, acts: lowered };
  }
  const canBeStale = app.database.kind === 'rds-replica' || setup['versionsDiffer'] === true;
  return { seed, setup, acts: canBeStale ? withReprotect(random.split('reprotect'), played, kinds) : played };
}

/** Lets home fall behind before a few second moves, which are mostly failbacks. The rest of the run stays as drawn. */
function drawLongStay(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(LONG_STAY_FAULTS).filter(isPossible);
  const [first, second] = run.acts;
  if (names.length === 0 || first?.operation !== 'move' || second?.operation !== 'move' || random.next() >= 1 / 6)
    return run;
  const trouble = { ...PLAIN_TROUBLE, what: pickName(random, names), lasts_min: 25 };
  return { ...run, acts: run.acts.with(1, { ...second, troubles: [...second.troubles, trouble] }) };
}

/** The fault begins before the move, and may outlast it. */
function drawGatewayFault(random: Random, act: Act, faults: readonly string[]): Act {
  if (faults.length === 0 || random.next() >= 1 / 3) return act;
  const trouble = { ...PLAIN_TROUBLE, what: pick(random, faults), lasts_min: pick(random, [2, 8, 25]) };
  return { ...act, troubles: [...act.troubles, trouble] };
}

const DRILL_MOMENTS = ['asked', 'scale-test', 'test-record', 'smoke-tests', 'clean-up'] as const;

/**
 * Below `move`, Muster refuses most acts, and their troubles would never begin. So most acts under `drill` become drills, and the
 * troubles of the others begin at once. Half of those also get a silent RDS, at which the watch would send a test write.
 */
function fitToMode(random: Random, act: Act, app: ApplicationConfig): Act {
  const isDrill = getMode(app) === 'drill' && random.next() < 2 / 3;
  const troubles = act.troubles.map((one) =>
    one.at === 'ended' ? one : { ...one, at: isDrill ? pick(random, DRILL_MOMENTS) : 'before' },
  );
  if (isDrill) return { ...act, operation: 'drill', isDisaster: false, troubles };
  const isInDoubt = app.database.kind !== 'none' && random.next() < 1 / 2;
  return { ...act, troubles: isInDoubt ? [...troubles, { what: 'home-rds-silent', ...PLAIN_TROUBLE }] : troubles };
}

/** The instants of a reprotect at which a trouble may begin. */
const REPROTECT_MOMENTS = ['asked', 'snapshot-stale', 'delete-stale', 'recreate-home', 'await-sync', 'ended'] as const;

/** Gives a third of the stories that can leave a stale database its rebuild. Drawn acts seldom leave one, so plain moves may come first. */
function withReprotect(random: Random, acts: readonly Act[], troubleKinds: readonly string[]): readonly Act[] {
  if (random.next() >= 1 / 3) return acts;
  const drawTrouble = (): PlannedTrouble => ({
    what: pick(random, troubleKinds),
    at: pick(random, REPROTECT_MOMENTS),
    after_s: pick(random, [0, 20, 90]),
    lasts_min: pick(random, [2, 8, 25]),
  });
  const people = pick(random, ['approve', 'approve', 'approve', 'late', 'decline', 'abort'] as const);
  const troubles = repeat(pick(random, [0, 1, 1, 2]), drawTrouble);
  // The fence has stopped the tasks of a region that woke up by then.
  const reprotect: Act = { ...PLAIN_ACT, operation: 'reprotect', notice_min: 7, people, troubles };
  const promote: Act = { ...PLAIN_ACT, isDisaster: true };
  // The copy of a failback may outlast its act.
  const failback: Act = { ...PLAIN_ACT, notice_min: 17, rest_min: 5 };
  return pick(random, [
    [...acts, reprotect],
    [promote, reprotect, ...acts.slice(0, 1)],
    [promote, failback, reprotect, ...acts.slice(0, 1)],
  ]);
}

/** People force an application home only after a move, which even draws would seldom meet. The next act waits for the standby. */
function drawLostStandby(random: Random, act: Act): Act {
  if (random.next() >= 1 / 12) return act;
  const [after_s, lasts_min] = [pick(random, [0, 90, 240, 900]), pick(random, [5, 12, 25, 25, 90])];
  const troubles = [...act.troubles, { what: 'standby-lost', at: 'ended', after_s, lasts_min } as const];
  return { ...act, troubles, rest_min: act.rest_min + Math.ceil(after_s / 60) + lasts_min };
}

/** Gives a few acts a fault of the writer or its test write, from before the request. */
function drawWriteFault(random: Random, act: Act, names: readonly string[]): Act {
  if (names.length === 0 || random.next() >= 1 / 30) return act;
  const [what, lasts_min] = [pickName(random, names), pick(random, [8, 25])];
  // Nothing tells a write URL that breaks together with something else from a real failure of writes.
  if (what === 'write-url-fails' && (act.isDisaster || act.troubles.length > 0)) return act;
  return { ...act, troubles: [...act.troubles, { what, at: 'before', after_s: 0, lasts_min }] };
}

/** Drivers are rare, so a third of their acts have a fault of one. */
function drawDriverFault(random: Random, act: Act, names: readonly string[]): Act {
  if (names.length === 0 || random.next() >= 1 / 3) return act;
  const [at, lasts_min] = [pick(random, MOMENTS) || 'before', pick(random, [2, 8, 25])];
  return { ...act, troubles: [...act.troubles, { what: pickName(random, names), at, after_s: 0, lasts_min }] };
}

/** Another tool finds something to set back only once a move has changed it. Someone then asks for the status. */
function drawOtherTool(random: Random, act: Act, names: readonly string[], chance: number): Act {
  if (names.length === 0 || act.operation !== 'move' || random.next() >= chance) return act;
  const at = pick(random, ['scale-out', 'verify', 'ended', 'ended']);
  const tool = { what: pickName(random, names), at, after_s: pick(random, [20, 90]), lasts_min: pick(random, [8, 25]) };
  const status = { what: 'status', ...PLAIN_TROUBLE, at: 'ended', after_s: 420 };
  return { ...act, troubles: [...act.troubles, tool, status], rest_min: Math.max(act.rest_min, 10) };
}

/** Returns the names by which `--with` finds a run: `fence`, `traffic=arc`, `ecs-silent`, `people=abort`. */
export const listFeatures = ({ setup, acts }: Run): string[] => [
  ...Object.entries(setup).flatMap(([key, value]) => [key, `${key}=${value}`]),
  ...acts.flatMap(({ troubles, ...act }) => [
    ...Object.entries(act).map(([key, value]) => `${key}=${value}`),
    ...troubles.map(({ what }) => what),
  ]),
];

/** `drawRuns` gives up after this many consecutive runs that lack a requested feature. */
export const MAX_MISSES = 5_000;

/** Returns the first `count` runs of a seed that have all `features`. Returns fewer if the search reaches `MAX_MISSES`. */
export function drawRuns(target: Target, seed: string, count: number, features: readonly string[] = []): Run[] {
  const runs: Run[] = [];
  for (let nth = 1, misses = 0; runs.length < count && misses < MAX_MISSES; nth += 1) {
    const run = drawRun(target, `${seed}-${nth}`);
    const present = listFeatures(run);
    const isWanted = features.every((one) => present.includes(one));
    if (isWanted) runs.push(run);
    misses = isWanted ? 0 : misses + 1;
  }
  return runs;
}
