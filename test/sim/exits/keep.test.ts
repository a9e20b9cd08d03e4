import { describe, expect, test } from 'vitest';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { moveUsersByHand, refuseRecordChanges } from './faults.ts';
import { approve, approveEach, measureWrites, schedule, waitForEndOrQuestion } from './steps.ts';

const KEEP = 'failback shop keep shop-a';
const GONE_ON = 'The promote has gone on. Nothing was started.';
const BOTH = 'Both databases may have users’ writes';

async function play(words: readonly ShapeWord[], tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(buildShape(['replica', 'ecs', 'record', ...words]), tell)).toEqual([]);
}

async function promoteUntilStuck(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(1);
  await story.ask('promote shop');
  await approve(story);
  await waitForEndOrQuestion(story, 15);
}

/** Home returns while the promote waits for Route 53. Returns what repairs Route 53. */
async function strandUsers(story: Story): Promise<() => void> {
  const repair = await refuseRecordChanges(story);
  await promoteUntilStuck(story);
  story.setHomeServes(true);
  await story.wait(2);
  return repair;
}

describe('an old plan with keep', () => {
  test('is void after the promote has succeeded, also behind a later request', { tags: 'core' }, () =>
    play([], async (story) => {
      const repair = await strandUsers(story);
      // Home has taken writes from its return until the fence, which the reconciler sets within its minute.
      const { lost_min } = measureWrites(story);
      expect(lost_min).toBeLessThanOrEqual(1.5);
      await story.look(KEEP);
      repair();
      await story.wait(5);
      await expect(story.submit()).rejects.toThrow(GONE_ON);
      await story.ask('reprotect shop', { account: 'U0BO' });
      await story.look('decline shop', { account: 'U0CHEN' });
      await expect(story.submit()).rejects.toThrow(GONE_ON);
      expect(story.listOperations().map(({ ended }) => ended?.outcome)).toEqual(['succeeded', 'declined']);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
      expect(measureWrites(story).lost_min).toBe(lost_min);
    }),
  );

  test('is void after the promote has moved users and paused again', () =>
    play([], async (story) => {
      const repair = await strandUsers(story);
      await story.look(KEEP);
      repair();
      while (story.findOpenOperation()?.notes.every(({ note }) => note.kind !== 'record-change-accepted'))
        await story.wait(0.02);
      story.app.fail('us-west-2', { status: 503, share: 0.9 });
      await story.wait(1);
      await waitForEndOrQuestion(story, 10);
      await expect(story.submit()).rejects.toThrow(GONE_ON);
      expect(story.findOpenOperation()?.steps.get('verify')?.status).toBe('paused');
    }));

  test('is void on the command line', () =>
    play([], async (story) => {
      schedule(story, 1, await strandUsers(story));
      const ana = new TerminalUser(story.world, story.world.config.people['ana']?.aws?.[0] ?? '');
      const answers = { 'To confirm': 'us-east-2', 'Why?': 'home is back', 'Type yes': 'yes' };
      const { status, err } = await ana.type(KEEP, { answers, reads_ms: 150_000 });
      expect(err).toContain(GONE_ON);
      expect(status).toBe(1);
      expect(story.listOperations()).toHaveLength(1);
    }));

  test('stays good while the promote is stuck, also after a Retry', () =>
    play([], async (story) => {
      await strandUsers(story);
      expect(await story.look(KEEP)).not.toContain(BOTH);
      await story.ask('retry shop', { account: 'U0BO' });
      await story.wait(8);
      await story.submit();
      await approveEach(story, 0, 15);
      expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
    }));
});

test('keep is allowed and not advised after home has written through the database’s name', { tags: 'core' }, () =>
  play(['name'], async (story) => {
    await story.begin('tasks-do-not-start');
    await promoteUntilStuck(story);
    const answer = await story.begin('home-apis-silent');
    story.setHomeServes(true);
    await story.wait(3);
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-west-2']);
    answer();
    await story.wait(2);
    expect(story.readSlack()).toMatch(new RegExp(`is stuck.*${BOTH}.*Skip\\*? sends users`, 's'));
    expect(await story.look('failback shop')).toContain(BOTH);
    expect(await story.ask(KEEP)).toContain(BOTH);
    await approve(story);
    const approved_ms = story.now_ms();
    await story.wait(1);
    expect(story.findOpenOperation()?.rounds[1]?.facts.warnings?.join()).toContain(BOTH);
    await story.look('decline shop', { account: 'U0BO' });
    expect(story.readSlack(approved_ms)).toContain(`${BOTH}, so compare them.`);
    expect(story.readSlack() + story.pages.join()).not.toMatch(/Users never left|Run `\/dr failback shop keep/);
  }),
);

test('Muster names the started workers, and says only until the promote’s end that users stayed', () =>
  play(['worker'], async (story) => {
    const repair = await strandUsers(story);
    expect(await story.look('failback shop')).toContain('The worker jobs was started in us-west-2');
    expect(await story.ask(KEEP)).toContain('The worker jobs was started in us-west-2.');
    await story.look('decline shop', { account: 'U0BO' });
    repair();
    await moveUsersByHand(story);
    await story.wait(3);
    const endedAt = story.listOperations()[0]?.ended?.at.slice(0, 19).replace('T', ' ');
    const status = await story.look('status shop');
    expect(status).toContain(`had not moved users out of us-east-2 when it ended at ${endedAt} UTC. ${BOTH}`);
    expect(status).toMatch(/keep shop-a.*keep shop-b/);
    expect(await story.look(KEEP)).toContain(BOTH);
  }));
