import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { known } from '../../core/base/observed.ts';
import type { Stream } from '../../core/base/streams.ts';
import { parseStoredEvent } from '../../core/ledger/stored.ts';
import { loadConfigFile } from '../../infra/config-file.ts';
import { runStep } from '../../lambdas/runner/run.ts';
import { promoteDatabase } from '../../lambdas/steps/promote-database/step.ts';
import { listMembers, observedDatabase } from '../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../lambdas/memory-ledger.ts';

const OPERATION = 'promote-shop-20261120-0302-e6dd';
const OP: Stream = `op#us-west-2#${OPERATION}`;
const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

/** The ledger that the first released version had written by then. */
function leftAt(time: string) {
  const records = read('ledger.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { readonly body: string; readonly mac: string })
    .map((one) => ({ ...one, event: parseStoredEvent(one.body) }))
    .filter(({ event }) => event.at <= time);
  return new Map(groupBy(records, ({ event }) => event.stream as Stream));
}

/** Muster was deployed, and its first look shows `seen`. */
async function goOn(time: string, seen: DatabaseObserved) {
  const ledger = createMemoryLedger({ now: () => time, streams: leftAt(time), isGenuine: async () => true });
  const called: unknown[] = [];
  const step = {
    ...promoteDatabase,
    observe: async () => ({ database: known(seen), homeFence: undefined }),
    perform: async (action: unknown) => {
      called.push(action);
    },
  };
  const config = loadConfigFile(join(import.meta.dirname, 'muster.yaml'));
  const world = { config, environment: ENVIRONMENT, ledger, getNow_ms: () => Date.parse(time), createNonce: () => 'n' };
  const before = ledger.streams.get(OP)?.length ?? 0;
  const { status } = await runStep(step, { operation: OPERATION, step: 'promote-database' }, world);
  return {
    status,
    called,
    told: ledger.streams
      .get(OP)
      ?.slice(before)
      .map(({ event }) => event),
  };
}

test('a plan approved before the upgrade is carried out, with one failover call', async () => {
  const { status, called, told } = await goOn('2026-11-20T03:03:30.300Z', observedDatabase());
  expect([status, called.length]).toEqual(['again', 1]);
  expect(told).toMatchObject([
    { type: 'step-acting', v: 13, data: { act: { kind: 'move-writer', method: 'failover' } } },
    { type: 'step-accepted' },
  ]);
});

test('a failover called before the upgrade is followed until it completes', async () => {
  const calledBefore = '2026-11-20T03:03:30.800Z';
  expect(await goOn(calledBefore, observedDatabase({ status: 'failing-over' }))).toMatchObject({
    status: 'again',
    called: [],
  });
  const { status, called, told } = await goOn(calledBefore, observedDatabase({ members: listMembers('standby') }));
  expect([status, called]).toEqual(['done', []]);
  expect(told).toContainEqual(
    expect.objectContaining({
      type: 'step-done',
      data: expect.objectContaining({ outcome: 'done', data: expect.objectContaining({ by: 'failover' }) }),
    }),
  );
});
