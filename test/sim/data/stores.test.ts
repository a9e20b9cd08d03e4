import { describe, expect, test, vi } from 'vitest';
import { STORE_RUNS } from '../expected-runs.ts';
import { expectRun, playListedScenario, type Run } from '../runs.ts';
import { expectWay, STORE_WAYS } from '../ways-home.ts';

/** `RUNS=100 npx vitest run test/sim/data/stores.test.ts` plays as many seeds of each. */
const RUNS = Number(process.env['RUNS'] ?? 2);
const SEEDS = Array.from({ length: RUNS }, (_, nth) => String(nth + 1));
vi.setConfig({ testTimeout: 240_000 + RUNS * 60_000 });

const storesOf = ({ result }: Run) => result.data ?? [];
const store = (run: Run, kind: string) => storesOf(run).find((one) => one.kind === kind);

/** A bound may exceed the truth by the age of the data point and the time until people asked. */
const WITHIN_S = 420;

test(`a bucket’s true data loss stays within the reported bound in ${RUNS} simulated outages`, async () => {
  const found: number[] = [];
  for (const seed of SEEDS) {
    const run = await playListedScenario('stores-only', seed);
    const [row] = STORE_RUNS;
    if (row !== undefined) expectRun(row, run, 30);
    expect(store(run, 'dynamodb-table')).toMatchObject({ loss: 'not-measured', rpo_s: null });
    const { loss, rpo_s, trueLoss_s = 0 } = store(run, 's3-bucket') ?? {};
    expect(loss).toBe('up-to');
    expect(run.result.rpo_s).toBe(rpo_s);
    found.push((rpo_s ?? 0) - trueLoss_s);
  }
  expect(Math.min(...found)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...found)).toBeLessThanOrEqual(WITHIN_S);
  if (RUNS > 2) console.log(`the bound exceeds the truth by ${Math.min(...found)} to ${Math.max(...found)} s`);
});

test.each(STORE_WAYS.map(({ scenario }) => scenario))(
  `home has every DynamoDB item and S3 object after each of ${Math.ceil(RUNS / 2)} runs of %s`,
  async (name) => {
    const way = STORE_WAYS.find(({ scenario }) => scenario === name);
    if (way === undefined) throw new Error(`${name} has no row`);
    for (const seed of SEEDS.slice(0, Math.ceil(RUNS / 2))) {
      const run = await playListedScenario(name, seed);
      expectWay(way, run);
      expect(storesOf(run).map(({ missing, loss }) => [missing, loss])).toEqual([
        [0, 'none'],
        [0, 'none'],
      ]);
    }
  },
);

describe('a lost home', () => {
  test('a strongly consistent table loses no data when home is lost', async () => {
    const run = await playListedScenario('strongly-consistent-table');
    expect([run.result.rpo_s, store(run, 'dynamodb-table')?.missing]).toEqual([0, 0]);
  });
  test('the data loss of a bucket without replication metrics is reported as not measured', async () => {
    const run = await playListedScenario('replication-metrics-off');
    expect([run.result.rpo_s, store(run, 's3-bucket')?.loss]).toEqual([null, 'not-measured']);
    expect(store(run, 's3-bucket')?.how).toContain('Metrics: { Status: Enabled }');
  });
});

describe('data loss that only home could measure', () => {
  const texts = ({ world }: Run): string =>
    JSON.stringify(world.slack.workspace.messages.in(world.config.slack.channel).map(({ revisions }) => revisions));

  test('failed S3 replication makes a forced promote’s data loss unknown', async () => {
    const run = await playListedScenario('copies-failed');
    expect([run.result.rpo_s, store(run, 's3-bucket')?.loss]).toEqual([null, 'not-measured']);
    expect(texts(run)).toMatch(/failed copies of bucket shop-photos-use1.*--description muster\/shop-photos-use1/);
    expect(texts(run)).toMatch(/Data loss:[^"]*S3 could not copy \d+ objects/);
    expect(texts(run)).not.toContain('delivers them when it recovers');
  });
  test('the plan of a forced promote says that the replication rule covers only one prefix', async () => {
    const run = await playListedScenario('partial-replication-rule');
    expect([run.result.rpo_s, store(run, 's3-bucket')?.loss]).toEqual([null, 'not-measured']);
    expect(texts(run)).toMatch(/Data loss:[^"]*only objects under thumbnails\/ are copied/);
  });
});

describe('a table that only one region may write to', () => {
  test.each(['one-region-table', 'one-region-comes-home'])(
    'the regions make no conflicting writes to a single-writer table during a move: %s',
    async (name) => {
      const { result } = await playListedScenario(name);
      expect([result.outcome, result.violations]).toEqual(['succeeded', []]);
      expect(result.data?.find(({ kind }) => kind === 'dynamodb-table')).toMatchObject({ late: 0, missing: 0 });
      expect(result.steps.find(({ id }) => id === 'stop-writes')?.outcome).toBe('done');
    },
  );
  test('an abort restarts home’s services if they were stopped for a single-writer table', async () => {
    const { result, world } = await playListedScenario('one-region-aborted');
    expect(world.services.ecs.runningTasks('us-east-1', 'shop', 'web').length).toBeGreaterThanOrEqual(6);
    expect([result.outcome, result.violations]).toEqual(['aborted', []]);
  });
});
