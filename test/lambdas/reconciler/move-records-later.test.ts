import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { retryRecordSetMove } from '../../../lambdas/reconciler/move-records-later.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { shop } from '../../core/fixture.ts';
import { AT_HOME, AWAY } from '../../core/placed.ts';
import { type Answer, fakeAws, inputsOf, namesOf, silence } from '../aws.ts';
import { place } from '../place.ts';
import { ended as stepEnded } from '../steps/fixture.ts';
import { lifted as seenBackHome } from '../steps/promotion-events.ts';
import { found } from './found.ts';
import { approvedBy, end, fenceStep, lifted, noReturn } from './operations.ts';

beforeEach(() => {
  place({ ...AWAY, users: ['us-east-1'] });
});
afterEach(() => vi.restoreAllMocks());

const { traffic } = shop();
const app = { ...shop(), traffic: recordTraffic(traffic) };
const primary = (target: string): Answer => ({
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
const past = [...approvedBy(60), fenceStep('unreachable', 70), noReturn(80)];
const promoted = [...past, stepEnded('switch-traffic', 300, 'adopted', left), end('succeeded', 400)];

describe('retryRecordSetMove', () => {
  test('applies a deferred DNS change once Route 53 answers', async () => {
    const { run, told, types } = await found(promoted, 460);
    const calls = fakeAws({ ListResourceRecordSets: primary(traffic.home.target), ...WRITES });
    await run(retryRecordSetMove, { app });
    expect(inputsOf(calls, 'ChangeResourceRecordSets')).toMatchObject([
      { ChangeBatch: { Changes: [{ ResourceRecordSet: { Failover: 'PRIMARY' } }] } },
    ]);
    expect(JSON.stringify(inputsOf(calls, 'ChangeResourceRecordSets'))).not.toContain('HealthCheckId');
    expect(told()).toMatchObject([
      {
        type: 'fence-acting',
        data: { change: { sets: [{ before: { AliasTarget: { EvaluateTargetHealth: true } } }] } },
      },
    ]);
    fakeAws({ ListResourceRecordSets: primary(traffic.standby.target) });
    await run(retryRecordSetMove, { app });
    await run(retryRecordSetMove, { app });
    expect(types()).toEqual(['fence-acting', 'step-noted']);
  });
  test('applies a deferred DNS change after the fence was lifted', async () => {
    const { run } = await found([...promoted, lifted(450)], 460);
    const calls = fakeAws({ ...WRITES, ListResourceRecordSets: primary(traffic.home.target) });
    await run(retryRecordSetMove, { app });
    expect(inputsOf(calls, 'ChangeResourceRecordSets')).toHaveLength(1);
  });
  test('postpones a deferred DNS change while Route 53 does not answer', async () => {
    const { run, types } = await found(promoted, 460);
    const calls = fakeAws({ ListResourceRecordSets: silence() });
    await run(retryRecordSetMove, { app });
    expect([namesOf(calls), types()]).toEqual([['us-east-1 ListResourceRecordSets'], []]);
  });
  test.each([
    ['the writer is home again', promoted, AT_HOME, false],
    ['the fence was lifted and home serves', [...promoted, seenBackHome(450)], AWAY, false],
    ['a newer operation has the lock', promoted, AWAY, true],
  ])('does not apply a deferred DNS change if %s', async (_, events, where, isTaken) => {
    place(where);
    const { run, taken } = await found(events, 460);
    const calls = fakeAws({ ...WRITES, ListResourceRecordSets: primary(traffic.home.target) });
    if (isTaken) taken();
    await run(retryRecordSetMove, { app });
    expect(inputsOf(calls, 'ChangeResourceRecordSets')).toEqual([]);
  });
});
