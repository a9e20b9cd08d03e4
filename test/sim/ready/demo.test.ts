import { expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../../cli/artifacts.ts';
import { Play } from '../../../sandbox/browser/play.ts';
import { ANA } from '../../../sandbox/rehearsal/actions.ts';
import type { VirtualClock } from '../../../simulator/clock.ts';

test('the first status in the browser demo says that shop is ready', async () => {
  const config = await loadConfigOrExample();
  const artifacts = await loadArtifacts(config, 'direct');
  const { world } = await Play.open({ config, artifacts, scenario: undefined, seed: '1' });
  const clock = world.clock as VirtualClock;
  const typed = world.person(ANA).type('/dr status');
  await clock.run({ until: () => false, limit_ms: clock.now_ms() + 30_000 });
  await typed;
  const first = world.slack.workspace.messages.ever(config.slack.channel).find(({ ephemeralFor }) => ephemeralFor);
  expect(first && world.person(ANA).read(first)).toContain('shop serves users from us-east-1: ready');
});
