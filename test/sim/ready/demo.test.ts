import { expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../../cli/artifacts.ts';
import { findLastReminderTime_ms, withQuietBlog, withShopTargets } from '../../../sandbox/browser/first-visit.ts';
import { Play } from '../../../sandbox/browser/play.ts';
import { ANA } from '../../../sandbox/rehearsal/actions.ts';
import type { VirtualClock } from '../../../simulator/clock.ts';

test('the browser demo begins with a drill reminder for shop, and its first status warns of nothing', async () => {
  const config = withShopTargets(withQuietBlog(await loadConfigOrExample()));
  const artifacts = await loadArtifacts(config, 'direct');
  const { world } = await Play.open({ config, artifacts, scenario: undefined, seed: '1' });
  const ana = world.person(ANA);
  const readChannel = () => world.slack.workspace.messages.ever(config.slack.channel).map((one) => ana.read(one));
  expect(readChannel()).toEqual([expect.stringMatching(/^(?!.*blog).*shop.*a drill is due.*Start drill/s)]);

  const clock = world.clock as VirtualClock;
  const typed = ana.type('/dr status');
  await clock.run({ until: () => false, limit_ms: clock.now_ms() + 30_000 });
  await typed;
  const status = readChannel().at(-1);
  expect(status).toMatch(/ready/);
  expect(status).not.toMatch(/not (known to be )?ready|attention|:warning:|:grey_question:/i);

  const typedShop = ana.type('/dr status shop');
  await clock.run({ until: () => false, limit_ms: clock.now_ms() + 30_000 });
  await typedShop;
  expect(readChannel().at(-1)).toMatch(/RTO of 15 min not proven: .* A live drill within the target would prove it/);
});

test('the reminder of the browser demo obeys the team’s quiet hours and the weekend', async () => {
  const config = await loadConfigOrExample();
  const drills = { ...config.drills, timeZone: 'UTC', quietHours: { from: '18:00', to: '09:00' } };
  const mondayNight_ms = Date.parse('2026-11-23T01:55:00Z');
  expect(findLastReminderTime_ms({ ...config, drills }, mondayNight_ms)).toBe(Date.parse('2026-11-20T17:55:00Z'));
});
