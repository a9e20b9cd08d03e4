import { expect, test } from 'vitest';
import { toTerminalText } from '../../../client/markup.ts';
import type { Stream } from '../../../core/base/streams.ts';
import type { HistoryData } from '../../../core/report/history.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import { queryHistory } from '../../../lambdas/report/history.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { buildTestConfig, castVote, eventAt, listRequestEvents, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { approvedAt, FORCED_PROMOTE, operationEnded } from '../reconciler/operations.ts';

const idOf = (nth: number): string => `promote-shop-20261120-2314-${String(nth).padStart(5, '0')}`;

/** The ledger with so many operations of an application, each with its streams. */
function ledgerWith(count: number, of = 'shop', start_s = 0): MemoryLedger {
  let at = timeAt(0);
  const ledger = createMemoryLedger({ now: () => at });
  const put = (stream: Stream, events: readonly ReturnType<typeof eventAt>[], offset_s: number): void => {
    for (const one of events) {
      at = new Date(Date.parse(one.at) + offset_s * 1000).toISOString();
      ledger.put(stream, one.event);
    }
  };
  const refused = castVote('ana', 'approve', 20, FORCED_PROMOTE.plan, { accepted: false });
  for (let nth = 1; nth <= count; nth += 1) {
    const id = idOf(nth);
    const offset_s = start_s + nth * 86_400;
    put(
      ledger.app(of),
      [eventAt({ type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } }, 0)],
      offset_s,
    );
    put(
      ledger.op(id),
      [
        ...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts),
        ...approvedAt(65),
        operationEnded('failed', 305),
      ],
      offset_s,
    );
    put(ledger.vote(id), [refused, castVote('bo', 'approve', 59, FORCED_PROMOTE.plan)], offset_s);
  }
  return ledger;
}

async function asked(ledger: Ledger, page = 1, application: string | null = 'shop', of = buildTestConfig()) {
  const context = { config: of, environment: ENVIRONMENT, ledger };
  for await (const { data, text } of queryHistory(context, {
    name: 'history',
    application: application ?? undefined,
    page,
  })) {
    return { data: data as HistoryData, text };
  }
  throw new Error('it answers');
}

test('each operation shows requester, approvers, duration and refused votes', async () => {
  const { data, text } = await asked(ledgerWith(1));
  expect(data).toMatchObject({ application: 'shop', page: 1, pages: 1, total: 1 });
  const [only] = data.operations;
  expect(only).toMatchObject({
    id: idOf(1),
    kind: 'promote',
    nature: 'real',
    requester: 'Ana Souza',
    approvedBy: ['Ana Souza', 'Bo Larsen'],
    approval_s: 60,
    took_s: 300,
    outcome: 'failed',
    recovery_s: null,
  });
  expect(only?.refused).toHaveLength(1);
  expect(text).toMatch(
    /^\*shop: 1 operation, newest first\*\n• .* failed after 5 min \(so it went\); requested by Ana Souza \(home is gone\); approved by Ana Souza, Bo Larsen after 1 min; 1 vote refused\. `promote-shop-/,
  );
  expect(text).toContain(`\`/dr report ${idOf(1)}\``);
});

test('special characters in a person’s name are not rendered as markup', async () => {
  const usual = buildTestConfig();
  const ana = { name: 'x *y* z', slack: [], approver: true };
  const { text } = await asked(ledgerWith(1), 1, 'shop', { ...usual, people: { ...usual.people, ana } });
  expect(text).not.toContain('*y*');
  expect(toTerminalText(text, false)).toContain('requested by x *y* z (home is gone); approved by x *y* z, Bo');
});

test('history marks an operation written by a newer Muster version as unreadable', async () => {
  const ledger = ledgerWith(3);
  const stream = ledger.vote(idOf(2));
  const newer = (ledger.streams.get(stream) ?? []).map((one) => ({ ...one, event: { ...one.event, v: 99 as never } }));
  ledger.streams.set(stream, newer);
  const { data, text } = await asked(ledger);
  expect([data.operations.map(({ id }) => id), data.unreadable]).toEqual([[idOf(3), idOf(1)], [idOf(2)]]);
  expect(text).toContain(`*Not shown:* \`${idOf(2)}\`. A newer Muster`);
});

test('history pages list every operation exactly once, newest first', async () => {
  const ledger = ledgerWith(23);
  const pages = await Promise.all([1, 2, 3].map((page) => asked(ledger, page)));
  const ids = pages.flatMap(({ data }) => data.operations.map(({ id }) => id));
  expect(ids).toEqual(Array.from({ length: 23 }, (_, index) => idOf(23 - index)));
  expect(pages.map(({ text }) => /\/dr history shop \d/.exec(text)?.[0])).toEqual([
    '/dr history shop 2',
    '/dr history shop 3',
    undefined,
  ]);
});

test('a history page beyond the last one is refused', async () => {
  const { data, text } = await asked(ledgerWith(11), 3);
  expect(data).toEqual({ refused: 'no-such-page' });
  expect(text).toMatch(refusalOf('no-such-page', { page: '3', application: 'shop' }));
});

test('history returns an empty list for an empty ledger', async () => {
  const empty = createMemoryLedger({ now: () => timeAt(0) });
  const { data, text } = await asked(empty);
  expect(data).toMatchObject({ total: 0, operations: [] });
  expect(text).toContain('/dr drill shop`');
  expect((await asked(empty, 1, null)).data).toMatchObject({ application: null, total: 0 });
});

test('without an application’s name, the history merges the newest operations of all applications', async () => {
  const ledger = ledgerWith(3);
  const started = { type: 'operation-started', by: 'ana', data: { operation: idOf(1), by: 'ana' } } as const;
  ledger.put(ledger.app('blog'), started);
  const { data, text } = await asked(ledger, 1, null);
  expect(data.operations).toHaveLength(4);
  expect(text).toMatch(/4 .*\n• .*shop/);
});

test('history reads only the requested page out of 10,000 operations', async () => {
  const ledger = ledgerWith(10);
  const [one] = ledger.streams.get(ledger.app('shop')) ?? [];
  if (one === undefined) throw new Error('nothing was started');
  const started = Array.from({ length: 10_000 }, (_, index) => ({
    ...one,
    event: { ...one.event, seq: index + 1, data: { operation: idOf((index % 10) + 1), by: 'ana' } } as typeof one.event,
  }));
  ledger.streams.set(ledger.app('shop'), started);
  const read: string[] = [];
  const counted: Ledger = {
    ...ledger,
    read: () => Promise.reject(new Error('a whole stream of an application is read')),
    readNewest: async (...asked) => {
      const found = await ledger.readNewest(...asked);
      read.push(...found.map(({ event }) => event.id));
      return found;
    },
    readAll: (streams) => {
      read.push(...streams);
      return ledger.readAll(streams);
    },
  };
  const { data, text } = await asked(counted, 500);
  expect(data).toMatchObject({ page: 500, pages: 1000, total: 10_000 });
  expect(data.operations).toHaveLength(10);
  expect(read).toHaveLength(10 + 10 + 3 * 10);
  expect(text.length).toBeLessThan(4_000);
});
