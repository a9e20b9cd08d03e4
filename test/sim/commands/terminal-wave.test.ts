import { expect, test } from 'vitest';
import { answersFor, atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

const CONFIG = {
  ...buildShape(['aurora', 'ecs', 'stop'], ['no-db', 'ecs', 'stop'], ['replica', 'ecs', 'stop']),
  groups: { all: [['shop', 'blog', 'wiki']] },
};

test('approvers without Slack bring a wave home by its id, and each screen says what comes next', async () => {
  const failures = await tellStory(CONFIG, async (story) => {
    const type = (person: string, text: string, watch = false) =>
      atTerminal(story.world, person).type(text, { answers: answersFor('us-east-2'), watch });
    await story.run('promote all');
    await story.wait(3);
    await story.look('failback all');
    await story.world.person('U0ANA').click('Fail back wave 1 ...');
    await story.wait(0.4);
    await story.submit();
    expect(story.world.slack.workspace.views.top('U0ANA'), 'the outdated list closes too').toBeUndefined();
    await story.wait(0.3);
    const id = story.listOperations().at(-1)?.request.group?.id;

    expect(await type('bo', 'approve all')).toMatchObject({ status: 1, err: expect.stringContaining(`\`${id}\``) });
    expect((await type('bo', 'status')).out).toContain(`muster approve ${id}\n`);

    const approveMove = async () => {
      while (story.listOperations().at(-1)?.rounds.length !== 2) await story.wait(0.5);
      await story.wait(0.3);
      await type('chen', `approve ${id}`);
      return type('ana', `approve ${id}`);
    };
    const [first, last] = await Promise.all([type('bo', `approve ${id}`, true), approveMove()]);

    expect(first.err).toMatch(/`npx --no-install muster failback wiki`.*\n\nMove wave 1 .*\nStage 1 of 2/s);
    expect(last.err).toMatch(/^• blog.*\n\nMove wave 1 .*\nStage 2 of 2/s);
    expect(first.status).toBe(0);
    expect(first.out.match(/^\d applications? to/gm)).toEqual(['2 applications to']);
    expect(first.out).toContain('blog: Waiting for the rest of the wave.');
    expect(first.out).not.toContain('of the same wave');
    expect(first.out).toMatch(/moved to us-east-2\.\nNext: To bring the rest .* muster failback all`\.$/);

    // The watch has not run since the last member arrived.
    const list = await type('ana', 'failback all');
    expect(list.status).toBe(0);
    expect(list.out).toMatch(/shop is at home.*\n.*blog is at home.*\n.*wiki is in us-west-2/);
  });
  expect(failures).toEqual([]);
});
