import { expect, test } from 'vitest';
import { listLostRows } from '../../../sandbox/explorer/rules/planned-loss.ts';
import { findCounter } from '../../../sandbox/explorer/truth/counter.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const BUSY = { setup: { counter: 'busy' }, changes: { drains: true } };

/** Moves the shop, and returns how many updates of the counter have been lost so far. */
async function countLostUpdates(story: Story, command: 'promote' | 'failback'): Promise<number> {
  const { ended, plan } = (await story.run(`${command} shop`)) ?? expect.unreachable();
  expect([ended?.outcome, plan.forced]).toEqual(['succeeded', false]);
  await story.wait(2);

  const counter = findCounter(story.app) ?? expect.unreachable();
  expect(counter.updates.at(-1)?.region).toBe(plan.to);
  return counter.listMissing(plan.to).length;
}

test.each<[string, ShapeWord[]]>([
  ['ECS', ['no-db', 'ecs']],
  ['Lambda', ['no-db', 'lambda']],
  ['ECS and Aurora', ['aurora', 'ecs']],
  ['ECS and workers', ['no-db', 'ecs', 'rule', 'mapping', 'safe-stream']],
])('a planned promote and its failback lose no update of a busy table, on %s', async (_, words) => {
  const tell = async (story: Story): Promise<void> => {
    expect(await countLostUpdates(story, 'promote')).toBe(0);
    expect(await countLostUpdates(story, 'failback')).toBe(0);
  };
  expect(await tellStory(buildShape([...words, 'table', 'record']), tell, BUSY)).toEqual([]);
});

test('with any-region, a planned move has no downtime, and a busy table loses updates', async () => {
  const tell = async (story: Story): Promise<void> => {
    expect(await countLostUpdates(story, 'promote')).toBeGreaterThan(0);
    expect(story.history.filter(({ isWell }) => !isWell)).toEqual([]);
  };
  expect(await tellStory(buildShape(['no-db', 'lambda', 'table', 'any-region', 'record']), tell, BUSY)).toEqual([]);
});

test('a client that outstays the TTL loses updates once the old region runs again, and that is excused', async () => {
  const tell = async (story: Story): Promise<void> => {
    await story.run('promote shop');
    await story.wait(5);
    expect(findCounter(story.app)?.listMissing(story.app.config.standby).length).toBeGreaterThan(10);
  };
  const options = { setup: { counter: 'lingering' } };
  expect(await tellStory(buildShape(['no-db', 'lambda', 'table', 'record']), tell, options)).toEqual([]);
});

test('a planned move of a replica on Lambda needs no answer, and loses no write', async () => {
  const broken = await tellStory(buildShape(['replica', 'lambda', 'record']), async (story) => {
    const { ended, plan } = (await story.run('promote shop')) ?? expect.unreachable();
    await story.wait(2);
    expect([ended?.outcome, plan.forced, story.pages]).toEqual(['succeeded', false, []]);
    // The only pause is for the stopped functions' connections, and ends by itself.
    expect(story.pauses).toMatchObject([{ quietUntil: expect.any(String) }]);
    expect(listLostRows(story.app, plan, { from_ms: 0, to_ms: story.now_ms() })).toEqual([]);
    expect(story.app.application.respond(plan.from, { method: 'GET', path: '/' })?.status).toBe(500);
  });
  expect(broken).toEqual([]);
});

test('the explorer finds the writes that are lost if people confirm a stop that they have not made', async () => {
  const broken = await tellStory(buildShape(['replica', 'no-compute', 'stop-by-hand', 'record']), async (story) => {
    await story.run('promote shop');
    expect(story.readSlack()).toContain('Have all writes stopped?');
  });
  expect(broken).toContainEqual(
    expect.objectContaining({ rule: 'planned-loses-nothing', detail: expect.stringContaining("database's writes") }),
  );
});

test('the explorer finds the updates that are lost if a stopped function goes on serving', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { application } = story.app;
    const { write } = application;
    // Muster sees the stop that it has made, and users do not.
    application.write = (region) => {
      const outcome = write(region);
      return !outcome.served && outcome.reason === 'no-tasks' ? { served: true, region, writer: region } : outcome;
    };
    await story.run('promote shop');
  };
  expect(await tellStory(buildShape(['no-db', 'lambda', 'table', 'record']), tell, BUSY)).toContainEqual(
    expect.objectContaining({ rule: 'planned-loses-nothing', detail: expect.stringContaining('updates') }),
  );
});
