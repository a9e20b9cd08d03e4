import { expect, test } from 'vitest';
import { offers, shownBy } from '../../../sandbox/rehearsal/seen.ts';
import { checkReadinessSoon } from '../../../sandbox/world/capacity.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { buildShape, formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const PLAIN: readonly ShapeWord[] = ['aurora', 'ecs', 'record'];

const listRoots = ({ world }: Story) =>
  world.slack.workspace.messages.ever(world.config.slack.channel).filter(({ thread_ts }) => thread_ts === undefined);

test('with 12 armed applications and a lost home, each Decline button is there for 40 s of the veto window', async () => {
  const file = JSON.parse(formatShape(...Array.from({ length: 12 }, () => [...PLAIN, 'armed'] as const)));
  const config = parseConfigOrThrow(JSON.stringify({ ...file, groups: undefined }));

  const tell = async (story: Story): Promise<void> => {
    const listMoves = () => story.world.applications.flatMap((app) => story.listOperations(app));
    await story.wait(2);
    story.world.lose('us-east-2');
    for (let poll = 0; poll < 40 && listMoves().filter(({ rounds }) => rounds[0]?.decision).length < 12; poll++)
      await story.wait(0.2);

    const shown_s = listMoves().map(({ id, rounds: [round] }) => {
      const root = listRoots(story).find((message) => shownBy(message)?.operation === id) ?? expect.unreachable(id);
      const button = root.revisions.find((revision) => offers('modal:decline')({ ...root, ...revision }));
      const windowEnd_ms = Date.parse(round?.announcedAt ?? '') + 60_000;
      expect(Date.parse(round?.decision?.at ?? '')).toBeGreaterThanOrEqual(windowEnd_ms);
      return (windowEnd_ms - (button?.at_ms ?? windowEnd_ms)) / 1000;
    });
    expect(shown_s).toHaveLength(12);
    expect(Math.min(...shown_s)).toBeGreaterThanOrEqual(40);
  };
  expect(await tellStory(config, tell, { prepare: checkReadinessSoon })).toEqual([]);
});

test.each([
  ['before the group is planned', true],
  ['while the group’s dialog is open', false],
])('a group counts a member that is requested by itself %s, and ends later', async (_, isRequestedFirst) => {
  const broken = await tellStory(buildShape(PLAIN, PLAIN), async (story) => {
    const readGroup = () => listRoots(story).find(({ text }) => text.includes('of the group all'))?.text;
    const approve = async (target: string): Promise<void> => {
      const bo = story.world.person('U0BO');
      await bo.click('approve', { in: ({ blocks }) => JSON.stringify(blocks).includes(`promote-${target}-`) });
      await story.wait(0.1);
      await story.submit({ account: 'U0BO' });
    };

    story.world.lose('us-east-2');
    await story.wait(1);
    if (!isRequestedFirst) await story.look('promote all');
    await story.ask('promote blog', { account: 'U0CHEN' });
    if (isRequestedFirst) await story.look('promote all');
    await story.submit();
    await approve('all');
    for (let poll = 0; poll < 60 && story.findOpenOperation() !== undefined; poll++) await story.wait(0.2);
    await story.wait(0.2);
    expect(readGroup()).toMatch(/^PARTLY MOVED.*1 of 2 applications moved.*Under way in its own request: 1 \(blog\)/s);

    await story.people.attend('approve', 20);
    await story.wait(0.3);
    expect(readGroup()).toMatch(/^DONE.*2 of 2 applications moved.*Moved and verified in its own request: 1 \(blog\)/s);
    expect(readGroup()).not.toMatch(/Not started|Left out/);
  });
  expect(broken).toEqual([]);
});
