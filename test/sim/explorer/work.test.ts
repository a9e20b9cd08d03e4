import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import { playRun } from '../../../sandbox/explorer/play.ts';
import { parseRun } from '../../../sandbox/explorer/run.ts';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import type { Operation } from '../../../simulator/aws/service.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const pretendSuccess: Operation = ({ Entries }: { Entries: { Id: string }[] }) => ({
  Successful: Entries.map(({ Id }) => ({ Id })),
});

const replaceSqs = (action: string, operation: Operation) => (story: Story) => {
  Object.assign(story.app.services.sqs.service.operations, { [action]: operation });
};

/** As if Muster switched home's rule off when the move begins. */
function disableRuleEarly(story: Story): void {
  const { config, services } = story.app;
  story.world.onLedger.push(() => {
    if (story.findOpenOperation()?.steps.has('preflight'))
      void story.callByHand(config.home, services.eventbridge.service, 'DisableRule', { Name: 'shop-order-placed-a' });
  });
}

test.each([
  ['a copy that never arrives', replaceSqs('SendMessageBatch', pretendSuccess), /jobs never ran/],
  ['an original that is not deleted', replaceSqs('DeleteMessageBatch', pretendSuccess), /jobs ran twice/],
  ['a queue that no one empties', replaceSqs('ReceiveMessage', () => ({})), /jobs wait/],
  ['a rule that goes off too early', disableRuleEarly, /events never ran.*rule-off/],
])('the rule work-runs-once finds %s', async (_, plant, detail) => {
  const brokenRules = await tellStory(buildShape(['no-db', 'ecs', 'worker', 'queue', 'rule']), async (story) => {
    story.work = new Work(story.world, story.app, { delay_s: 180 });
    plant(story);
    await story.run('promote shop');
    await story.work.settle(9);
  });
  expect(brokenRules).toMatchObject([{ rule: 'work-runs-once', detail: expect.stringMatching(detail) }]);
});

test.each([
  ['standard', 'sqs-loses-answers', ['unconfirmed-copy']],
  ['fifo', 'sqs-sends-fail-in-part', []],
])('a %s queue’s backlog follows a move despite %s', async (queues, what, excuses) => {
  const troubles = [{ what: 'jobs-pile-up' }, { what, at: 'verify', lasts_min: 2 }];
  const setup = { workers: 'event-source-mapping', queues, eventRule: true };
  const run = parseRun({ seed: 'work', setup, acts: [{ troubles }] });
  if (typeof run === 'string') throw new Error(run);
  const target = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };
  const { failures, neededExcuses, stage } = await playRun(target, run, loadWithDirectTransport);

  expect(failures).toEqual([]);
  expect(neededExcuses).toEqual(excuses);
  const forwarded = stage.work?.jobs.items.filter(({ region, runs }) => runs.some((one) => one.region !== region));
  expect(forwarded?.length).toBeGreaterThan(200);
});

test.each([
  [{ consumesInBoth: true }, false, ['succeeded'], []],
  [{ sender: 'one-topic' }, false, [], []],
  [{ sender: 'bucket', store: 'bucket' }, true, ['succeeded'], ['shared-sender']],
])('with %j, and a lost home: %s, a move ends as %j', async (settings, isDisaster, outcomes, excuses) => {
  const setup = { workers: 'event-source-mapping', queues: 'standard', ...settings };
  const run = parseRun({ seed: 'work', setup, acts: [{ isDisaster, notice_min: 6 }] });
  if (typeof run === 'string') throw new Error(run);
  const target = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };
  const { failures, neededExcuses, stage } = await playRun(target, run, loadWithDirectTransport);

  expect(failures).toEqual([]);
  expect(stage.listOperations().map(({ ended }) => ended?.outcome)).toEqual(outcomes);
  expect(neededExcuses).toEqual(excuses);
});
