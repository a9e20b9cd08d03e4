import { expect, test } from 'vitest';
import { buttonIn } from '../../../simulator/slack/screen.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const BO = 'U0BO';
const CONFIG = buildShape(['aurora', 'ecs', 'record'], ['aurora', 'ecs', 'record']);

/** Returns the private messages that Bo gets within ten seconds of `act`. */
async function listAnswers({ world }: Story, act: () => Promise<unknown>): Promise<readonly string[]> {
  const listAll = () =>
    world.slack.workspace.messages.ever(CONFIG.slack.channel).filter(({ ephemeralFor }) => ephemeralFor === BO);
  const earlierCount = listAll().length;
  world.slack.workspace.views.clear(BO);
  await act();
  await world.clock.sleep(10_000);
  return listAll()
    .slice(earlierCount)
    .map(({ text }) => text);
}

function press({ world }: Story, button: string): Promise<unknown> {
  const targets = world.slack.workspace.visibleTo(BO).map((message) => buttonIn(message, message.blocks, button));
  const { blockId, element, surface } = targets.findLast(Boolean) ?? expect.unreachable(button);
  return world.client.act({ user: BO, blockId, element }, surface);
}

/** Types a command, and closes its dialog while that still loads. */
async function typeAndClose({ world }: Story, line: string): Promise<void> {
  const { views } = world.slack.workspace;
  const typed = world.client.command(BO, CONFIG.slack.channel, `/dr ${line}`);
  for (let poll = 0; poll < 600 && views.top(BO) === undefined; poll++) await world.clock.sleep(5);
  expect(views.top(BO)?.content['callback_id'], line).toBe('loading');
  views.clear(BO);
  await typed;
}

test('a dialog that is closed or replaced causes no message, but a refusal and a failure of Slack do', async () => {
  const broken = await tellStory(CONFIG, async (story) => {
    const { world } = story;
    for (const line of ['promote', 'promote help', 'promote shop', 'failback all'])
      expect(await listAnswers(story, () => typeAndClose(story, line)), line).toEqual([]);

    const operationCount = world.operationIds().length;
    expect(await listAnswers(story, () => typeAndClose(story, 'promote all'))).toEqual([]);
    expect(world.operationIds()).toHaveLength(operationCount);

    expect(await listAnswers(story, () => typeAndClose(story, 'failback shop'))).toEqual([
      expect.stringContaining('shop'),
    ]);

    await story.ask('promote shop');
    expect(await listAnswers(story, () => typeAndClose(story, 'promote shop'))).toEqual([]);
    for (const button of ['approve', 'modal:decline']) {
      const pressTwice = () =>
        Promise.all([press(story, button), world.clock.sleep(150).then(() => press(story, button))]);
      expect(await listAnswers(story, pressTwice), button).toEqual([]);
      expect(world.slack.workspace.views.top(BO)?.content['submit']).toBeDefined();

      for (const nth of [1, 2]) world.slack.faults.onCall('views.update', nth, '503');
      expect(await listAnswers(story, () => press(story, button))).toEqual([expect.stringContaining('not counted')]);
    }
  });
  expect(broken).toEqual([]);
});
