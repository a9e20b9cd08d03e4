import { expect, test } from 'vitest';
import { followReadme, GOAL, SHOP, switchOffWithoutSlack } from './first-hour.ts';

// Each account has a file, and so a process, of its own: clients keep the address that process.env first gave them.
test('the README leads ECS with Aurora to a passed drill, to "ready", through an upgrade, and off while Slack is down', {
  timeout: 1_200_000,
}, async () => {
  const { ana, effort, written } = await followReadme('shop', SHOP);
  expect(effort).toEqual(GOAL);
  expect(written.database).toMatchObject({ globalCluster: 'prod', writesThrough: 'cluster' });
  await switchOffWithoutSlack(ana);
});
