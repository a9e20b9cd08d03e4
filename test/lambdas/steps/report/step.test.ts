import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { requireOperation } from '../../../../lambdas/runner/step-events.ts';
import { report } from '../../../../lambdas/steps/report/step.ts';
import { buildTestConfig, eventAt, listRequestEvents, OPERATION_ID, timeAt } from '../../../core/fixture.ts';
import { fakeAws } from '../../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';
import { approvedAt, FORCED_PROMOTE } from '../../reconciler/operations.ts';
import { observer } from '../../stub-placement.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { stepDone } from '../fixture.ts';

beforeEach(() => {
  fakeNetwork.resolve = () => new Error('no resolver answers');
  stubNetwork();
  fakeAws({});
});
afterEach(() => vi.restoreAllMocks());

async function reportAfter(plan: Plan, events: readonly ReturnType<typeof eventAt>[]): Promise<Operation['ended']> {
  const ledger = createMemoryLedger({ now: () => timeAt(100) });
  ledger.put(ledger.app('shop'), {
    type: 'operation-started',
    by: 'ana',
    data: { operation: OPERATION_ID, by: 'ana' },
  });
  for (const { event } of [...listRequestEvents(plan, FORCED_PROMOTE.facts), ...approvedAt(60), ...events])
    ledger.put(ledger.op(OPERATION_ID), event);
  const getNow_ms = (): number => Date.parse(timeAt(100));
  const deps = {
    config: buildTestConfig(),
    environment: ENVIRONMENT,
    ledger,
    observer,
    getNow_ms,
    createNonce: () => 'n',
  };
  await report({ operation: OPERATION_ID, step: 'report' }, deps);
  return (await requireOperation(deps, OPERATION_ID)).ended;
}

const promoted = (standalone: boolean) =>
  stepDone('promote-database', 80, 'done', { by: null, copiedUntil: null, why: '', ...(standalone && { standalone }) });

test.each([
  ['detach', true],
  ['detach', false],
  ['failover', true],
  ['failover', false],
] as const)('the report of a %s mentions a new database address only if detached (%s)', async (method, isDetached) => {
  const { database } = FORCED_PROMOTE.plan;
  if (database.method === 'none') expect.unreachable();
  const plan = { ...FORCED_PROMOTE.plan, database: { ...database, method } };
  const end = await reportAfter(plan, [promoted(isDetached), stepDone('verify', 90)]);
  expect(end?.report?.toDo.join().includes('new database address')).toBe(isDetached);
});

test.each([
  ['skipped', 'the writer of shop moved to us-west-2, but its users were not moved'],
  ['done', 'shop was moved to us-west-2 and not verified'],
] as const)('an unverified move’s report says whether users moved (switch-traffic %s)', async (outcome, why) => {
  const events = [promoted(false), stepDone('switch-traffic', 85, outcome), stepDone('verify', 90, 'skipped')];
  expect(await reportAfter(FORCED_PROMOTE.plan, events)).toMatchObject({
    outcome: 'failed',
    why: expect.stringContaining(why),
  });
});

test('the report lists unconfirmed workers as a follow-up task', async () => {
  const workers = stepDone('switch-workers', 85, 'unconfirmed', undefined, 'no answer');
  const end = await reportAfter(FORCED_PROMOTE.plan, [promoted(false), workers, stepDone('verify', 90)]);
  expect(end?.report?.toDo).toContain(
    'check that the workers run in us-west-2. Muster could not confirm it (no answer)',
  );
});

test.each([
  [{ kind: 'some-workers-started', workers: ['nightly'], services: [] }, ['hourly']],
  [{ kind: 'workers-started' }, []],
] as const)('a worker that the reconciler has started needs no follow-up: %j', async (note, expected) => {
  const idle = ['nightly', 'hourly'].map((worker) => ({ worker, why: 'Updating' }));
  const end = await reportAfter(FORCED_PROMOTE.plan, [
    promoted(false),
    stepDone('switch-workers', 85, 'unconfirmed', { stranded: [], idle }),
    eventAt({ type: 'step-noted', by: 'muster:reconciler', data: { step: 'switch-workers', note } }, 88),
    stepDone('verify', 90),
  ]);
  expect(end?.report?.toDo.flatMap((toDo) => /^start the worker (\w+)/.exec(toDo)?.[1] ?? [])).toEqual(expected);
});
