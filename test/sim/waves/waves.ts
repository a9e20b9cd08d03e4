import type { Partners } from '../partners/partners.ts';
import { STANDBY } from '../partners/partners.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';

export const WAVE_BUTTON = 'Fail back wave 1 ...';

/** Builds the group `all`, whose only wave has all applications. */
export function buildWave(...applications: readonly (readonly ShapeWord[])[]) {
  const config = buildShape(...applications);
  return { config: { ...config, groups: { all: [Object.keys(config.applications)] } }, changes: {} };
}

export async function leaveHome(partners: Partners): Promise<void> {
  await partners.promoteAll();
  await partners.expectArrival(STANDBY);
  await partners.story.wait(0.3);
}

/** Presses a button in the open dialog or on the newest message, and returns the text of the dialog that follows. */
export async function press({ world }: Story, account: string, button: string): Promise<string> {
  const person = world.person(account);
  await person.click(button);
  await world.clock.sleep(20_000);
  const view = world.slack.workspace.views.top(account);
  return view === undefined ? '' : person.read(view);
}

/** Ana requests the first wave from the group's list. Returns the wave's id. */
export async function requestWave({ story }: Partners): Promise<string> {
  await story.look('failback all');
  await press(story, 'U0ANA', WAVE_BUTTON);
  await story.submit();
  await story.wait(0.2);
  return story.listOperations().at(-1)?.request.group?.id ?? '';
}

export const awaitMoveQuestion = (partners: Partners, ...names: readonly string[]): Promise<boolean> =>
  partners.waitUntil(() => names.every((name) => partners.getMove(name).rounds.length === 2));

/** Returns the messages that the channel has got since then, as they were first posted. */
export const listChannelPosts = ({ world }: Story, since_ms: number): readonly string[] =>
  world.slack.workspace.messages
    .ever(world.config.slack.channel)
    .filter(({ thread_ts, broadcast }) => thread_ts === undefined || broadcast)
    .flatMap((post) =>
      post.revisions
        .slice(0, 1)
        .flatMap((first) => (first.at_ms < since_ms ? [] : world.person('U0ANA').read({ ...post, ...first }))),
    )
    .filter((text) => !text.includes('only visible to you'));
