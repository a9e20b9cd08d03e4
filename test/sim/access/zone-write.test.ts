import { expect, test } from 'vitest';
import { buildZoneTemplate } from '../../../cli/zone-role-template.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { toWriteRole } from '../../../core/base/config/zone-roles.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../../infra/deployment-target.ts';
import { ARN_STAND_INS } from '../../../infra/grants/muster-resources.ts';
import { getFunctionGrants } from '../../../infra/grants.ts';
import { failRds } from '../../../sandbox/explorer/faults/faults.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { type ApiFault, failCalls } from '../../../sandbox/world/api-faults.ts';
import { withZoneRole, ZONE_ROLE, ZONE_ROLE_FAULTS } from '../../../sandbox/world/zone-role.ts';
import { evaluate, type Statement } from '../../../simulator/aws/policy-evaluator.ts';
import { listNeeds } from '../../infra/recorded-calls.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { listStreamEvents } from '../world.ts';

const WRITE_ROLE = toWriteRole(ZONE_ROLE);
const SHOP = withZoneRole(buildShape(['aurora-cluster', 'ecs', 'record']));

async function listFindings({ world }: Story): Promise<readonly string[]> {
  await world.lambda.invoke('us-west-2', 'muster-readiness', {});
  const newest = listStreamEvents(world, world.streams.ready('shop')).findLast(
    ({ type }) => type === 'readiness-changed',
  );
  const findings = newest?.type === 'readiness-changed' ? newest.data.state.findings : [];
  return findings.filter(({ verdict }) => verdict !== 'warn').map(({ verdict, what }) => `${verdict}: ${what}`);
}

function readStatements(config: Config, id: 'Read' | 'Write'): readonly Statement[] {
  const { Resources } = JSON.parse(JSON.stringify(buildZoneTemplate(config)));
  return Resources[id].Properties.Policies[0].PolicyDocument.Statement;
}

const listWriters = (config: Config): readonly string[] =>
  MAIN_FUNCTIONS.filter((spec) =>
    getFunctionGrants(spec, createDeploymentTarget(config), ARN_STAND_INS).some(({ resources }) =>
      resources.includes(WRITE_ROLE),
    ),
  ).map(({ name }) => name);

test('records in another account drill, move and return, with only the rights of the printed template', async () => {
  const config = withZoneRole(withEntrances(2)(buildShape(['aurora', 'ecs', 'record'])));
  const brokenRules = await tellStory(config, async (story) => {
    expect(await listFindings(story)).toEqual([]);
    expect((await story.run('drill shop'))?.ended?.why).toMatch(/PASSED/);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    await story.wait(12);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);

    const needs = listNeeds(story.world.calls);
    const abroad = needs.filter(({ role }) => role !== undefined);
    const toId = (name = '') => (name.endsWith('-write') ? 'Write' : 'Read');
    expect(abroad.filter((one) => !evaluate(readStatements(config, toId(one.role?.name)), one).allowed)).toEqual([]);
    const assumers = needs.filter(({ resource }) => resource === WRITE_ROLE).map(({ by }) => by);
    expect(listWriters(config)).toEqual(expect.arrayContaining(assumers));

    const change = abroad.find(({ action }) => action.endsWith('ChangeResourceRecordSets')) ?? expect.unreachable();
    const context = {
      ...change.context,
      'route53:ChangeResourceRecordSetsNormalizedRecordNames': ['mail.example.com'],
    };
    expect(evaluate(readStatements(config, 'Write'), { ...change, context }).allowed).toBe(false);
    expect(evaluate(readStatements(config, 'Read'), change).allowed).toBe(false);
  });
  expect(brokenRules).toEqual([]);
});

test('only functions that move users may assume the role that writes, and only in the mode move', () => {
  expect(listWriters(withZoneRole(buildShape(['aurora', 'ecs', 'record'])))).toMatchInlineSnapshot(`
    [
      "reconciler",
      "released",
      "step-early-traffic",
      "step-switch-traffic",
      "step-close",
    ]
  `);
  expect(listWriters(withZoneRole(buildShape(['aurora', 'ecs', 'record', 'drill'])))).toEqual([]);
  expect(listWriters(withZoneRole(buildShape(['aurora', 'ecs', 'stop'])))).toEqual([]);
});

test.each([
  ['write', WRITE_ROLE, 'change of an A record'],
  ['read', ZONE_ROLE, 'read of the zone'],
])('a revoked role to %s is NOT READY, fails a drill, and a plan objects', async (_, role, trial) => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    const restore = ZONE_ROLE_FAULTS.refused(story.world, role);
    expect(await listFindings(story)).toContainEqual(
      expect.stringContaining(`fail: Muster could not move shop.example.com, because its test ${trial} was denied`),
    );
    expect(await story.look('status shop')).toContain('shop is NOT ready to promote');
    expect(await story.look('promote shop')).toMatch(/Users (may|could) not follow the move/);
    expect((await story.run('drill shop'))?.ended?.why).toMatch(/FAILED/);

    restore();
    expect(await listFindings(story)).toEqual([]);
    expect(await story.look('promote shop')).not.toContain('not follow the move');
  });
  expect(brokenRules).toEqual([]);
});

test('a revoked role of a further entrance is NOT READY, but no reason against a move', async () => {
  const entrances = withEntrances(1)(buildShape(['aurora', 'ecs', 'record']));
  const config = changeShop(entrances, (shop) => {
    const traffic = requireZone(shop.traffic);
    return {
      ...shop,
      traffic: { ...traffic, entrances: traffic.entrances?.map((one) => ({ ...one, zoneRole: ZONE_ROLE })) },
    };
  });
  const brokenRules = await tellStory(config, async (story) => {
    ZONE_ROLE_FAULTS.refused(story.world, WRITE_ROLE);
    expect(await listFindings(story)).toEqual([expect.stringContaining('fail: Muster could not move api.example.org')]);
    expect(await story.look('promote shop')).not.toContain('not follow the move');
  });
  expect(brokenRules).toEqual([]);
});

test('a trial without an answer keeps the last result, and does not fail the function', async () => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    const hangChanges = () => failCalls(story.world, { action: 'ChangeResourceRecordSets', how: 'hang' });
    const endHang = hangChanges();
    expect(await listFindings(story)).toEqual([]);
    const trial = { step: 'switch-traffic', trial: { zone: { application: 'shop', record: 'shop.example.com' } } };
    expect(JSON.stringify(await story.world.lambda.invoke('us-west-2', 'muster-step-switch-traffic', trial))).toContain(
      'noResult',
    );
    endHang();

    const restore = ZONE_ROLE_FAULTS.refused(story.world, WRITE_ROLE);
    const findings = await listFindings(story);
    restore();
    hangChanges();
    expect([findings.length, await listFindings(story)]).toEqual([1, findings]);
  });
  expect(brokenRules).toEqual([]);
});

test('users leave a lost home', async () => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    story.setHomeServes(false);
    await story.wait(3);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  });
  expect(brokenRules).toEqual([]);
});

test('a rescue keeps the writer at home while the role is known to be revoked', async () => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    await story.begin('zone-role:write-refused');
    await listFindings(story);
    story.setHomeServes(false);
    await story.wait(3);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.get('preflight')?.status === 'paused');
    expect(story.findOpenOperation()?.steps.get('preflight')?.pause?.why).toContain('could not move shop.example.com');
    expect(story.world.calls.filter(({ action }) => action === 'FailoverGlobalCluster')).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

test('a rescue keeps the writer at home while STS is silent, and goes on when it answers', async () => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    const heal = await story.begin('STS is silent', {
      hinders: ['routing'],
      begin: ({ world }) => failCalls(world, { service: 'sts', how: 'hang' }),
    });
    story.setHomeServes(false);
    await story.wait(3);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('preflight'));
    await story.wait(3);
    expect(story.world.calls.filter(({ action }) => action === 'FailoverGlobalCluster')).toEqual([]);

    heal();
    await story.people.attend('approve', 15);
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  });
  expect(brokenRules).toEqual([]);
});

test.each<[string, string, Omit<ApiFault, 'how'>]>([
  ['STS', 'planned move', { service: 'sts' }],
  ['STS for the role that writes', 'rescue', { service: 'sts', isHit: ({ input }) => input['RoleArn'] === WRITE_ROLE }],
  ['Route 53', 'rescue', { service: 'route-53' }],
])('%s is silent for five minutes in the middle of a %s, which then ends without people', async (api, move, calls) => {
  const config = changeShop(SHOP, (shop) => ({ ...shop, traffic: { ...shop.traffic, early: false } }));
  const brokenRules = await tellStory(config, async (story) => {
    if (move === 'rescue') {
      story.setHomeServes(false);
      await story.wait(3);
    }
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => Boolean(steps.get('promote-database')?.acts.length));
    // A warm function still has the sessions of readiness's trial.
    story.world.lambda.find('us-west-2', 'muster-step-switch-traffic')?.coolDown();
    const heal = await story.begin(`${api} is silent`, {
      hinders: ['routing'],
      begin: ({ world }) => failCalls(world, { ...calls, how: 'hang' }),
    });
    await story.wait(5);
    expect(story.readUsers()).toEqual([expect.stringMatching(/^us-east-2/)]);
    heal();
    await story.wait(5);
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  });
  expect(brokenRules).toEqual([]);
});

test('users that moved early return when Aurora gives up', async () => {
  const brokenRules = await tellStory(SHOP, async (story) => {
    await story.begin('Aurora gives up', failRds('failover-cancelled', { kinds: ['switchover'], after_ms: 40_000 }));
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => Boolean(steps.get('early-traffic')?.acts.length));
    await story.wait(4);
    const changes = story.world.calls.filter(
      ({ action, outcome }) => action === 'ChangeResourceRecordSets' && outcome === 'ok',
    );
    expect(changes.map(({ caller }) => caller.role?.name)).toEqual(['read-zone-write', 'read-zone-write']);
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
  });
  expect(brokenRules).toEqual([]);
});
