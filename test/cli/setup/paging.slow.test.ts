import { afterAll, beforeAll, expect, test } from 'vitest';
import { seedTopics } from '../../../sandbox/world/topics.ts';
import { openSetupWorld } from '../setup-world.ts';

const WAITING = 'minutes for the readiness checks';
let team: Awaited<ReturnType<typeof openSetupWorld>>;

beforeAll(async () => {
  team = await openSetupWorld((text) => text.replace(/^paging:\n(?: .*\n)+/m, ''));
});
afterAll(() => team.close());

test('setup --yes ends by saying that no one is paged, and checks again once someone has subscribed', async () => {
  const { services, config } = team.world;
  seedTopics(services, config, false);
  const first = await team.setup(['--yes']);
  expect(first.status).toBe(0);
  expect(first.said).toMatch(/READY, EXCEPT for .*not known to be ready/s);
  expect(first.said.split('\n').at(-1)).toMatch(/^No one is paged.*subscribe your pager to \S+:muster-pages/);

  seedTopics(services, config);
  const second = await team.setup(['--no-deploy']);
  expect(second).toMatchObject({ status: 0, said: expect.stringContaining(WAITING) });
  expect(second.said).not.toMatch(/no one is paged/i);
  expect((await team.setup(['--no-deploy'])).said).not.toContain(WAITING);
});
