import { expect, test } from 'vitest';
import { checkGroupStopRole } from '../../../lambdas/groups/stop-role.ts';
import { WAVE_ID, WaveWorld } from '../wave-world.ts';

test.each([
  ['an approver', 'U0CHEN', undefined],
  ['the requester', 'U0ANA', undefined],
  ['another listed person', 'U0BO', 'not-an-approver'],
])('the dialog to stop a group checks the role of %s', async (_, account, code) => {
  const { context } = new WaveWorld().request();
  const people = Object.entries(context.config.people).map(([id, one]) => [id, { ...one, approver: id === 'chen' }]);
  const config = { ...context.config, people: Object.fromEntries(people) };
  expect((await checkGroupStopRole({ ...context, config }, WAVE_ID, account))?.code).toBe(code);
});
