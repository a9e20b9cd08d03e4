import { expect, test } from 'vitest';
import { playListedScenario } from '../runs.ts';

test.each([
  ['standby-without-waf', 'has no web ACL'],
  ['waf-rule-only-counts', '(Count, at home Block)'],
  ['standby-database-open', 'from everyone'],
  ['standby-port-closed', 'lacks inbound tcp 8443'],
  ['trail-only-at-home', 'lacks a trail that logs'],
])('a security difference in the standby causes a warning without blocking the promote: %s', async (name, text) => {
  const { world, result } = await playListedScenario(name);
  expect(JSON.stringify(result.channel[0])).toContain(text);
  const operation = world.operation(result.operation ?? '');
  expect(operation?.request.readiness).toMatchObject({
    fails: [],
    protection: [{ what: expect.stringContaining(text) }],
  });
  expect(operation?.ended?.outcome).toBe('succeeded');
});
