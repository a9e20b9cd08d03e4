import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { AS_CONFIGURED } from '../../../sandbox/world/seed.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { createBareWorld } from './bare-world.ts';

const withoutTargetGroups = (app: ApplicationConfig): ApplicationConfig =>
  JSON.parse(JSON.stringify(app, (key, value) => (key === 'targetGroupArn' ? undefined : value)));

test.each([
  ['ecs', 'with', 6],
  ['ecs', 'without', 6],
  ['asg', 'with', 6],
  ['asg', 'without', 6],
  ['eks', 'with', 0],
] as const)('in a team’s rehearsal, %s %s targetGroupArn drains %i targets for 300 s', async (kind, naming, count) => {
  const config = buildShape(['no-db', kind, 'record'], ['no-db', 'no-compute', 'record']);
  const { world, shop, pass } = createBareWorld(AS_CONFIGURED, () =>
    naming === 'with' ? config : changeShop(config, withoutTargetGroups),
  );
  const web = shop.config.services[0] ?? expect.unreachable();
  const { setCountByHand, countExecuting, listTargets } = getComputeKind(web);
  const { clock, random } = world;
  await setCountByHand(shop, web, 'home', 0, async (region, { operations }, action, input) =>
    operations[action]?.(input, { clock, random, accountId: '111122223333', region, caller: { name: 'test', region } }),
  );
  await pass(299);
  expect([countExecuting(shop, web, 'home'), listTargets(shop, web, 'home')]).toEqual([count, []]);
  await pass(35);
  expect(countExecuting(shop, web, 'home')).toBe(0);
});
