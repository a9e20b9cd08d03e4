import { describe, expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { tryCommit } from '../../../sandbox/explorer/work/consumers.ts';
import { connectSender, type Sender } from '../../../sandbox/explorer/work/senders.ts';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const PAIR = { home: 'shop-jobs-a', standby: 'shop-jobs-b' };
const SHARED = 'queues get each job of shop-jobs-a';
const WAITING = `jobs wait in the queue shop-jobs-b in ${STANDBY}`;
const ACCEPTED = { readiness: { leaveOut: [], accept: [{ name: PAIR.home, why: 'they may run' }] } };
const BUCKET: Partial<ApplicationConfig> = { data: [{ kind: 's3-bucket', home: 'uploads-a', standby: 'uploads-b' }] };

interface Scene {
  readonly story: Story;
  readonly work: Work;
  /** The standby's queue. */
  readonly idle: Queue;
}

type Part = (scene: Scene) => Promise<unknown>;

interface Input {
  /** Without a database by default, because its move takes the longest. */
  readonly words?: readonly ShapeWord[];
  readonly keys?: Partial<ApplicationConfig>;
  /** The keys that people deploy later. */
  readonly laterKeys?: Partial<ApplicationConfig>;
  readonly changes?: SeedChanges;
  readonly sender?: Sender;
  /** Before the promote, during the stay, and after the failback. */
  readonly before?: Part;
  readonly during?: Part;
  readonly after?: Part;
}

function buildConfig(words: readonly ShapeWord[], keys: Partial<ApplicationConfig>): Config {
  const file = JSON.parse(formatShape(words));
  Object.assign(file.applications.shop, keys);
  return parseConfigOrThrow(JSON.stringify(file));
}

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(STANDBY, 'muster-readiness', {});
  return story.look('readiness shop');
}

async function expectRefusal(story: Story, verdict: 'is ready' | 'NOT READY', finding: string): Promise<void> {
  const readiness = await checkReadiness(story);
  expect(readiness).toContain(finding);
  expect(readiness.includes('NOT READY'), readiness).toBe(verdict === 'NOT READY');
  expect(await story.look('promote shop')).toMatch(new RegExp(`Nothing was started: .*${finding}`));
}

async function move(story: Story, command: string): Promise<void> {
  expect((await story.run(`${command} shop`))?.ended?.outcome).toBe('succeeded');
  await story.wait(1.5);
}

function deleteMessages(queue: Queue, messages = queue.list()): void {
  for (const { message, handle } of queue.receive(queue.list().length, 0))
    if (messages.includes(message)) queue.delete(handle);
}

/** Follows the advice: each region gets its own sender, and people empty the idle queue. */
const separateSenders: Part = async ({ story, work, idle }) => {
  await expectRefusal(story, 'NOT READY', SHARED);
  expect(idle.list().length).toBeGreaterThan(20);

  connectSender('own-topics', story.world, story.app, PAIR);
  work.jobs.sender = 'own-topics';
  await expectRefusal(story, 'is ready', WAITING);
  deleteMessages(idle);
};

const leaveCopies = async ({ story, work, idle }: Scene, count: number) => {
  work.addJobs(HOME, count);
  await story.wait(0.5);
  const copies = work.jobs.sendCopies(idle, count);
  expect(copies).toHaveLength(count);
  await expectRefusal(story, 'is ready', WAITING);
  return copies;
};

/** Route 53 sends users to the standby and back, and no one promotes. */
async function loseHomeBriefly({ story, work }: Scene): Promise<number> {
  story.setHomeServes(false);
  await story.wait(4);
  story.setHomeServes(true);
  await story.wait(5);

  const standbyJobs = work.jobs.items.filter(({ region }) => region === STANDBY);
  expect(standbyJobs.length).toBeGreaterThan(100);
  return standbyJobs.filter(({ runs }) => runs.length === 0).length;
}

/** Sends jobs to one region's queue, for writes that users make wherever they are. */
function sendTo({ story, work }: Scene, region: string, usersRegion: string): void {
  const commit = tryCommit(story.world, story.app, usersRegion);
  if (commit === undefined) throw new Error(`no user can write in ${usersRegion}`);
  for (let count = 0; count < 5; count += 1) work.jobs.send({ ...commit, region }, 0);
}

const INPUTS: Readonly<Record<string, Input>> = {
  'one topic feeds both queues': { sender: 'one-topic', before: separateSenders },
  'a replicated bucket feeds both queues, which muster.yaml lacks': {
    keys: { ...BUCKET, queues: [] },
    laterKeys: { queues: [PAIR] },
    sender: 'bucket',
    before: async (scene) => {
      await expectRefusal(scene.story, 'NOT READY', SHARED);
      await scene.story.world.updates.deploy();
      await separateSenders(scene);
    },
  },
  'a schedule has left copies in the standby': {
    before: async (scene) => deleteMessages(scene.idle, await leaveCopies(scene, 4)),
  },
  'home was lost for four minutes, and no one promoted': {
    words: ['no-db', 'failover'],
    before: async (scene) => expect(await loseHomeBriefly(scene)).toBe(0),
  },
  'the consumer is on in both regions': {
    words: ['aurora-cluster'],
    changes: { areMappingsOnInBoth: true },
    before: async ({ work }) => work.addJobs(HOME, 3000),
  },
  'SQS throttles 40 % of the deletions': {
    before: async ({ story, work }) => {
      failCalls(story.world, { service: 'sqs', action: 'DeleteMessageBatch', how: 'throttle', share: 0.4 });
      work.isConsuming = false;
      work.addJobs(HOME, 1000);
    },
    during: async ({ story, work }) => {
      work.isConsuming = true;
      await story.wait(5);
    },
  },
  'a drill has left jobs': {
    laterKeys: ACCEPTED,
    before: async ({ story, idle }) => {
      await story.ask('drill shop');
      idle.send({ MessageBody: 'a smoke test’s job' });
      await story.people.attend('approve', 30);
      await story.wait(0.2);
      expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
      const text = `The drill has left the queue shop-jobs-b in ${STANDBY} with 1 job.`;
      expect(story.readSlack()).toContain(text);
      expect(await story.look('report')).toContain(text);

      // Readiness has not seen the job yet.
      for (const command of ['plan', 'promote']) expect(await story.look(`${command} shop`)).toContain(WAITING);
      await expectRefusal(story, 'is ready', WAITING);
      await story.world.updates.deploy();
    },
  },
  'a job falls due in the standby over an hour after the failback': {
    after: async (scene) => {
      await scene.work.settle(65);
      sendTo(scene, STANDBY, HOME);
    },
  },
  'a partner sends only to home': {
    during: async (scene) => {
      await scene.story.wait(2);
      sendTo(scene, HOME, STANDBY);
      await scene.story.wait(1.5);
      expect(scene.work.jobs.items.filter(({ region, runs }) => region === HOME && runs.length === 0)).toEqual([]);
    },
  },
  'home was lost for four minutes, while the standby had 200 copies': {
    words: ['no-db', 'failover'],
    laterKeys: ACCEPTED,
    before: async (scene) => {
      const copies = await leaveCopies(scene, 200);
      await loseHomeBriefly(scene);
      expect(scene.idle.list()).toEqual(expect.arrayContaining([...copies]));

      // People find their users' jobs among the copies, and let those run.
      deleteMessages(scene.idle, copies);
      await scene.story.world.updates.deploy();
    },
  },
};

/** Plays a story in which users have made jobs for a minute. */
async function play(consumer: readonly ShapeWord[], input: Input, tell: Part): Promise<void> {
  const { words = ['no-db'], keys = {}, laterKeys, changes, sender } = input;
  const shape = [...words, ...consumer, 'queue'] as const;
  const redeploys = () => buildConfig(shape, { ...keys, ...laterKeys });
  const options = { changes: { queues: [PAIR], ...changes }, ...(laterKeys && { redeploys }) };

  const tellWithWork = async (story: Story): Promise<void> => {
    if (sender !== undefined) connectSender(sender, story.world, story.app, PAIR);
    const work = new Work(story.world, story.app, { queues: [PAIR], sender });
    story.work = work;
    await story.wait(1);
    await tell({ story, work, idle: story.app.services.sqs.seedQueue(STANDBY, PAIR.standby) });
  };
  expect(await tellStory(buildConfig(shape, keys), tellWithWork, options)).toEqual([]);
}

const expectEachRunOnce = async (work: Work): Promise<void> =>
  expect((await work.settle(3)).jobs).toEqual({ once: work.jobs.items.length });

const MAPPING = ['lambda', 'mapping'] as const;

describe.each([
  ['a mapping', MAPPING],
  ['a worker on ECS', ['ecs', 'worker']],
] as const)('with %s, each job runs once in a promote and its failback', (_, consumer) => {
  test.each(Object.entries(INPUTS))('%s', (__, input) =>
    play(consumer, input, async (scene) => {
      await input.before?.(scene);
      await move(scene.story, 'promote');
      await input.during?.(scene);
      await move(scene.story, 'failback');
      await input.after?.(scene);
      await expectEachRunOnce(scene.work);
    }),
  );
});

test('web tasks that consume in both regions run each job once in a promote and its failback', () =>
  play(['ecs'], { words: ['aurora'] }, async ({ story, work }) => {
    expect(await checkReadiness(story)).not.toMatch(/NOT READY|shop-jobs/);
    work.addJobs(HOME, 3000);
    await move(story, 'promote');
    await move(story, 'failback');
    await expectEachRunOnce(work);
  }));

test('web tasks that share a topic are refused like a worker', () =>
  play(['ecs', 'cold'], { sender: 'one-topic', keys: { queues: [] } }, ({ story }) =>
    expectRefusal(story, 'NOT READY', SHARED),
  ));

test('a drill’s jobs hold no rescue, and home’s jobs follow', () =>
  play(MAPPING, {}, async ({ story, work, idle }) => {
    idle.send({ MessageBody: 'a smoke test’s job' });
    await checkReadiness(story);
    work.addJobs(HOME, 500);
    story.setHomeServes(false);
    await story.wait(2);

    expect(await story.ask('promote shop')).toContain('Jobs wait in the queue shop-jobs-b');
    await story.people.attend('approve', 30);
    story.setHomeServes(true);
    await story.wait(3);
    await move(story, 'failback');
    await expectEachRunOnce(work);
  }));

test.each<[string, Input, string]>([
  ['a shared sender', { sender: 'one-topic' }, SHARED],
  ['a job in the standby', {}, WAITING],
])('an armed application fails over by itself despite %s', (_, input, finding) =>
  play(['ecs', 'worker'], { ...input, words: ['aurora', 'stop', 'armed'] }, async ({ story, idle }) => {
    idle.send({ MessageBody: 'a smoke test’s job' });
    expect(await checkReadiness(story)).toContain(finding);
    story.setHomeServes(false);
    await story.wait(12);

    expect(story.listOperations().map(({ ended }) => ended?.outcome)).toEqual(['succeeded']);
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }),
);

test('a mapping that is on in both regions stays ready through an abort and three moves', () =>
  play(MAPPING, { words: ['no-db', 'table'], changes: { areMappingsOnInBoth: true } }, async ({ story, work }) => {
    const listStates = () =>
      [HOME, STANDBY]
        .flatMap((region) => story.app.services.functions.mappings(region))
        .filter(({ options }) => options.functionName === 'shop-mailer')
        .map((mapping) => mapping.configuration().State);
    const readiness = [await checkReadiness(story)];
    await story.ask('promote shop');
    await story.attendUntil(() => listStates()[0] !== 'Enabled');
    await story.look(`abort ${story.findOpenOperation()?.id}`);
    await story.people.attend('approve', 10);
    await story.wait(2);
    expect([story.listOperations().at(-1)?.ended?.outcome, ...listStates()]).toEqual(['aborted', 'Enabled', 'Enabled']);

    for (const [command, states] of [
      ['promote', ['Disabled', 'Enabled']],
      ['failback', ['Enabled', 'Disabled']],
      ['promote', ['Disabled', 'Enabled']],
    ] as const) {
      await move(story, command);
      expect(listStates()).toEqual(states);
      readiness.push(await checkReadiness(story));
    }
    expect(readiness.join()).not.toMatch(/NOT READY|mailer.*(both regions|is off)|shop-jobs/);
    expect(story.readSlack()).not.toMatch(/(?<!Checked )twice|duplicate|mailer.* both regions|workers in both/i);
    await expectEachRunOnce(work);
  }));
