import { afterEach, expect, test, vi } from 'vitest';
import { requireChannelAccess } from '../../../lambdas/slack/channel-access.ts';
import { requestedPromote } from '../../core/messages-world.ts';
import { NotifyWorld } from '../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

test.each([
  ['is archived', { isArchived: true }, {}, /unarchive it/],
  ['is without Muster', { members: ['U0ANA'] }, {}, /\/invite @Muster/],
  ['is read-only', { restriction: 'restricted_action_read_only_channel' as const }, {}, /posting permissions/],
  ['has no threads', { restriction: 'restricted_action_non_threadable_channel' as const }, {}, /threads/],
  ['is gone', { id: 'C0OTHER' }, {}, /C0DR|slack\.channel/],
  ['is well, and the token is dead', {}, { botToken: 'xoxb-another' }, /copy it again/],
])('the hourly check fails if the channel %s', async (_, change, spec, why) => {
  const world = new NotifyWorld(requestedPromote());
  await world.during(requireChannelAccess(world.slack, 'C0DR'));
  const { workspace } = world.simulated;
  const channels = workspace.spec.channels.map((one) => (one.id === 'C0DR' ? { ...one, ...change } : one));
  workspace.spec = { ...workspace.spec, ...spec, channels };
  await expect(world.during(requireChannelAccess(world.slack, 'C0DR'))).rejects.toThrow(why);
});

test('the channel access check does not fail when Slack is unresponsive', async () => {
  const world = new NotifyWorld(requestedPromote());
  world.simulated.faults.set('hang');
  await world.during(requireChannelAccess(world.slack, 'C0DR'));
});
