import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { Routing } from '../../../core/base/config/traffic.ts';
import { ANA, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { PIN_REMINDER_SCENARIO } from '../../infra/reminders-scenario.ts';
import { getShopScenario } from '../both-regions.ts';
import { playScenario } from '../runs.ts';

const example = await loadConfigOrExample();
const BOTH = [HOME, STANDBY];

const play = async (name: string, change = withBothRegions) =>
  (await playScenario(getShopScenario(example, name, change), '1')).result;

type Result = Awaited<ReturnType<typeof play>>;

const findWeb = ({ world }: Result, side: string) =>
  world.services.find(({ region, service }) => region === side && service === 'web');
const listMinimums = (result: Result) => BOTH.map((region) => findWeb(result, region)?.min);

test('taking the standby out of rotation scales up home before it changes the health check', async () => {
  const result = await play('standby-fails');
  expect(result).toMatchObject({
    outcome: 'succeeded',
    world: { writerRegion: HOME, userRegions: [HOME], pinned: true },
  });
  expect(result.alerts.join()).toContain(`/dr take-out shop ${STANDBY}`);
  expect(BOTH.map((region) => findWeb(result, region)?.running)).toEqual([6, 3]);
  const changes = result.calls
    .map(({ action }) => action)
    .filter((action) => /^(Update[SH]|Change|Failover|Switchover)/.test(action));
  expect([...new Set(changes)]).toEqual(['UpdateService', 'UpdateHealthCheck']);
});

test('a reminder suggests /dr put-back while the standby is out of rotation', async () => {
  const { world } = await playScenario(PIN_REMINDER_SCENARIO, '1');
  const reminder = world
    .person(ANA)
    .messages()
    .map((one) => JSON.stringify(one))
    .find((text) => text.includes('Pass to next'));
  expect(reminder).toContain(`${STANDBY} is OUT: \`/dr put-back shop\``);
});

test('the last serving region cannot be taken out of rotation', async () =>
  expect(await play('last-region')).toMatchObject({
    outcome: 'refused',
    world: { userRegions: [STANDBY], pinned: false },
  }));

test('after a put-back, both regions serve users and return to their idle minimum capacity', async () => {
  const result = await play('standby-recovers');
  expect(result).toMatchObject({ outcome: 'succeeded', world: { userRegions: BOTH, pinned: false } });
  expect(listMinimums(result)).toEqual([2, 2]);
});

test('a standby that still fails is not put back into rotation', async () =>
  expect(await play('standby-still-fails')).toMatchObject({
    outcome: 'aborted',
    world: { userRegions: [HOME], pinned: true },
  }));

test('/dr failback suggests /dr put-back if the standby is only out of rotation', async () =>
  expect(await play('standby-is-out')).toMatchObject({
    outcome: 'refused',
    refusal: expect.stringContaining('/dr put-back shop'),
  }));

test('a promote of an active-active application scales the standby for both regions’ load', async () => {
  const result = await play('both-home-fails');
  expect(result).toMatchObject({ outcome: 'succeeded', world: { writerRegion: STANDBY, userRegions: [STANDBY] } });
  expect(findWeb(result, STANDBY)?.running).toBe(20);
});

test('after a promote, /dr put-back runs a failback that restores both regions', async () => {
  const result = await play('both-way-back');
  expect(result).toMatchObject({
    kind: 'failback',
    outcome: 'succeeded',
    world: { writerRegion: HOME, userRegions: BOTH },
  });
  expect(result.records.after).toEqual(result.records.before);
  expect(listMinimums(result)).toEqual([2, 2]);
});

test.each<[Routing, Partial<ApplicationConfig>]>([
  ['weighted', { services: [], database: { kind: 'none' }, data: [{ kind: 'dynamodb-table', name: 'carts' }] }],
  ['geolocation', {}],
])('a put-back returns users to both regions with %s records', async (routing, keys) => {
  const change = (config: Config): Config =>
    withBothRegions(
      changeShop(config, (shop) => ({ ...shop, ...keys, traffic: { ...recordTraffic(shop.traffic), routing } })),
    );
  expect(await play('standby-recovers', change)).toMatchObject({
    kind: 'put-back',
    outcome: 'succeeded',
    world: { userRegions: BOTH },
  });
});

test.each([
  ['take-out shop', withBothRegions, `${STANDBY}.*${HOME}`],
  ['take-out shop eu-west-1', withBothRegions, `does not run in.*${STANDBY}.*${HOME}`],
  ['put-back shop', withBothRegions, 'nothing to put back'],
  [`take-out shop ${STANDBY}`, (config: Config) => config, '/dr promote shop'],
])('/dr %s is refused with an explanation if it is incomplete or does not apply', async (typed, config, refusal) => {
  const asked = { command: 'take-out', typed, application: 'shop', region: HOME, reason: 'a test' } as const;
  const people: Scenario['people'] = async (world, script) => void (await teamOf(example).move(world, script, asked));
  const { result } = await playScenario(
    { ...getShopScenario(example, 'last-region'), config, disaster: () => undefined, people },
    '1',
  );
  expect(result.refusal).toMatch(new RegExp(refusal, 's'));
});
