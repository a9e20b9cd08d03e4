import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Change } from '../../../../core/aws/changes.ts';
import { formatFlagUri } from '../../../../core/base/resources.ts';
import type { SwitchProgress } from '../../../../lambdas/traffic/client.ts';
import { getSwitchCheck, getTrafficReader } from '../../../../lambdas/traffic/kinds.ts';
import { getShop, HOME, STANDBY } from '../../../core/fixture.ts';
import { clientError, fakeAws, listCallNames, listInputs, timeoutError } from '../../aws.ts';
import { FIRST_TRY } from '../../steps/switch-change.ts';
import { applyChanges, leaveHome, listBestEffortMarks, returnHome } from '../fixture.ts';

afterEach(() => vi.restoreAllMocks());

const app = getShop();
const { traffic } = app;
if (traffic.strategy !== 'stop') throw new Error('the shop has another strategy');
const [away, back] = [leaveHome(app), returnHome(app)];
const FLAG = { Bucket: traffic.flag.bucket, Key: traffic.flag.key };
const CHECK = { HealthCheckId: traffic.healthCheckId };
const flagResource = { kind: 'flag', name: formatFlagUri(traffic.flag) } as const;
const checkResource = { kind: 'health-check', name: traffic.healthCheckId } as const;
const MODES = {
  watching: { Disabled: false, Inverted: true },
  pinned: { Disabled: true, Inverted: true },
  'held-home': { Disabled: true, Inverted: false },
  silent: undefined,
};

const fakeSwitch = (hasFlag: boolean, mode: keyof typeof MODES = 'watching') =>
  fakeAws({
    HeadObject: hasFlag ? {} : clientError('NotFound'),
    GetHealthCheck: mode === 'silent' ? timeoutError() : { HealthCheck: { HealthCheckConfig: MODES[mode] } },
    PutObject: {},
    DeleteObject: {},
    UpdateHealthCheck: mode === 'silent' ? timeoutError() : {},
  });
const changedFrom = (value: string, ago_s: number | undefined): SwitchProgress => ({
  ...FIRST_TRY,
  getTimeSinceChangeFrom_s: (previous) => (previous === value ? ago_s : undefined),
});

describe('the `stop` traffic strategy in a promote', () => {
  test.each(['observe', 'observeEarlySwitch'] as const)(
    '%s creates the missing S3 flag in the standby region',
    async (method) => {
      const calls = fakeSwitch(false);
      const state = await away.client[method](away.move, FIRST_TRY);
      const change = { resource: flagResource, region: STANDBY, before: 'absent', after: 'present' };
      expect(state).toMatchObject({ isSet: false, changes: [{ act: { kind: 'put-flag' }, change }] });
      expect(state.changes[0]?.isBestEffort).toBeUndefined();
      await applyChanges(state);
      expect(calls).toMatchObject([
        { name: 'HeadObject', region: STANDBY, input: FLAG },
        { name: 'PutObject', region: STANDBY, input: { ...FLAG, Body: 'op-1' } },
      ]);
    },
  );
  test('an early traffic switch is undone by deleting only the S3 flag', async () => {
    const calls = fakeSwitch(true);
    expect(await away.client.observeEarlySwitch(away.move)).toMatchObject({ isSet: true, changes: [] });
    await away.client.routeHome({ resource: flagResource, region: STANDBY, before: 'absent', after: 'present' });
    expect(calls.slice(1)).toEqual([{ name: 'DeleteObject', region: STANDBY, input: FLAG }]);
  });
  test.each([clientError('Forbidden'), timeoutError()])(
    'an unreadable S3 flag throws instead of counting as missing: %s',
    async (HeadObject) => {
      fakeAws({ HeadObject });
      await expect(away.client.observe(away.move, FIRST_TRY)).rejects.toBe(HeadObject);
    },
  );
  test.each(['watching', 'silent'] as const)(
    'once the S3 flag exists, forcing the health check unhealthy is best effort (check: %s)',
    async (mode) => {
      const calls = fakeSwitch(true, mode);
      const state = await away.client.observe(away.move, { ...FIRST_TRY, haveUsersArrived: async () => true });
      const change = { resource: checkResource, region: 'global', before: 'watching', after: 'pinned' };
      expect(state).toMatchObject({ isSet: true, changes: [{ isBestEffort: true, change }] });
      await applyChanges(state);
      expect(calls.slice(1)).toEqual([
        { name: 'UpdateHealthCheck', region: 'us-east-1', input: { ...CHECK, ...MODES.pinned } },
      ]);
    },
  );
  test.each([
    [false, 150, 'held-home', 'not pinned yet', 0],
    [false, undefined, 'held-home', 'not pinned yet', 0],
    [false, 151, 'held-home', 'keeps users at home', 1],
    [false, 151, 'watching', 'not pinned yet', 1],
    [false, 151, 'silent', 'not pinned yet', 1],
    [false, 151, 'pinned', 'is pinned', 1],
    [true, 151, 'held-home', 'not pinned yet', 1],
    [true, 5, 'pinned', 'is pinned', 1],
    [true, 5, 'silent', 'not pinned yet', 1],
  ] as const)(
    'with traffic moved: %s, %s s after being forced unhealthy, a `%s` health check is reported as "%s"',
    async (arrived, ago_s, mode, says, reads) => {
      const calls = fakeSwitch(true, mode);
      const state = await away.client.observe(away.move, {
        ...changedFrom('watching', ago_s),
        attemptedActs: [{ kind: 'pin-health-check', healthCheck: traffic.healthCheckId }],
        wasSetAtLastPoll: true,
        haveUsersArrived: async () => arrived,
      });
      expect(state.fault ?? state.detailSuffix).toContain(says);
      expect(state.isSet).toBe(says !== 'keeps users at home');
      expect(state.changes).toHaveLength(says === 'not pinned yet' ? 1 : 0);
      expect(listCallNames(calls)).toEqual(Array(reads).fill('us-east-1 GetHealthCheck'));
    },
  );
});

describe('the `stop` traffic strategy in a failback', () => {
  const flagGoes = { resource: flagResource, region: STANDBY, before: 'present', after: 'absent' };
  const pinGoes = (before: string) => ({ resource: checkResource, region: 'global', before, after: 'watching' });
  test.each([
    [true, 'pinned', [flagGoes, pinGoes('pinned')], false],
    [true, 'watching', [flagGoes], false],
    [false, 'held-home', [pinGoes('held-home')], false],
    [false, 'watching', [], true],
  ] as const)(
    'a failback must remove both the S3 flag and the health check override (flag: %s, check: %s)',
    async (hasFlag, mode, changes, isSet) => {
      fakeSwitch(hasFlag, mode);
      const state = await back.client.observe(back.move, FIRST_TRY);
      expect([state.isSet, state.changes.map(({ change }) => change)]).toEqual([isSet, changes]);
      expect(state.changes.filter(({ isBestEffort }) => isBestEffort)).toEqual([]);
    },
  );
  test('a failback deletes the S3 flag before re-enabling the health check', async () => {
    const calls = fakeSwitch(true, 'pinned');
    await applyChanges(await back.client.observe(back.move, FIRST_TRY));
    expect(calls.slice(2)).toEqual([
      { name: 'DeleteObject', region: STANDBY, input: FLAG },
      { name: 'UpdateHealthCheck', region: 'us-east-1', input: { ...CHECK, ...MODES.watching } },
    ]);
  });
  test('a failback throws when the health check cannot be read', async () => {
    fakeSwitch(false, 'silent');
    await expect(back.client.observe(back.move, FIRST_TRY)).rejects.toThrow('no answer');
  });
  // Four intervals of 10 s, and the TTL of 60 s.
  test.each([
    ['held-home', 99, true],
    ['held-home', 100, false],
    ['pinned', 1, false],
  ])('whether a health check that was `%s` %i s ago is still settling: %s', async (mode, ago_s, isSettling) => {
    fakeSwitch(false);
    expect(await back.client.observe(back.move, changedFrom(mode, ago_s))).toMatchObject({ isSettling });
  });
  test('the S3 flag’s bucket is checked before a promote but not before a failback', async () => {
    const calls = fakeAws({ HeadBucket: clientError('NotFound') });
    expect([await getSwitchCheck(app)(back.move), calls]).toEqual([undefined, []]);
    expect(await getSwitchCheck(app)(away.move)).toEqual({ why: expect.stringContaining(`Create it in ${STANDBY}`) });
    expect(calls).toEqual([{ name: 'HeadBucket', region: STANDBY, input: { Bucket: FLAG.Bucket } }]);
  });
});

test.each([
  [leaveHome, 'own-check', true],
  [leaveHome, undefined, false],
  [returnHome, 'own-check', false],
])(
  'the preview reports automatic DNS failover only for a promote with `homeCheckId` (%#)',
  async (go, homeCheckId, isFailoverAutomatic) => {
    const { client, move } = go({ ...app, traffic: { ...traffic, ...(homeCheckId && { homeCheckId }) } });
    expect(await client.preview([], move)).toMatchObject({ isFailoverAutomatic });
  },
);

test.each([
  ['promote', true, undefined, away],
  ['promote', false, expect.stringContaining('users will return'), away],
  ['failback', true, expect.stringContaining('users will leave'), back],
  ['failback', false, undefined, back],
])(
  'after a %s, a reversal is reported only if the S3 flag (present: %s) contradicts the move',
  async (_, hasFlag, reversal, { client, move }) => {
    const calls = fakeSwitch(hasFlag);
    expect(await client.reversalDetector?.findReversal(move)).toEqual(reversal);
    expect(listCallNames(calls)).toEqual([`${STANDBY} HeadObject`]);
  },
);

test.each([
  [true, 'pinned', ['present', 'pinned', undefined]],
  [false, 'held-home', ['absent', 'held-home', undefined]],
  [false, 'watching', ['absent', 'watching', undefined]],
] as const)(
  'reads the S3 flag (%s) and the health check (%s) as the values that the ledger stores',
  async (hasFlag, mode, values) => {
    const calls = fakeSwitch(hasFlag, mode);
    const readBack = (resource: Change['resource']) =>
      away.client.readBack({ resource, region: STANDBY, before: '', after: '' }, 500);
    const otherFlag = { ...flagResource, name: 's3://other/flag' };
    expect(await Promise.all([flagResource, checkResource, otherFlag].map(readBack))).toEqual(values);
    expect(await away.client.pin?.isSet()).toBe(mode === 'pinned');
    const reader = getTrafficReader(app);
    expect([await reader.areUsersHeldInStandby?.(), await reader.healthCheck?.readMode(500)]).toEqual([hasFlag, mode]);
    expect(listCallNames(calls)).not.toContain(`${HOME} HeadObject`);
  },
);

test('only Route 53 checkers that report success count as seeing the S3 flag', async () => {
  const statuses = ['Success: HTTP Status Code 200, OK', 'Failure: HTTP Status Code 403, Forbidden', undefined];
  const HealthCheckObservations = statuses.map((Status) => ({ StatusReport: { Status } }));
  const calls = fakeAws({ GetHealthCheckStatus: { HealthCheckObservations } });
  expect(await getTrafficReader(app).healthCheck?.countCheckers(500)).toEqual({ seesFlag: 1, checkers: 3 });
  expect(listInputs(calls, 'GetHealthCheckStatus')).toEqual([CHECK]);
});

test('S3 flag calls are retried, while health check calls are best effort', async () => {
  fakeSwitch(true, 'pinned');
  await applyChanges(await back.client.observe(back.move, FIRST_TRY));
  await away.client.pin?.set();
  expect(listBestEffortMarks()).toEqual([false, true, false, true, true]);
});
