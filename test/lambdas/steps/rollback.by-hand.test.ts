import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Change } from '../../../core/aws/changes.ts';
import type { NameSwitch } from '../../../core/drivers/route53-name.ts';
import { findDialsBeforePromote } from '../../../core/operation/rotation.ts';
import { type DesiredSetting, planHomeRestore, planRollback } from '../../../core/operation/undo.ts';
import { applySettings } from '../../../lambdas/steps/rollback.ts';
import { END_OPERATION, parseResource } from '../../core/acts.ts';
import { HOME, STANDBY } from '../../core/fixture.ts';
import { AT_HOME, buildWorkloadPlacement, withWorkers } from '../../core/placed.ts';
import { type FakeAwsAnswer, fakeAws, listInputs } from '../aws.ts';
import { buildOperation } from '../reconciler/operations.ts';
import { stepActing } from './fixture.ts';

afterEach(() => vi.restoreAllMocks());

type Counts = readonly [min: number, desired: number, max: number];

const app = withWorkers();
const changeOf = (words: string, region: string, more: Partial<Change> = {}): Change => ({
  resource: parseResource(words),
  region,
  before: '',
  after: '',
  ...more,
});

/** Restores the settings while home's `web` is stopped. */
async function restore(settings: readonly DesiredSetting[], answers: Readonly<Record<string, FakeAwsAnswer>>) {
  const calls = fakeAws(answers);
  const observe = async () => buildWorkloadPlacement({ ...AT_HOME, home: { web: 0 } });
  const guard = {
    observePlacement: observe,
    waitAndObserve: observe,
    peekPlacement: observe,
    check: async () => undefined,
  };
  return { ...(await applySettings(settings, app, guard, 0)), calls };
}

/** Returns a promote whose fence found these counts, one stop after the other. */
const fence = (service: string, ...found: readonly Counts[]) =>
  buildOperation(
    found.map(([min, desired, max], index) => {
      const values = { before: { min, desired, max }, after: { min: 0, desired: 0, max } };
      return stepActing('fence', END_OPERATION, 70 + index, changeOf(`ecs ${service}`, HOME, values));
    }),
  );

describe.each<[string, typeof planRollback]>([
  ['an abort', planRollback],
  ['an unfence', (operation) => planHomeRestore([operation], app)],
])('home’s capacity after %s', (_, plan) => {
  const USUAL: Counts = [4, 6, 12];
  const OFF: Counts = [0, 0, 12];
  const LOW: Counts = [1, 1, 12];
  const HIGH: Counts = [20, 20, 30];

  test.each<[string, Counts[], Counts]>([
    ['changed nothing', [USUAL], USUAL],
    ['had stopped home', [OFF], OFF],
    ['had stopped home, and started it again under the fence', [OFF, USUAL], USUAL],
    ['had lowered the count, and raised it again under the fence', [LOW, USUAL], [1, 6, 12]],
    ['started more tasks under the fence', [USUAL, HIGH], [4, 20, 30]],
    ['started fewer tasks under the fence', [USUAL, LOW], USUAL],
  ])('if people %s', async (_, found, [MinCapacity, desiredCount, MaxCapacity]) => {
    const answers = { RegisterScalableTarget: {}, UpdateService: {} };
    const { calls } = await restore(plan(fence('web', ...found), app), answers);
    expect(calls).toMatchObject([{ input: { MinCapacity, MaxCapacity } }, { input: { desiredCount } }]);
  });
  test('has the bounds and the suspension from before the fence, although people changed them under it', async () => {
    const stops = [
      { min: 2, desired: 6, max: 9, suspended: ['ScheduledScalingSuspended'] },
      { min: 5, desired: 5, max: 40, suspended: [] },
    ].map((before, index) => stepActing('fence', END_OPERATION, 70 + index, changeOf('ecs web', HOME, { before })));
    const { calls } = await restore(plan(buildOperation(stops), app), {
      RegisterScalableTarget: {},
      UpdateService: {},
    });
    expect(listInputs(calls, 'RegisterScalableTarget')).toMatchObject([
      {
        MinCapacity: 2,
        MaxCapacity: 9,
        SuspendedState: { ScheduledScalingSuspended: true, DynamicScalingOutSuspended: false },
      },
    ]);
  });
  test('a worker that people had stopped stays off, although something started it under the fence', () => {
    expect(plan(fence('orders', OFF, USUAL), app)).toMatchObject([{ change: { before: { desired: 0 } } }]);
  });
});

test('the standby’s listener gets the action that the promote found, and keeps a sign-in that people added', async () => {
  const listenerAction = { Type: 'redirect', RedirectConfig: { Host: 'status.example.com' } };
  const signIn = { Type: 'authenticate-cognito', Order: 1 };
  const promote = buildOperation([
    stepActing('switch-listener', END_OPERATION, 70, changeOf('listener l', STANDBY, { listenerAction })),
  ]);
  const DescribeListeners = { Listeners: [{ DefaultActions: [signIn, { Type: 'fixed-response', Order: 2 }] }] };
  const { calls } = await restore(planRollback(promote, app), { DescribeListeners, ModifyListener: {} });
  expect(listInputs(calls, 'ModifyListener')).toMatchObject([{ DefaultActions: [signIn, listenerAction] }]);
});

test.each([
  ['b.example', [{ TTL: 5, ResourceRecords: [{ Value: 'a.example' }] }]],
  ['restored.example', []],
])('a name switch that now leads to %s is restored with %j', async (Value, written) => {
  const config: NameSwitch = {
    kind: 'route53-name',
    name: 'db',
    record: 'db.example',
    hostedZoneId: 'Z1',
    home: 'a.example',
    standby: 'b.example',
  };
  const change = changeOf('switch db', 'global', { before: 'neither region' });
  const { calls, left } = await restore([{ kind: 'switch', switch: config, side: 'home', role: 'active', change }], {
    ListResourceRecordSets: {
      ResourceRecordSets: [{ Name: 'db.example.', Type: 'CNAME', TTL: 5, ResourceRecords: [{ Value }] }],
    },
    ChangeResourceRecordSets: {},
  });
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject(
    written.map((ResourceRecordSet) => ({ ChangeBatch: { Changes: [{ ResourceRecordSet }] } })),
  );
  expect(left).toHaveLength(1 - written.length);
});

test('a switch of the team, such as a CDN’s origin, is told the region and not the setting that was found', async () => {
  const functions = { observe: 'look', set: 'set', application: 'shop', regions: [HOME, STANDBY] } as const;
  const change = changeOf('switch cdn', 'global', { before: 'the maintenance origin' });
  const config = { kind: 'function', name: 'cdn', function: functions } as const;
  const { calls } = await restore([{ kind: 'switch', switch: config, side: 'home', role: 'active', change }], {
    Invoke: { Payload: '{}' },
  });
  const payload = String(calls[0]?.input['Payload']);
  expect(JSON.parse(payload)).toMatchObject({ from: STANDBY, to: HOME });
  expect(payload).not.toContain('maintenance');
});

test('a switch of the team is set back even if people have since pointed it elsewhere', async () => {
  const functions = { observe: 'look', set: 'set', application: 'shop', regions: [HOME, STANDBY] } as const;
  const config = { kind: 'function', name: 'cdn', function: functions } as const;
  const change = changeOf('switch cdn', 'global', { before: HOME, after: STANDBY });
  let leadsTo: readonly string[] = [];
  const Invoke = ({ FunctionName, Payload }: { FunctionName: string; Payload: string }) => {
    if (FunctionName === functions.set) leadsTo = [JSON.parse(String(Payload)).to];
    return { Payload: JSON.stringify({ leadsTo }) };
  };
  await restore([{ kind: 'switch', switch: config, side: 'home', role: 'active', change }], { Invoke });
  expect(leadsTo).toEqual([HOME]);
});

test('a drill’s test record stays if people have pointed it elsewhere', async () => {
  const drill = buildOperation([
    stepActing('test-record', END_OPERATION, 70, changeOf('test-record drill.example', STANDBY)),
  ]);
  const ResourceRecordSets = [{ Name: 'drill.example.', Type: 'A', AliasTarget: { DNSName: 'theirs.example' } }];
  const { calls } = await restore(planRollback(drill, app), { ListResourceRecordSets: { ResourceRecordSets } });
  expect(calls).toMatchObject([{ name: 'ListResourceRecordSets' }]);
});

test.each([
  [0, false],
  [10, true],
])('home’s traffic dial of %i from before the promote is kept for the failback: %s', (home_percent, isKept) => {
  const dialsBefore = { [HOME]: home_percent, [STANDBY]: 50 };
  const promote = buildOperation([
    stepActing('switch-traffic', END_OPERATION, 70, changeOf('switch traffic', 'global', { dialsBefore })),
  ]);
  expect(findDialsBeforePromote(promote)).toEqual(isKept ? dialsBefore : undefined);
});
