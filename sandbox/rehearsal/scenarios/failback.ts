import { listVisibleSteps } from '../../../core/flows/describe.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { planWithChanges, planWithoutChanges } from '../../../simulator/aws/services/codebuild/outcomes.ts';
import type { View } from '../../../simulator/slack/model.ts';
import type { World } from '../../world/world.ts';
import {
  ANA,
  approve,
  approveAgain,
  askForFailback,
  askForPromote,
  askInDialog,
  BO,
  HOME,
  promoteByTwo,
  retry,
  STANDBY,
  watchFor,
} from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { hasField, refuses } from '../seen.ts';
import { CACHES, changeShop } from './aws.ts';
import { detachedByHand } from './database-grey.ts';
import { withListener } from './fence.ts';

/** Returns the most recently requested operation of a kind. */
export const lastOf = (world: World, kind: string, application?: string): Operation | undefined =>
  world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .findLast(
      (operation) =>
        operation.plan.kind === kind &&
        operation.application === (application ?? operation.application) &&
        operation.request.requestedAt !== undefined,
    );

const isOver = (world: World, kind: string): boolean => lastOf(world, kind)?.ended !== undefined;
export const ended = (world: World, kind: string, hours: number): Promise<void> =>
  watchFor(world, `the end of the ${kind}`, () => isOver(world, kind), hours * 3_600);

/** Plays a promote with a managed failover, and restores the home region 30 to 60 minutes later. */
export async function promoted(world: World, script: Script): Promise<void> {
  await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
  await ended(world, 'promote', 2);
  await script.pause(1_800, 3_600);
  world.wake(HOME);
}

/** Asked for, and approved by two. */
async function askAndApprove(world: World, script: Script): Promise<void> {
  await askForFailback(script, world.person(ANA), { reason: 'us-east-1 is back' });
  await approve(script, world.person(BO));
}

/**
 * Waits until the failback asks to move users, and approves as two people. `after` is the number of earlier approval
 * rounds.
 */
export async function approveTheMove(world: World, script: Script, after = 1): Promise<void> {
  const isAsked = (): boolean => (lastOf(world, 'failback')?.rounds.length ?? 0) > after || isOver(world, 'failback');
  await watchFor(world, 'the second request', isAsked, 20 * 3_600);
  await approveAgain(world, script);
}

/** A whole failback. */
export async function failbackByTwo(world: World, script: Script): Promise<void> {
  await askAndApprove(world, script);
  await approveTheMove(world, script);
  await ended(world, 'failback', 4);
}

/** Waits until home's database replicates from the writer again. Returns at once if there is no database. */
export async function following(world: World): Promise<void> {
  const { shop } = world.config.applications;
  if (shop?.database.kind === 'none') return;
  await watchFor(
    world,
    'home to follow',
    () => world.accounts.of(shop ?? {}).services.rds.lagOf_ms(HOME, 'shop-use1') !== undefined,
    12 * 3_600,
  );
}

const back = (name: string, says: string, people: Scenario['people'], which?: Scenario['which']): Scenario => ({
  ...(which === undefined ? {} : { which }),
  name,
  says,
  application: 'shop',
  kind: 'failback',
  disaster: (world) => world.lose(HOME),
  people,
});

const afterManagedFailover: Scenario = {
  ...back(
    'after-managed-failover',
    'home was lost and is back, its database follows again: the failback, nothing is lost',
    async (world, script) => {
      await promoted(world, script);
      await following(world);
      await failbackByTwo(world, script);
    },
  ),
  // The failback removes the rule that turned users away there, and makes home's cache take writes again.
  config: (config) => changeShop(withListener(config), (shop) => ({ ...shop, caches: CACHES })),
};

const stillResyncing = back(
  'still-resyncing',
  'home is back and copies: Muster waits until it is in step, asks once more, and moves',
  async (world, script) => {
    await promoted(world, script);
    await script.pause(120, 240);
    await failbackByTwo(world, script);
  },
);

const syncTakesNineHours = back(
  'sync-takes-nine-hours',
  'a large volume is copied for nine hours: Muster waits, and no person needs to be there',
  async (world, script) => {
    world.environment.fix('rds.resync', 9 * 3_600_000);
    await promoted(world, script);
    await script.pause(120, 240);
    await failbackByTwo(world, script);
  },
);

const homeUnreachable = back(
  'home-unreachable',
  'an engineer requests a failback while home is still lost: Muster refuses and starts nothing',
  async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await ended(world, 'promote', 2);
    await looksHome(world, script, refuses('home-unreachable'));
  },
);

/** Types the command, waits for this dialog, and closes it. */
async function looksHome(world: World, script: Script, dialog: (view: View) => boolean): Promise<void> {
  const ana = world.person(ANA);
  script.commandGiven();
  await ana.type('/dr failback shop');
  await ana.waitForModal(dialog, { timeout_s: 60 });
  await ana.dismiss();
}

const twoWriters = back(
  'two-writers',
  'the standby was detached by hand and home is back with its tasks: two writers, refused with what to do',
  async (world, script) => {
    await detachedByHand.people(world, script);
    await ended(world, 'promote', 2);
    await script.pause(1_800, 3_600);
    world.wake(HOME);
    // Its tasks are up before the reconciler has fenced them.
    await watchFor(world, 'home to take writes', () => world.services.rds.acceptsWrites(HOME, 'shop-use1'), 1_800);
    await looksHome(world, script, refuses('two-writers'));
    const isFenced = (): boolean => lastOf(world, 'promote')?.home.fence?.fence === 'fenced';
    await watchFor(world, 'home to be fenced', isFenced, 1_800);
    // Now a failback is possible: it deletes the diverged database first.
    await looksHome(world, script, hasField('region'));
  },
);

const homeLostAgainDuringSync = back(
  'home-lost-again-during-sync',
  'home is lost once more while it copies, and comes back: the same failback goes on',
  async (world, script) => {
    world.environment.fix('rds.resync', 3 * 3_600_000);
    await promoted(world, script);
    await script.pause(120, 240);
    await askAndApprove(world, script);
    await script.pause(1_800, 3_600);
    world.lose(HOME);
    await script.pause(1_800, 3_600);
    world.wake(HOME);
    await approveTheMove(world, script);
    await ended(world, 'failback', 4);
  },
);

const abortBeforeSwitchover = back(
  'abort-before-switchover',
  'the failback is aborted when home is ready: home is scaled in again, and a new failback goes on from there',
  async (world, script) => {
    await promoted(world, script);
    await following(world);
    await askAndApprove(world, script);
    const isReady = (): boolean => lastOf(world, 'failback')?.steps.get('scale-out')?.outcome !== undefined;
    await watchFor(world, 'home to be ready', isReady, 4 * 3_600);
    await world.person(BO).type('/dr abort shop');
    await ended(world, 'failback', 1);
    await script.pause(600, 900);
    await failbackByTwo(world, script);
  },
  'last',
);

/** Every function dies once, after its first change where it makes one: the answer is lost, the effect is not. */
const crashAtEveryStep = back(
  'crash-at-every-step',
  'the function of every step dies once, after its effect and before its answer: the failback ends well',
  async (world, script) => {
    await promoted(world, script);
    await following(world);
    const random = world.random.split('crash-at-every-step');
    for (const { id } of listVisibleSteps('failback')) {
      world.lambda.killNext(STANDBY, `muster-step-${id}`, { afterCalls: 1 + Math.floor(random.between(0, 14)) });
    }
    await failbackByTwo(world, script);
  },
);

const driftLeft = back(
  'drift-left',
  'home serves again, but its infrastructure code still says otherwise: the plan shows it, an engineer applies it, Retry passes',
  async (world, script) => {
    await promoted(world, script);
    await following(world);
    const { codebuild } = world.services;
    const change = '  ~ active_region = "us-west-2" -> "us-east-1"';
    codebuild.setCommands(HOME, 'shop-plan', () =>
      planWithChanges([change, 'Plan: 0 to add, 1 to change, 0 to destroy.']),
    );
    await askAndApprove(world, script);
    await approveTheMove(world, script);
    const isPaused = (): boolean =>
      lastOf(world, 'failback')?.steps.get('restore-infrastructure-code')?.status === 'paused';
    await watchFor(world, 'the plan with changes', isPaused, 4 * 3_600);
    // The patch is applied meanwhile.
    await script.pause(300, 600);
    codebuild.setCommands(HOME, 'shop-plan', planWithoutChanges);
    await retry(world.person(BO));
    await ended(world, 'failback', 1);
  },
);

export const moveBackInTheBake: Scenario = {
  name: 'move-back-in-the-bake',
  says: 'a planned promote is taken back within the bake: home still has its capacity and follows, so the way back is short',
  application: 'shop',
  kind: 'failback',
  people: async (world, script) => {
    await askForPromote(script, world.person(ANA), { reason: 'power maintenance in us-east-1' });
    await approve(script, world.person(BO));
    await ended(world, 'promote', 2);
    await script.pause(300, 600);
    // The button of the end message instead of the command.
    await world.person(ANA).click('modal:move-back');
    await askInDialog(script, world.person(ANA), HOME, { reason: 'the maintenance was called off' });
    await approve(script, world.person(BO));
    await approveTheMove(world, script);
    await ended(world, 'failback', 4);
  },
};

const moveBackFromErrors: Scenario = {
  name: 'move-back-from-errors',
  says: 'the standby answers 503 once the writer has moved: Muster asks after 2 minutes, and people press Move back',
  application: 'shop',
  kind: 'failback',
  people: async (world, script) => {
    await askForPromote(script, world.person(ANA), { reason: 'power maintenance in us-east-1' });
    await approve(script, world.person(BO));
    await watchFor(world, 'the point of no return', () => lastOf(world, 'promote')?.noReturn !== undefined);
    world.applications[0]?.fail(STANDBY, { status: 503 });
    await world.person(ANA).click('modal:move-back', { timeout_s: 900 });
    await askInDialog(script, world.person(ANA), HOME, { reason: 'the standby fails' });
    await approve(script, world.person(BO));
    await approveTheMove(world, script);
    await ended(world, 'failback', 4);
  },
};

const forcedPromoteInTheBake: Scenario = {
  name: 'forced-promote-in-the-bake',
  says: 'home is lost again minutes after the failback: the standby still has its capacity, and the bake ends',
  application: 'shop',
  which: 'last',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoted(world, script);
    await following(world);
    await failbackByTwo(world, script);
    await script.pause(300, 600);
    world.lose(HOME);
    await promoteByTwo(world, script, { reason: 'us-east-1 is lost again' });
  },
};

const roundTrip: Scenario = {
  name: 'round-trip',
  says: 'out by force, home by failback, out again on purpose: every row that survived the disaster is still there',
  application: 'shop',
  which: 'last',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoted(world, script);
    await following(world);
    await failbackByTwo(world, script);
    // Longer than the bake: the standby is scaled in meanwhile.
    await script.pause(2_400, 3_600);
    await askForPromote(script, world.person(ANA), { reason: 'power maintenance in us-east-1' });
    await approve(script, world.person(BO));
  },
};

export const WAY_HOME_SCENARIOS: readonly Scenario[] = [
  afterManagedFailover,
  stillResyncing,
  syncTakesNineHours,
  homeUnreachable,
  twoWriters,
  homeLostAgainDuringSync,
  abortBeforeSwitchover,
  crashAtEveryStep,
  driftLeft,
  moveBackInTheBake,
  moveBackFromErrors,
  forcedPromoteInTheBake,
  roundTrip,
];
