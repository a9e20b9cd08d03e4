import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Config } from '../../../core/base/config/schema.ts';
import { readKeptWrites } from '../../../sandbox/explorer/truth/kept-writes.ts';
import { isFunctionStopped, tryCommit } from '../../../sandbox/explorer/work/consumers.ts';
import type { Commit } from '../../../sandbox/explorer/work/item.ts';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import { openCliWorld } from '../../cli/world.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { addConsumer, addTypicalParts, QUEUES, TASK } from './typical-application.ts';

const PAIR = { home: 'us-east-2', standby: 'us-west-2' };
const changes = { queues: QUEUES };

/** Returns the text of a shape's file, with other keys for its application. */
function formatFile(words: readonly ShapeWord[], keys: object = {}): string {
  const file = JSON.parse(formatShape(words));
  Object.assign(file.applications.shop, keys);
  return JSON.stringify(file);
}

/** Returns what `muster discover` drafts of the parts that a move stops, switches and forwards. */
async function draftParts(file: string): Promise<object> {
  const cli = await openCliWorld(() => JSON.parse(file), 600_000, changes);
  try {
    addTypicalParts(cli.world);
    const { out } = await cli.muster(['discover', '--home', PAIR.home, '--standby', PAIR.standby, '--out', '-']);
    expect(out).not.toContain('NOT READ');

    const { services, workers, queues, data, fence } = parse(out).applications.shop;
    return { services, workers, queues, data, fence };
  } finally {
    await cli.close();
  }
}

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(PAIR.standby, 'muster-readiness', {});
  return story.look('readiness shop');
}

/** Runs a move while executions of the workflow reach their task in the old region. Returns the writes that they lost. */
async function move(story: Story, command: 'promote' | 'failback'): Promise<readonly Commit[]> {
  const { world, app } = story;
  const [from, to] = command === 'promote' ? [PAIR.home, PAIR.standby] : [PAIR.standby, PAIR.home];
  const commits: Commit[] = [];
  let isRunning = true;
  const runTask = (): void => {
    const commit = isFunctionStopped(app, from, TASK) ? undefined : tryCommit(world, app, from);
    if (commit !== undefined) commits.push(commit);
    if (isRunning) world.clock.after(20_000, runTask);
  };
  runTask();

  expect(await story.ask(`${command} shop`)).toContain('Running executions of shop-settling');
  const since_ms = story.now_ms();
  await story.people.attend('approve', 90);
  await story.wait(2);
  isRunning = false;
  expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  expect(story.readUsers()).toEqual([`${to} ok>${to}`]);
  expect(story.readSlack(since_ms).toLowerCase()).toContain(`check the executions of shop-settling in ${from}`);

  const isKept = readKeptWrites(app, to);
  return commits.filter(({ at_ms, writer }) => !isKept(at_ms, writer));
}

const countStops = ({ world }: Story): number =>
  world.calls.filter(({ action, input }) => action === 'PutFunctionConcurrency' && JSON.stringify(input).includes(':0'))
    .length;

const toBalancers = (words: readonly ShapeWord[]): object => ({
  traffic: JSON.parse(formatShape([...words, 'ecs'])).applications.shop.traffic,
});

test.each<[string, readonly ShapeWord[], boolean]>([
  ['a table', ['no-db', 'table'], false],
  ['Aurora', ['aurora-cluster'], false],
  ['a read replica', ['replica'], false],
  ['a table behind a load balancer', ['no-db', 'table'], true],
])('a typical application on %s is ready as drafted, and moves there and back', async (name, data, hasBalancer) => {
  const words: readonly ShapeWord[] = [...data, 'lambda'];
  const entrance = hasBalancer ? toBalancers(data) : {};
  const parts = await draftParts(formatFile(words, entrance));
  expect(parts).toMatchObject({ services: [{ kind: 'lambda' }], workers: [{}, {}], queues: QUEUES });

  const tell = async (story: Story): Promise<void> => {
    const work = new Work(story.world, story.app, { delay_s: 60 });
    story.work = work;
    const readiness = await checkReadiness(story);
    expect(readiness).toContain('*shop: ready');
    expect(readiness.match(/:warning:.*/g)).toEqual([expect.stringContaining('shop-settling')]);

    expect(await move(story, 'promote')).toEqual([]);
    expect(await move(story, 'failback')).toEqual([]);
    expect((await work.settle(4)).jobs).toEqual({ once: expect.any(Number) });
    expect(story.pages).toEqual([]);
    expect(story.world.lambda.find(PAIR.home, 'shop-read-a')?.spec.provisioned).toEqual({ live: 20 });
    expect(countStops(story) > 0).toBe(name !== 'Aurora');
  };
  const config = parseConfigOrThrow(formatFile(words, { ...entrance, ...parts }));
  expect(await tellStory(config, tell, { changes, prepare: addTypicalParts })).toEqual([]);
});

test('where both regions serve, listed functions are not stopped by a planned move', async () => {
  const tell = async (story: Story): Promise<void> => {
    for (const command of ['promote', 'failback']) {
      expect((await story.run(`${command} shop`))?.ended?.outcome).toBe('succeeded');
      await story.wait(2);
    }
    expect(countStops(story)).toBe(0);
  };
  expect(await tellStory(parseConfigOrThrow(formatFile(['no-db', 'table', 'lambda', 'both'])), tell)).toEqual([]);
});

const WITHOUT_CONSUMER: readonly ShapeWord[] = ['aurora-cluster', 'lambda'];
const LINES = [
  '- { kind: event-source-mapping, name: mail, home: { uuid: 0a1b2c3d-0000-4000-8000-00000000000a }, standby: { uuid: 0a1b2c3d-0000-4000-8000-00000000000b } }',
  '- { home: mail, standby: mail }',
];

test('a file without the consumer is NOT READY and refused, until its lines are deployed', async () => {
  const [workers, queues] = LINES.map((line) => parse(line));
  const redeploys = (): Config => parseConfigOrThrow(formatFile(WITHOUT_CONSUMER, { services: [], workers, queues }));
  const tell = async (story: Story): Promise<void> => {
    const readiness = await checkReadiness(story);
    for (const text of ['NOT READY', ...LINES]) expect(readiness).toContain(text);
    expect(await story.look('promote shop')).toContain('Nothing was started: a move would leave shop-mailer');

    await story.world.updates.deploy();
    expect(await story.look('promote shop')).not.toContain('shop-mailer');
    expect(await checkReadiness(story)).toContain('*shop: ready');
  };
  const config = parseConfigOrThrow(formatFile(WITHOUT_CONSUMER, { services: [] }));
  expect(await tellStory(config, tell, { changes, prepare: addConsumer, redeploys })).toEqual([]);
});

test('a file without the consumer holds no automatic failover', async () => {
  const tell = async (story: Story): Promise<void> => {
    expect(await checkReadiness(story)).toContain('a move would leave shop-mailer');
    story.setHomeServes(false);
    await story.wait(10);
    expect(story.readUsers()).toEqual([`${PAIR.standby} ok>${PAIR.standby}`]);
  };
  const config = parseConfigOrThrow(formatFile(['aurora-cluster', 'ecs', 'stop', 'armed']));
  expect(await tellStory(config, tell, { prepare: addConsumer, changes })).toEqual([]);
});
