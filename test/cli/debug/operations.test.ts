import { expect, test } from 'vitest';
import { openLedger } from '../../../cli/debug/ledger.ts';
import { type OperationChoice, readOperations } from '../../../cli/debug/operations.ts';
import { serializeListedWords } from '../../../cli/debug/words.ts';
import type { LedgerItem } from '../../../core/ledger/audit.ts';
import { FAILOVER } from '../../core/acts.ts';

const START_MS = Date.parse('2026-11-20T00:00:00Z');
const HOUR_MS = 3_600_000;
const step = 'promote-database';

type Streams = Readonly<Record<string, readonly string[]>>;

const toBody = (type: string, data: unknown, after_ms = 0, v = 12): string =>
  JSON.stringify({ v, type, data, at: new Date(START_MS + after_ms).toISOString() });

/** Returns the published operations, and how many items were read for them. */
async function publish(streams: Streams, choice: Partial<OperationChoice>, applications = ['shop']) {
  let itemCount = 0;
  async function* readPages(bodies: readonly string[], size: number) {
    for (let start = 0; start < bodies.length; start += size) {
      const page = bodies.slice(start, start + size).map((body) => ({ body }) as LedgerItem);
      itemCount += page.length;
      yield page;
    }
  }
  const find = (stream: string) => streams[stream.replace('#us-west-2', '')] ?? [];
  const reader = {
    readItems: (stream: string) => readPages(find(stream), 100),
    readNewestFirst: (stream: string, size: number) => readPages(find(stream).toReversed(), size),
  };
  const ledger = await openLedger(reader, 'us-west-2', applications, START_MS + 2_000 * HOUR_MS);
  const operations = await readOperations(ledger, { ids: [], since: undefined, ...choice }, () => undefined);
  return { ...JSON.parse(serializeListedWords(operations)), itemCount };
}

const ID = 'promote-shop-20261120-0000-0000';
const publishOne = async (...bodies: readonly string[]) =>
  (await publish({ [`op#${ID}`]: bodies }, { ids: [ID] })).list[0];

/** One operation an hour. */
function buildPast(prefix: string, application: string, count: number): Streams {
  const ids = Array.from({ length: count }, (_, hour) => `${prefix}-20261120-0000-${String(hour).padStart(4, '0')}`);
  return Object.fromEntries([
    [`app#${application}`, ids.map((operation, hour) => toBody('operation-started', { operation }, hour * HOUR_MS))],
    ...ids.map((id, hour) => [`op#${id}`, [toBody('step-started', { step }, hour * HOUR_MS)]]),
  ]);
}

test('of a long past, it reads only the last ten operations and the last self-test', async () => {
  const past = { ...buildPast('drill-shop', 'shop', 1_000), ...buildPast('self-test', 'self-test', 2_000) };
  const { list, hasMore, itemCount } = await publish(past, {});
  expect(list.map(({ kind }: { kind: string }) => kind)).toEqual([...Array(10).fill('drill'), 'self-test']);
  expect([list[0].age_minutes, list[0].application, hasMore, itemCount]).toEqual([1_001 * 60, 1, true, 23]);
});

test('--since takes the operations from then on, and at most 100', async () => {
  const past = buildPast('drill-shop', 'shop', 120);
  const recent = await publish(past, { since: new Date(START_MS + 100 * HOUR_MS).toISOString() });
  const all = await publish(past, { since: '2020-01-01' });
  expect([recent.list.length, recent.hasMore, all.list.length, all.hasMore]).toEqual([20, false, 100, true]);
});

test('without muster.yaml, the ledger names the applications', async () => {
  const deployed = { 'shape#_deployment': [toBody('applications-deployed', { names: ['blog', 'shop'] })] };
  const { list } = await publish({ ...deployed, ...buildPast('drill-shop', 'shop', 1) }, {}, []);
  expect(list).toMatchObject([{ kind: 'drill', application: 2 }]);
});

test('a refused call has its code, the denied action and the type of policy', async () => {
  const error =
    'AccessDenied: User: arn:aws:sts::111122223333:assumed-role/a/b is not authorized to perform: rds:FailoverGlobalCluster on resource: shop because no permissions boundary allows it';
  const { timeline } = await publishOne(toBody('step-refused', { step, act: FAILOVER, error }));
  const denial = { code: 'AccessDenied', deniedAction: 'rds:FailoverGlobalCluster', deniedBy: 'permissions-boundary' };
  expect(timeline).toEqual([
    { at_s: 0, event: 'step-refused', step, act: 'move-writer', method: 'failover', ...denial },
  ]);
});

test('the database’s statuses keep their order, without the names beside them', async () => {
  const says =
    'global cluster failing-over (pending), standby cluster modifying, 1 instance (shop-available rebooting)';
  const { timeline } = await publishOne(toBody('database-observed', { step, writer: null, movement: 'moving', says }));
  expect(timeline[0].statuses).toEqual(['failing-over', 'pending', 'modifying', 'rebooting']);
});

test('an event of version 2 is translated, and one of a newer Muster keeps its known words', async () => {
  const { timeline } = await publishOne(
    toBody('step-acting', { step, action: 'failover of shop to shop-west' }, 0, 2),
    toBody('step-done', { step: 'new-step', outcome: 'done', detail: '' }, 1_500, 99),
  );
  expect(timeline).toEqual([
    { at_s: 0, event: 'step-acting', step, act: 'move-writer', method: 'failover' },
    { at_s: 1.5, event: 'step-done', step: '*', outcome: 'done' },
  ]);
});

test('damaged events are counted, and put no key into the file', async () => {
  const operation = await publishOne(
    '{"v":',
    'null',
    toBody('step-acting', { step }),
    toBody('step-started', { step: { billing: 1 } }),
  );
  expect([operation.damagedEvents, operation.timeline]).toEqual([3, [{ at_s: 0, event: 'step-started' }]]);
});

test('a repeated line is counted, and a very long operation keeps its beginning and its end', async () => {
  const looks = Array(50).fill(toBody('step-looked', { step, says: 'waiting' }));
  const rounds = Array.from({ length: 1_500 }, (_, round) => toBody('approval-asked', { round }));
  const { timeline, omittedLines } = await publishOne(...looks, ...rounds);
  expect([timeline[0].times, timeline.at(-1).round, timeline.length, omittedLines]).toEqual([50, 1_499, 1_000, 501]);
});
