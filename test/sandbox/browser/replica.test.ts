import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { offeredScenarios } from '../../../sandbox/browser/briefings.ts';
import { disastersOf } from '../../../sandbox/browser/disasters.ts';
import { Play } from '../../../sandbox/browser/play.ts';
import { regionsHtml } from '../../../sandbox/browser/regions.ts';
import { REPLICA_WAYS_HOME } from '../../../sandbox/rehearsal/scenarios/replica.ts';
import type { VirtualClock } from '../../../simulator/clock.ts';

const example = await loadConfigOrExample();

test('in the page’s replica scenario, Muster may rebuild the standby after a failback', () => {
  const replica = offeredScenarios(example).find(({ name }) => name === 'replica');
  const { database } = replica?.config?.(example).applications['shop'] ?? {};
  expect(database).toMatchObject({ kind: 'rds-replica', replaceStandby: true });
});

test('without replaceStandby, a button replaces the stale standby after a replica’s failback', async () => {
  const scenario = REPLICA_WAYS_HOME.find(({ name }) => name === 'replica-comes-home');
  if (scenario === undefined) throw new Error('the scenario is missing');
  const play = await Play.open({ ...(await loadScenarioDeployment(example, scenario, 'direct')), scenario, seed: '1' });
  const { world } = play;
  const clock = world.clock as VirtualClock;
  const shop = play.application();
  const findButton = () => disastersOf(play, shop).find(({ id }) => id === 'replica');
  const runUntil = (until: () => boolean) => clock.run({ until, limit_ms: clock.now_ms() + 6 * 3_600_000 });
  const playOut = async (work: Promise<void> | void): Promise<void> => {
    let isOver = false;
    await Promise.all([Promise.resolve(work).finally(() => (isOver = true)), runUntil(() => isOver)]);
  };
  expect(findButton()).toBeUndefined();

  scenario.disaster?.(world);
  const ignore = (): undefined => undefined;
  const pause = (low_s: number): Promise<void> => clock.sleep(Math.min(low_s, 300) * 1000);
  await playOut(scenario.people(world, { pause, commandGiven: ignore, leave: ignore }));
  expect(findButton()?.label).toBe('Replace the stale database in us-west-2');

  await playOut(findButton()?.set(true));
  expect(findButton()).toBeUndefined();
  expect(regionsHtml(world, shop, undefined).text).toContain('creating ...');

  await runUntil(() => shop.services.rds.statusOf('us-west-2', 'shop-usw2') === 'available');
  expect(regionsHtml(world, shop, undefined).text).toMatch(/writer.*replica, [\w ]+ s behind/s);
});
