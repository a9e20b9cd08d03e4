import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { listGroupMembers } from '../../../core/config/groups.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { AS_CONFIGURED } from '../../world/seed.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, askForPromote, BO, CHEN, confirmApproval, HOME, STANDBY, watchFor } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { hasField, offers } from '../seen.ts';
import { stuckIn } from '../stuck.ts';
import { CACHES, changeShop } from './aws.ts';
import { withListener } from './fence.ts';
import { neighbourOf } from './neighbours.ts';
import { type Member, membersOf } from './own-people.ts';
import { rolesOf } from './own-team.ts';

export const GROUP = 'all';
const ASKED = { application: GROUP, reason: `${HOME} does not answer` };

/** Returns an application like `shop` with resources of its own. `nth` tells its health check from the others. */
function copyShop(shop: ApplicationConfig, name: string, nth: number): ApplicationConfig {
  const text = JSON.stringify(shop).replaceAll('shop', name).replace('standby-test.', `standby-${name}.`);
  return JSON.parse(text.replace(/(?<="healthCheckId":")[0-9a-f]{8}/, String(nth).padStart(8, '0')));
}

/** Replaces the example's applications with copies of `shop` that have these names and form one group. */
export const withGroup =
  (waves: readonly (readonly string[])[]) =>
  (config: Config): Config => {
    const { shop } = config.applications;
    if (shop === undefined) throw new Error('there is no application shop');
    const copies = waves.flat().map((name, nth) => [name, copyShop(shop, name, nth)]);
    const groups = { [GROUP]: waves.map((wave) => [...wave]) };
    return {
      ...config,
      applications: { shop, ...Object.fromEntries(copies.filter(([name]) => name !== 'shop')) },
      groups,
    };
  };

/** The groups of three that the explorer draws. */
export const GROUP_WAVES = {
  'one-wave': [['shop', 'blog', 'wiki']],
  'shop-first': [['shop'], ['blog', 'wiki']],
  'shop-last': [['blog', 'wiki'], ['shop']],
} as const;

export const listRequested = (world: World): readonly Operation[] =>
  world.operationIds().flatMap((id) => (world.operation(id)?.request.requestedAt && world.operation(id)) || []);

export const findOperation = (world: World, name: string): Operation | undefined =>
  listRequested(world).findLast(({ application }) => application === name);

const isAsked = ({ rounds, ended, abort }: Operation): boolean =>
  rounds.length > 1 && rounds.at(-1)?.decision === undefined && ended === undefined && abort === undefined;

/** Returns the people whose approvals complete the request for every application, each of whom is needed. */
function chooseApprovers(world: World, requester: Member): readonly Member[] {
  const { people, requesterCounts } = world.config.approvals.promote;
  const chosen: Member[] = [];
  for (const { application } of listRequested(world)) {
    const approvers = membersOf(world.config, application).filter(({ isApprover }) => isApprover);
    const hasVoted = ({ id }: Member): boolean =>
      id === requester.id ? requesterCounts : chosen.some((one) => one.id === id);
    const missingCount = Math.max(0, people - approvers.filter(hasVoted).length);
    chosen.push(...approvers.filter((one) => one.id !== requester.id && !hasVoted(one)).slice(0, missingCount));
  }
  return chosen;
}

/** The people of `muster.yaml` ask for the group, and approve what they are asked. They leave if it is stuck. */
async function moveGroup(world: World, script: Script, group: string): Promise<void> {
  const { config } = world;
  const { requester } = rolesOf(config, listGroupMembers(config, group)[0]?.application ?? '');
  const asked = {
    command: 'promote',
    application: group,
    region: world.deployment.region,
    reason: 'home is lost',
  } as const;
  await script.pause(60, 150);
  if (!(await requester.request(world, script, asked))) return;
  for (const person of chooseApprovers(world, requester)) await person.approve(world, script, asked, true);
  const stuck = world.applications.map((running) => stuckIn(world, running));
  for (let polls = 0; listRequested(world).some(({ ended }) => ended === undefined); polls += 1) {
    await world.clock.sleep(10_000);
    if (polls % 6 === 5 && stuck.some((isStuck) => isStuck())) return script.leave();
    const { application = '' } = listRequested(world).find(isAsked) ?? {};
    const approvers = membersOf(config, application).filter(
      ({ id, isApprover }) => isApprover && (config.approvals.promote.requesterCounts || id !== requester.id),
    );
    for (const person of approvers) {
      const open = listRequested(world).find(isAsked);
      if (open === undefined) break;
      await script.pause(30, 60);
      await person.approve(
        world,
        script,
        open.rounds.at(-1)?.isRenewal ? asked : { ...asked, application: open.application },
        false,
      );
    }
  }
}

/** Returns the scenario for a group of any `muster.yaml`: the home of its first application is lost. */
export function createGroupScenario(config: Config, group: string): Scenario {
  const application = listGroupMembers(config, group)[0]?.application ?? '';
  const home = config.applications[application]?.home ?? '';
  return {
    name: 'group',
    says: `all of ${home} stops answering, and the group ${group} moves by one request and one approval`,
    application,
    group,
    changes: AS_CONFIGURED,
    disaster: (world) => world.lose(home),
    people: (world, script) => moveGroup(world, script, group),
  };
}

async function askAndApprove(world: World, script: Script): Promise<void> {
  await script.pause(60, 150);
  await askForPromote(script, world.person(ANA), ASKED);
  await approve(script, world.person(BO));
}

export const IN_WAVES = {
  application: 'shop',
  group: GROUP,
  config: withGroup([['identity'], ['shop', 'blog']]),
  disaster: (world: World) => world.lose(HOME),
  people: (world: World, script: Script) => moveGroup(world, script, GROUP),
};

function setStartFailure({ services }: World, reason: string | undefined): void {
  services.ecs.setStartFailure(STANDBY, 'identity', 'web', reason);
}

export const GROUP_SCENARIOS: readonly Scenario[] = [
  {
    ...IN_WAVES,
    name: 'group',
    says: 'home is lost with three applications: one request and one approval move them all',
    config: withGroup([['shop', 'identity', 'blog']]),
  },
  { ...IN_WAVES, name: 'group-in-waves', says: 'identity moves first, and shop and blog when it serves users' },
  {
    ...IN_WAVES,
    name: 'group-one-fails',
    says: 'no task of identity starts: the next wave pauses with one question, and people move it without identity',
    disaster: (world) => {
      world.lose(HOME);
      setStartFailure(world, 'Capacity is unavailable at this time.');
    },
    people: async (world, script) => {
      await askAndApprove(world, script);
      const bo = world.person(BO);
      const isOfGroup = (message: Parameters<ReturnType<typeof offers>>[0]): boolean =>
        JSON.stringify(message.blocks).includes(`promote-${GROUP}-`);
      await bo.waitForMessage((message) => offers('skip')(message) && isOfGroup(message), { timeout_s: 3_600 });
      await script.pause(30, 90);
      await bo.click('skip', { in: isOfGroup });
      await bo.waitForModal(hasField('reason'), { timeout_s: 60 });
      await bo.fill('reason', 'users who are signed in can buy without identity');
      await bo.submit();
      await watchFor(world, 'shop has moved', () => findOperation(world, 'shop')?.ended !== undefined);
      setStartFailure(world, undefined);
      await script.pause(120, 180);
      if (findOperation(world, 'identity')?.steps.get('scale-out')?.status !== 'paused') return;
      await rolesOf(world.config, 'identity').others[0]?.decide(
        world,
        { application: 'identity', region: STANDBY },
        'retry',
      );
    },
  },
  {
    ...IN_WAVES,
    name: 'group-aborted',
    says: 'the group is aborted while the database of identity moves: identity goes on, and the next wave stays',
    people: async (world, script) => {
      await askAndApprove(world, script);
      await watchFor(world, 'the point of no return', () => findOperation(world, 'identity')?.noReturn !== undefined);
      await script.pause(5, 20);
      await world.person(CHEN).type(`/dr abort ${GROUP} the provider expects it back soon`);
    },
  },
  {
    ...IN_WAVES,
    name: 'group-approval-aged',
    says: 'the first wave takes longer than an approval is valid: people are asked once more, for all that wait',
    config: (config) => {
      const { approvals } = config;
      const promote = { ...approvals.promote, valid_minutes: 5 };
      return IN_WAVES.config({ ...config, approvals: { ...approvals, promote } });
    },
    disaster: (world) => {
      world.lose(HOME);
      world.environment.fix('rds.failover', 6 * 60_000);
    },
    people: async (world, script) => {
      await askAndApprove(world, script);
      await watchFor(world, 'the second question', () => listRequested(world).some(isAsked));
      world.environment.unfix('rds.failover');
      for (const user of [ANA, BO]) {
        await script.pause(20, 40);
        await confirmApproval(script, world.person(user));
      }
    },
  },
  {
    name: 'group-shared-listener',
    says: 'two applications share a listener and a cache, and leave a failing home together: both are fenced, and the cache moves',
    application: 'shop',
    group: GROUP,
    config: (config) => {
      const changed = withListener(
        changeShop(config, (shop) => ({ ...shop, database: { kind: 'none' }, caches: CACHES })),
      );
      const { shop } = changed.applications;
      if (shop === undefined) throw new Error('there is no application shop');
      return { ...changed, applications: { shop, blog: neighbourOf(shop) }, groups: { [GROUP]: [['shop', 'blog']] } };
    },
    disaster: (world) => {
      for (const running of world.applications) running.fail(HOME, { status: 503 });
    },
    people: askAndApprove,
  },
];
