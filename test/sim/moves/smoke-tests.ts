import { expect } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { PageFault } from '../../../sandbox/application/tested-paths.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { approveEach } from '../exits/steps.ts';
import { type Story, tellStory } from '../stories/story.ts';

/** Plays a story, and expects that it breaks none of the explorer's rules. */
export async function play(...story: Parameters<typeof tellStory>): Promise<void> {
  const failures = await tellStory(...story);
  expect(failures, failures[0]?.detail).toEqual([]);
}

/** Gives the shop a smoke test for each path, named after it. */
export const withPages = (config: Config, ...names: readonly string[]): Config =>
  changeShop(config, (shop) => {
    const test = { kind: 'http', status: 200, within_ms: 5_000 } as const;
    const smokeTests = names.map((name) => ({ ...test, name, url: `https://shop.example.com/${name}` }));
    return { ...shop, drill: { tables: [], buckets: [], ...shop.drill, smokeTests } };
  });

/** Breaks the pages in one region, as a fault that the explorer's rules know of. Returns what repairs them. */
export const breakPages = (story: Story, side: Side, fault: PageFault = () => 500, app = story.app) =>
  story.begin(`${side}-page-500`, {
    begin: () => {
      app.application.pageFaults.set(app.config[side], fault);
      return () => app.application.pageFaults.set(app.config[side], undefined);
    },
  });

/** Requests a move, which people approve until it ends or pauses. They answer no pause. */
export async function move(story: Story, line: string): Promise<Operation> {
  await story.ask(line);
  await approveEach(story, 0, 40);
  await story.wait(0.3);
  return story.listOperations().at(-1) ?? expect.unreachable();
}

export const findPauseReason = ({ steps }: Operation): string | undefined =>
  [...steps.values()].find(({ status }) => status === 'paused')?.pause?.why;

/** Returns the present text of the channel's newest message that matches. */
export function readMessage({ world }: Story, pattern: RegExp): string {
  const messages = world.slack.workspace.messages.in(world.config.slack.channel);
  const texts = messages.map((message) => world.person('U0ANA').read(message));
  return texts.findLast((text) => pattern.test(text)) ?? expect.unreachable(`no message matches ${pattern}`);
}
