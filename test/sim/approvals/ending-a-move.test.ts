import { expect, test } from 'vitest';
import { getMove, typeInTerminal, waitForOutcome } from '../exits/failing-call.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { playWithinRules } from '../within-rules.ts';

const DEE = { account: 'U0DEE' };
const REFUSAL = 'only an approver of its application';

/** Lets an approved move pause after its writer has moved. Returns what ends the cause. */
async function pauseAtRecords(story: Story, line: string): Promise<() => void> {
  const repair = await story.begin('records-refused');
  await story.ask(line);
  await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
  return repair;
}

test('a person who is no approver cannot end a paused promote, in Slack or in the terminal', () =>
  playWithinRules(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    const repair = await pauseAtRecords(story, 'promote shop');
    expect(await story.look('failback shop', DEE)).toContain(REFUSAL);
    expect(JSON.stringify(await typeInTerminal(story, 'dee', 'failback shop'))).toContain('would end');

    repair();
    expect(await waitForOutcome(story, 8)).toBe('succeeded');
  }));

test('their request for a group leaves out an application whose failback is paused', () =>
  playWithinRules(buildShape(['aurora-cluster', 'ecs', 'record'], ['no-db', 'no-compute', 'record']), async (story) => {
    await story.run('promote shop');
    await pauseAtRecords(story, 'failback shop');

    expect(await story.ask('promote all', DEE)).toContain(REFUSAL);
    expect(story.findOpenOperation()?.plan.kind).toBe('failback');
  }));

test('a declined replacement names the move that it ended, and a new promote finishes that move', () =>
  playWithinRules(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    const repair = await pauseAtRecords(story, 'promote shop');
    const { id } = getMove(story);
    await story.ask('failback shop');
    await story.look('decline shop a mistake', { account: 'U0BO' });
    await story.wait(1);
    expect(story.readSlack()).toContain(`This request ended \`${id}\` halfway. Run \`/dr promote shop\``);

    repair();
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
  }));
