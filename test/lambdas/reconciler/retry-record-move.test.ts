import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { retryRecordSetMove } from '../../../lambdas/reconciler/retry-record-move.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop } from '../../core/fixture.ts';
import { AT_HOME, AWAY } from '../../core/placed.ts';
import { type FakeAwsAnswer, fakeAws, listCallNames, listInputs, timeoutError } from '../aws.ts';
import { stepDone as stepEnded } from '../steps/fixture.ts';
import { lifted as seenBackHome } from '../steps/promotion-events.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, fenceLiftedAt, fenceStepDone, noReturnAt, operationEnded } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

beforeEach(() => {
  stubPlacement({ ...AWAY, users: ['us-east-1'] });
});
afterEach(() => vi.restoreAllMocks());

const { traffic } = getShop();
const app = { ...getShop(), traffic: recordTraffic(traffic) };
const primary = (target: string): FakeAwsAnswer => ({
  ResourceRecordSets: [
    {
      Name: `${traffic.record}.`,
      Type: 'A',
      SetIdentifier: 'a',
      Failover: 'PRIMARY',
      HealthCheckId: 'h',
      AliasTarget: { DNSName: `${target}.`, HostedZoneId: 'Z', EvaluateTargetHealth: true },
    },
  ],
});
const WRITES = { ChangeResourceRecordSets: {} };
const left = { pinned: false, recordsLeft: true };
const past = [...approvedAt(60), fenceStepDone('unreachable', 70), noReturnAt(80)];
const promoted = [...past, stepEnded('switch-traffic', 300, 'adopted', left), operationEnded('succeeded', 400)];

describe('retryRecordSetMove', () => {
  test('applies a deferred DNS change once Route 53 answers', async () => {
    const { run, listNewEvents, listNewEventTypes } = await setUpReconciler(promoted, 460);
    const calls = fakeAws({ ListResourceRecordSets: primary(traffic.home.target), ...WRITES });
    await run(retryRecordSetMove, { app });
    expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject([
      { ChangeBatch: { Changes: [{ ResourceRecordSet: { Failover: 'PRIMARY' } }] } },
    ]);
    expect(JSON.stringify(listInputs(calls, 'ChangeResourceRecordSets'))).not.toContain('HealthCheckId');
    expect(listNewEvents()).toMatchObject([
      {
        type: 'fence-acting',
        data: { change: { sets: [{ before: { AliasTarget: { EvaluateTargetHealth: true } } }] } },
      },
    ]);
    fakeAws({ ListResourceRecordSets: primary(traffic.standby.target) });
    await run(retryRecordSetMove, { app });
    await run(retryRecordSetMove, { app });
    expect(listNewEventTypes()).toEqual(['fence-acting', 'step-noted']);
  });
  test('applies a deferred DNS change after the fence was lifted', async () => {
    const { run } = await setUpReconciler([...promoted, fenceLiftedAt(450)], 460);
    const calls = fakeAws({ ...WRITES, ListResourceRecordSets: primary(traffic.home.target) });
    await run(retryRecordSetMove, { app });
    expect(listInputs(calls, 'ChangeResourceRecordSets')).toHaveLength(1);
  });
  test('postpones a deferred DNS change while Route 53 does not answer', async () => {
    const { run, listNewEventTypes } = await setUpReconciler(promoted, 460);
    const calls = fakeAws({ ListResourceRecordSets: timeoutError() });
    await run(retryRecordSetMove, { app });
    expect([listCallNames(calls), listNewEventTypes()]).toEqual([['us-east-1 ListResourceRecordSets'], []]);
  });
  test.each([
    ['the writer is home again', promoted, AT_HOME, false],
    ['the fence was lifted and home serves', [...promoted, seenBackHome(450)], AWAY, false],
    ['a newer operation has the lock', promoted, AWAY, true],
  ])('does not apply a deferred DNS change if %s', async (_, events, where, isTaken) => {
    stubPlacement(where);
    const { run, takeLock } = await setUpReconciler(events, 460);
    const calls = fakeAws({ ...WRITES, ListResourceRecordSets: primary(traffic.home.target) });
    if (isTaken) takeLock();
    await run(retryRecordSetMove, { app });
    expect(listInputs(calls, 'ChangeResourceRecordSets')).toEqual([]);
  });
});
