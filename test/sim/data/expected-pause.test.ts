import { expect, test } from 'vitest';
import { formatMemberState } from '../../../core/groups/state.ts';
import { formatWaitingMovePage } from '../../../core/slack/messages/page.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const ON_LAMBDA = buildShape(['replica', 'lambda', 'record']);
const ASKS_FOR_DECISION = /DECISION NEEDED|(needs?|for) (a|your) decision|decision is needed|you decide|for people/i;

async function promoteUntilPause(story: Story): Promise<void> {
  await story.ask('promote shop');
  await story.attendUntil(({ steps }) => steps.get('promote-database')?.status === 'paused');
}

test('the wait for stopped functions is in the plan, and no view asks for a decision', async () => {
  const broken = await tellStory(ON_LAMBDA, async (story) => {
    expect(await story.look('plan shop')).toContain('under the title WAITING');
    await promoteUntilPause(story);
    const paused_ms = story.now_ms() - 6000;
    expect(await story.look('status shop')).toContain('WAITING at');
    await story.look('status');

    const move = story.findOpenOperation() ?? expect.unreachable();
    const now = new Date(story.now_ms()).toISOString();
    expect(formatMemberState(move, ON_LAMBDA, now)).toBe('Moving');
    expect(formatWaitingMovePage(move, ON_LAMBDA, now, false).subject).not.toMatch(ASKS_FOR_DECISION);

    await story.wait(15);
    expect(story.readSlack(paused_ms)).toContain('WAITING ·');
    expect(story.readSlack(paused_ms)).not.toMatch(ASKS_FOR_DECISION);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});

test('a client that outstays the functions turns the wait into a question, which ends when it leaves', async () => {
  const broken = await tellStory(ON_LAMBDA, async (story) => {
    const { home } = story.app.config;
    const leave = await story.begin('a job stays connected', {
      begin: () => {
        story.app.services.rds.setClients(home, 'shop-a', 'a job', 1);
        return () => story.app.services.rds.setClients(home, 'shop-a', 'a job', 0);
      },
    });
    await promoteUntilPause(story);
    await story.wait(12);
    expect(story.readSlack()).toMatch(/WAITING ·.*DECISION NEEDED.*Other clients may still write/s);

    leave();
    await story.wait(14);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});
