import { beforeEach, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { hasField, offers } from '../../../sandbox/rehearsal/seen.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { Message } from '../../../simulator/slack/model.ts';
import { type Stage, setStage } from '../world.ts';

/** The function of the reminders as built, and the buttons of what it sends, on a Friday at noon in Berlin. */
const AT = { start_ms: Date.parse('2026-12-18T11:00:00Z'), isStill: true };

const SNOOZE = 'modal:reminder-snooze';

let config: Config;
let world: World;
let play: Stage['play'];

beforeEach(async () => {
  ({ config, world, play } = await setStage('reminders', undefined, [], AT));
});

/** Undefined: it ended well. */
const run = () => play(async () => (await world.lambda.invoke(STANDBY, 'muster-reminders', {})).functionError);
const sent = (): readonly Message[] => world.slack.workspace.messages.in(config.slack.channel).filter(offers(SNOOZE));
const about = (name: string): number =>
  sent().filter(({ blocks }) => JSON.stringify(blocks).includes(`*${name}*`)).length;

test('two concurrent runs of the reminder function send each reminder once', { tags: 'core' }, async () => {
  await play(() => Promise.all([1, 2].map(() => world.lambda.invoke(STANDBY, 'muster-reminders', {}))));
  expect([about('shop'), about('blog')]).toEqual([1, 1]);
  expect(await run()).toBeUndefined();
  expect([about('shop'), about('blog')]).toEqual([1, 1]);
});

test('a read failure for one application does not delay the reminders of others', async () => {
  world.rules.push((at) =>
    JSON.stringify(at.input).includes('drill#us-west-2#blog')
      ? { kind: 'error', code: 'ValidationException', message: 'no', status: 400, latency_ms: 5 }
      : undefined,
  );
  expect(await run()).toBeDefined();
  expect([about('shop'), about('blog')]).toEqual([1, 0]);
  world.rules.pop();
  expect(await run()).toBeUndefined();
  expect([about('shop'), about('blog')]).toEqual([1, 1]);
});

test('a reminder is resent only if Slack definitely rejected it', async () => {
  world.slack.faults.set('503');
  expect(await run()).toBeDefined();
  world.slack.faults.set(undefined);
  world.slack.faults.onCall('chat.postMessage', 1, 'effect-then-hang');
  expect(sent()).toEqual([]);
  expect(await run()).toBeDefined();
  expect(await run()).toBeUndefined();
  expect([about('shop'), about('blog')]).toEqual([1, 1]);
});

test('snoozing a reminder is recorded once although Slack repeats the submission', async () => {
  await run();
  const ana = world.person('U0ANA');
  const press = (label: string) => play(() => ana.click(label, { in: offers(SNOOZE) }));
  await press(SNOOZE);
  await play(() => ana.waitForModal(hasField('days')));
  await play(() => ana.fill('reason', 'on holiday'));
  expect((await play(() => ana.submit())).kind).toBe('closed');
  const thread = world.slack.workspace.messages.in(config.slack.channel).filter((one) => one.thread_ts !== undefined);
  expect(thread.map(({ text }) => text)).toEqual([expect.stringMatching(/^Ana Souza.*19 December: on holiday$/)]);
  // Slack, or a person who recorded it, sends the same submission again.
  const { lastRequest } = world.client;
  if (lastRequest === undefined) throw new Error('nothing was submitted');
  await play(() => world.network.send(lastRequest, { name: 'slack', region: undefined }));
  const snoozes = [...world.ledger().values()].flat().filter(({ event }) => event.type === 'reminder-snoozed');
  expect(snoozes).toHaveLength(1);
  await press(SNOOZE);
  const again = await play(() => ana.waitForModal(hasField('days')));
  expect(JSON.stringify(again.content)).toContain('19 December (on holiday)');
});

test('no reminder is sent during the quiet hours of muster.yaml', async () => {
  const quiet = await setStage('reminders-quiet-hours', undefined, [], {
    ...AT,
    start_ms: Date.parse('2026-12-18T02:00:00Z'),
  });
  await quiet.play(() => quiet.world.lambda.invoke(STANDBY, 'muster-reminders', {}));
  expect(quiet.world.slack.workspace.messages.in(config.slack.channel)).toEqual([]);
});

test('a reminder’s button opens no dialog for an unlisted user', async () => {
  await run();
  const stranger = world.person('U0BEN');
  await play(() => stranger.click('modal:reminder-pass', { in: offers(SNOOZE) }));
  expect(world.slack.workspace.views.top('U0BEN')).toBeUndefined();
});
