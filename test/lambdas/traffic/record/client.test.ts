import { afterEach, describe, expect, test, vi } from 'vitest';
import type { RecordSet } from '../../../../core/aws/record-sets.ts';
import { requireZone } from '../../../../core/base/config/traffic-zone.ts';
import { buildTestConfig } from '../../../core/fixture.ts';
import { clientError, type FakeAwsCall, fakeAws, listInputs, serverError, timeoutError } from '../../aws.ts';
import { FIRST_TRY } from '../../steps/switch-change.ts';
import { applyChanges, leaveHome, listBestEffortMarks, returnHome } from '../fixture.ts';

afterEach(() => vi.restoreAllMocks());

const { blog: app } = buildTestConfig().applications;
if (app === undefined) throw new Error('muster.yaml has no application blog');
const { home, standby } = requireZone(app.traffic);
const alias = ({ target, zoneId }: typeof home, EvaluateTargetHealth: boolean): RecordSet => ({
  Name: 'blog.example.com.',
  Type: 'A',
  AliasTarget: { DNSName: target, HostedZoneId: zoneId, EvaluateTargetHealth },
});
const [before, after] = [alias(home, true), alias(standby, false)];
const elsewhere = alias({ target: 'd1.cloudfront.net', zoneId: 'ZCDN' }, false);
const unwritable = { ...before, SetIdentifier: 'a', MultiValueAnswer: true };
const sets = [{ before, after }];
const [away, back] = [leaveHome(app), returnHome(app, sets)];
const change = {
  resource: { kind: 'record', name: 'blog.example.com' },
  region: 'global',
  before: { 'blog.example.com A': home.target },
  after: standby.target,
  sets,
} as const;

const fakeZone = (answer: RecordSet | Error) =>
  fakeAws({
    ListResourceRecordSets: answer instanceof Error ? answer : { ResourceRecordSets: [answer] },
    ChangeResourceRecordSets: { ChangeInfo: { Id: '/change/C1' } },
  });
const expectWrites = (calls: readonly FakeAwsCall[], written: readonly RecordSet[]): void =>
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject(
    written.map((ResourceRecordSet) => ({ ChangeBatch: { Changes: [{ ResourceRecordSet }] } })),
  );

describe('DNS record changes', () => {
  test.each([
    ['promote', before, after, true, away],
    ['failback', after, before, undefined, back],
  ])(
    'a %s updates the DNS record and saves the Route 53 change id',
    async (_, now, written, isDeferrable, { client, move }) => {
      const calls = fakeZone(now);
      const recordRoute53Acceptance = vi.fn(async () => undefined);
      const state = await client.observe(move, { ...FIRST_TRY, recordRoute53Acceptance });
      expect([state.isSet, state.changes.map((one) => one.isDeferrable)]).toEqual([false, [isDeferrable]]);
      expect(state.changes[0]?.change).toMatchObject({ after: written.AliasTarget?.DNSName, sets: [{ before: now }] });
      expectWrites(calls, []);
      await applyChanges(state);
      expectWrites(calls, [written]);
      expect(recordRoute53Acceptance.mock.calls).toEqual([['/change/C1']]);
    },
  );
  test.each([
    ['promote', after, away],
    ['failback', before, back],
  ])('a %s makes no DNS change when the record already points to the destination', async (_, now, { client, move }) => {
    fakeZone(now);
    expect(await client.observe(move, FIRST_TRY)).toEqual({ isSet: true, changes: [], detailSuffix: '' });
  });
  test('a failback reports a manually edited DNS record instead of overwriting it', async () => {
    fakeZone(elsewhere);
    const fault = expect.stringContaining(`Point it to ${home.target} in Route 53`);
    expect(await back.client.observe(back.move, FIRST_TRY)).toMatchObject({ isSet: false, changes: [], fault });
  });
  // The TTL of 60 s, and two minutes.
  test.each([
    [undefined, true, false],
    [160, false, true],
    [161, false, false],
    [161, true, true],
  ])(
    'whether a DNS change accepted %s s ago (traffic moved: %s) is trusted without rereading: %s',
    async (ago_s, arrived, isTrusted) => {
      const calls = fakeZone(before);
      const progress = { ...FIRST_TRY, recordChangeAcceptedAgo_s: ago_s, haveUsersArrived: async () => arrived };
      const { isSet } = await away.client.observe(away.move, progress);
      expect([isSet, calls.length]).toEqual([isTrusted, isTrusted ? 0 : 1]);
    },
  );
  test('a DNS record managed by another tool is reread after traffic has moved', async () => {
    fakeZone(before);
    const progress = { ...FIRST_TRY, recordChangeAcceptedAgo_s: 40, haveUsersArrived: async () => true };
    expect((await away.client.observe(away.move, { ...progress, hasOtherOwner: true })).isSet).toBe(false);
  });
});

describe('a Route 53 API that does not return the record sets', () => {
  test.each([timeoutError(), serverError(), clientError('Throttling')])(
    'the traffic switch waits when Route 53 is temporarily unavailable: %s',
    async (error) => {
      fakeZone(error);
      expect(await away.client.observe(away.move, FIRST_TRY)).toMatchObject({
        changes: [],
        apiProblem: expect.any(String),
      });
    },
  );
  test('the traffic switch throws when Route 53 denies reading the records', async () => {
    fakeZone(clientError('AccessDenied'));
    await expect(away.client.observe(away.move, FIRST_TRY)).rejects.toThrow(/blog\.example\.com points: AccessDenied/);
  });
  test.each([timeoutError(), clientError('AccessDenied')])(
    'a failed read is ignored once Route 53 has accepted the DNS change: %s',
    async (error) => {
      fakeZone(error);
      expect(await away.client.observe(away.move, { ...FIRST_TRY, recordChangeAcceptedAgo_s: 500 })).toEqual({
        isSet: true,
        changes: [],
        detailSuffix: expect.stringContaining('not looked at'),
      });
    },
  );
});

describe('an early switch', () => {
  test('an early DNS switch saves the previous record set for rollback', async () => {
    const calls = fakeZone(before);
    const state = await away.client.observeEarlySwitch(away.move);
    expect(state.changes.map((one) => one.change)).toEqual([change]);
    await applyChanges(state);
    expectWrites(calls, [after]);
  });
  test.each([
    [timeoutError(), 'Route 53 does not answer'],
    [unwritable, 'move it by hand'],
  ])('an early DNS switch is skipped if the records cannot be read or written (%#)', async (answer, says) => {
    fakeZone(answer);
    const fault = expect.stringContaining(says);
    expect(await away.client.observeEarlySwitch(away.move)).toMatchObject({ isSet: false, changes: [], fault });
  });
  test.each([
    ['the standby', after, [before]],
    ['home', before, []],
  ])('undoing an early DNS switch leaves the record pointing home when it pointed to %s', async (_, now, written) => {
    const calls = fakeZone(now);
    await away.client.routeHome(change);
    expectWrites(calls, written);
  });
  test('undoing an early DNS switch does not overwrite a manually edited record', async () => {
    const calls = fakeZone(elsewhere);
    await expect(away.client.routeHome(change)).rejects.toThrow(`Point it to ${home.target} by hand`);
    expectWrites(calls, []);
  });
});

test.each([
  ['leads home', before, [change]],
  ['was moved', after, []],
  ['cannot be written', unwritable, undefined],
  ['cannot be read', timeoutError(), undefined],
])('observeDeferredChanges reports the outstanding DNS changes for a record that %s', async (_, answer, changes) => {
  fakeZone(answer);
  expect((await away.client.observeDeferredChanges?.())?.map((one) => one.change)).toEqual(changes);
});

test('a DNS preview shows the new record sets or why they cannot be written', async () => {
  const preview = ({ client, move }: typeof away, set: RecordSet) => client.preview([set], move);
  expect(await preview(away, before)).toMatchObject({ fault: undefined, setsToDestination: [after] });
  expect(await preview(back, after)).toMatchObject({ fault: undefined, setsToDestination: [before] });
  expect((await preview(away, unwritable)).fault).toContain('multivalue');
  expect((await preview(back, elsewhere)).fault).toContain('changed by hand');
});

test.each([
  ['us-east-1', true],
  ['us-east-2', false],
])('Route 53 calls are best effort only in the reconciler or when leaving us-east-1: %s', async (region, isLeft) => {
  fakeZone(before);
  const { client, move } = leaveHome({ ...app, home: region });
  await applyChanges(await client.observe(move, FIRST_TRY));
  await applyChanges(await client.observeEarlySwitch(move));
  await applyChanges({ changes: (await client.observeDeferredChanges?.()) ?? [] });
  expect(listBestEffortMarks()).toEqual([isLeft, isLeft, isLeft, isLeft, true, true]);
});

test.each([
  ['promote', before, true, away],
  ['promote', after, false, away],
  ['promote', timeoutError(), false, away],
  ['failback', after, true, back],
  ['failback', before, false, back],
  ['failback', { ...after, SetIdentifier: 'standby', Weight: 10 }, false, back],
])('detects whether the DNS record was reverted after a %s (%#)', async (_, now, isBack, { client, move }) => {
  fakeZone(now);
  expect((await client.reversalDetector?.findReversal(move)) !== undefined).toBe(isBack);
});
