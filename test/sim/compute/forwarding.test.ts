import { expect, test } from 'vitest';
import type { Side } from '../../../core/base/side.ts';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { buildShape, formatShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

/** No consumer runs in these stories, so the queues show exactly what Muster has done. */
function seedJobs(story: Story, side: Side, count = 0, { config, services } = story.app): Queue {
  return services.sqs.seedQueue(config[side], config.queues?.[0]?.[side] ?? '', count);
}

const listReconcilerCalls = ({ world }: Story, since_ms = 0) =>
  world.calls.filter(({ at_ms, caller }) => at_ms >= since_ms && caller.name.includes('reconciler'));
const countSqsCalls = (story: Story, since_ms = 0): number =>
  listReconcilerCalls(story, since_ms).filter(({ service }) => service === 'sqs').length;

test('the plan, DONE, the status and the report count jobs, and a later drill’s jobs stay in the standby', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'table', 'lambda', 'mapping', 'queue']), async (story) => {
    const [home, standby] = [seedJobs(story, 'home', 152), seedJobs(story, 'standby')];
    await story.wait(1);
    expect(await story.look('plan shop')).toContain(
      '152 jobs wait in us-east-2. Those that are left after the move follow',
    );
    expect(countSqsCalls(story)).toBe(0);

    const planned_ms = story.now_ms();
    standby.faults.key = { refuses: 'send' };
    await story.run('promote shop');
    expect(story.readSlack(planned_ms)).toContain('152 jobs wait in us-east-2');
    await story.wait(7);
    expect(story.readSlack()).toMatch(
      /@U0ANA.* 152 jobs could not follow .* KmsAccessDenied\. Enable the queue’s KMS key/,
    );
    expect(story.readSlack()).not.toMatch(/Muster knows of nothing else|Writes lost:\*? none\./);
    expect(await story.look('status shop')).toMatch(/Do this now.*152 jobs could not follow/s);

    const repaired_ms = story.now_ms();
    standby.faults.key = undefined;
    await story.wait(1.5);
    expect([home.list().length, standby.list().length]).toEqual([0, 152]);
    expect(story.readSlack(repaired_ms)).toMatch(/152 jobs have followed from the queue shop-jobs-a.*none waited/);
    expect(story.readSlack(repaired_ms)).toContain('Muster knows of nothing else');
    for (const line of ['status shop', 'report'])
      expect(await story.look(line)).toContain('152 have followed to us-west-2, and none waited in us-east-2');

    await story.run('failback shop');
    await story.wait(1.5);
    expect([home.list().length, standby.list().length]).toEqual([152, 0]);

    await story.ask('drill shop');
    seedJobs(story, 'standby', 3);
    const drilled_ms = story.now_ms();
    await story.wait(2);
    expect([home.list().length, standby.list().length, countSqsCalls(story, drilled_ms)]).toEqual([152, 3, 0]);
    expect(story.readSlack()).not.toContain('seeded message');
  });
  expect(brokenRules).toEqual([]);
});

test('10,000 jobs follow within three minutes of home’s return, and only after the fence', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'worker', 'stop', 'queue']), async (story) => {
    const [home, standby] = [seedJobs(story, 'home', 10_000), seedJobs(story, 'standby')];
    story.setHomeServes(false);
    await story.wait(2);
    expect(await story.ask('promote shop')).toContain('when us-east-2 answers, also those whose rows were lost');
    await story.people.attend('approve', 60);
    await story.wait(1);
    expect(await story.look('status shop')).toContain('an unknown number may still wait in us-east-2');

    const returned_ms = story.now_ms();
    story.setHomeServes(true);
    await story.wait(3);
    expect([home.list().length, new Set(standby.list().map(({ body }) => body)).size]).toEqual([0, 10_000]);
    expect(standby.list()).toHaveLength(10_000);
    expect(story.readSlack(returned_ms)).toContain('10,000 jobs have followed');

    const actions = listReconcilerCalls(story, returned_ms).map(({ action }) => action);
    expect(actions).toContain('UpdateService');
    expect(actions.lastIndexOf('UpdateService')).toBeLessThan(actions.indexOf('ReceiveMessage'));
  });
  expect(brokenRules).toEqual([]);
});

test('a group counts its jobs, also in another account, and one that cannot follow gets its own message', async () => {
  const words = ['no-db', 'lambda', 'mapping', 'queue'] as const;
  const file = JSON.parse(formatShape(words, words));
  for (const name of ['shop', 'blog']) file.applications[name].account = { id: '444455556666', externalId: 'muster' };

  const brokenRules = await tellStory(parseConfigOrThrow(JSON.stringify(file)), async (story) => {
    const [shop, blog] = story.world.applications;
    seedJobs(story, 'home', 5, shop);
    seedJobs(story, 'home', 7, blog);
    const { faults } = seedJobs(story, 'standby', 0, blog);
    faults.key = { refuses: 'send' };

    await story.ask('promote all');
    await story.people.attend('approve', 10);
    await story.wait(2);
    expect(story.readSlack()).toContain('5 have followed to us-west-2, and about 7 waited in us-east-2');
    expect(story.readSlack()).toMatch(/@U0ANA.* 7 jobs could not follow from the queue blog-jobs-a/);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');

    faults.key = undefined;
    await story.wait(1.5);
    expect(story.readSlack()).toContain('12 have followed to us-west-2, and none waited in us-east-2');
    const callers = listReconcilerCalls(story).flatMap(({ caller, input }) =>
      String(input['QueueUrl']).includes('blog-jobs') ? [caller.role?.accountId] : [],
    );
    expect(new Set(callers)).toEqual(new Set(['444455556666']));
  });
  expect(brokenRules).toEqual([]);
});
