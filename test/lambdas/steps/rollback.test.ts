import { ECSClient } from '@aws-sdk/client-ecs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Change, OwnStepEvent } from '../../../core/aws/changes.ts';
import { type DesiredSetting, findRestoreTarget } from '../../../core/operation/undo.ts';
import type { GuardedChange, GuardRefusal } from '../../../core/steps/guard.ts';
import type { Guard } from '../../../lambdas/steps/guard.ts';
import { applySettings, type DeleteInstance } from '../../../lambdas/steps/rollback.ts';
import { parseResource } from '../../core/acts.ts';
import { HOME, STANDBY } from '../../core/fixture.ts';
import { AT_HOME, buildWorkloadPlacement, type WorkloadScene, withWorkers } from '../../core/placed.ts';
import { answerInTurn, clientError, type FakeAwsAnswer, fakeAws, listCallNames, listInputs } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const app = withWorkers();
const REFUSAL = { code: 'users-there', says: 'users are there' };
const changeOf = (words: string, region: string, before: unknown = 'old', after: unknown = 'new'): Change => ({
  resource: parseResource(words),
  region,
  before,
  after,
});
const settingOf = (role: DesiredSetting['role'], change: Change) =>
  ({ ...findRestoreTarget(change, app), role }) as DesiredSetting;
const service = (name: string, role: DesiredSetting['role'], region: string, before: number, after: number) =>
  settingOf(role, changeOf(`ecs ${name}`, region, { min: 0, desired: before, max: 12 }, { desired: after }));
const cron = (region: string, before: string) =>
  settingOf('active', changeOf('eventbridge-rule nightly', region, before));
const call = { version: 1, do: 'run', point: 'capacity', from: HOME, to: STANDBY } as OwnStepEvent;
const ownCall = settingOf('idle', { ...changeOf('function warm', STANDBY), call });
const instance = settingOf('idle', changeOf('db-instance added', STANDBY));
const record = settingOf('idle', changeOf('test-record drill.example.', STANDBY));
const page: DesiredSetting = { kind: 'page', role: 'idle', side: 'standby', change: changeOf('listener l', STANDBY) };
const traffic: DesiredSetting = { kind: 'traffic', role: 'idle', side: 'home', change: changeOf('flag f', STANDBY) };
const users: DesiredSetting = {
  kind: 'users',
  role: 'active',
  side: 'home',
  listener: 'l',
  change: changeOf('listener l', HOME),
};

interface Stage {
  readonly where?: WorkloadScene;
  readonly refusal?: GuardRefusal;
  readonly answers?: Readonly<Record<string, FakeAwsAnswer>>;
  readonly deleteInstance?: DeleteInstance;
}

async function apply(settings: readonly DesiredSetting[], { where = AT_HOME, refusal, ...stage }: Stage = {}) {
  const calls = fakeAws({ RegisterScalableTarget: {}, UpdateService: {}, ...stage.answers });
  const asked: GuardedChange[] = [];
  const observePlacement = async () => buildWorkloadPlacement(where);
  const check: Guard['check'] = async (change) => {
    asked.push(change);
    return refusal;
  };
  const guard = { observePlacement, waitAndObserve: observePlacement, peekPlacement: observePlacement, check };
  return { ...(await applySettings(settings, app, guard, 0, stage.deleteInstance)), calls, asked };
}

const START_ORDERS = { kind: 'start-worker', section: 'services', name: 'orders' };
test.each<[string, DesiredSetting, object]>([
  ['a service that gets its tasks back', service('web', 'active', HOME, 6, 0), { kind: 'keep-capacity' }],
  ['a service that is to stand by', service('web', 'idle', STANDBY, 1, 6), { kind: 'lower-capacity' }],
  ['the bounds of a stopped service', service('web', 'idle', STANDBY, 0, 0), { kind: 'lower-capacity' }],
  ['a worker service that starts', service('orders', 'active', HOME, 1, 0), START_ORDERS],
  ['a worker service that was off before', service('orders', 'active', HOME, 0, 0), { kind: 'keep-capacity' }],
  ['a worker service that Muster started', service('orders', 'off', STANDBY, 0, 3), { kind: 'stop-worker' }],
  ['a worker service that is to stay off', service('orders', 'off', STANDBY, 0, 0), { kind: 'stop-worker' }],
  ['the bounds of a stopped worker service', service('orders', 'idle', HOME, 0, 0), { kind: 'keep-capacity' }],
  ['a running worker service after a bake', service('orders', 'idle', HOME, 0, 3), { kind: 'lower-capacity' }],
  ['a worker service that would idle with a task', service('orders', 'idle', HOME, 1, 0), { kind: 'lower-capacity' }],
  ['a cron that was on', cron(HOME, 'ENABLED'), { kind: 'start-worker', section: 'workers', name: 'nightly' }],
  ['a cron that was off', cron(STANDBY, 'DISABLED'), { kind: 'stop-worker' }],
  ['a closed listener', users, { kind: 'keep-capacity' }],
  ['the standby’s page', page, { kind: 'lower-capacity' }],
  ['a team’s function', ownCall, { kind: 'lower-capacity' }],
  ['an added instance', instance, { kind: 'lower-capacity' }],
  ['users who moved early', traffic, { kind: 'route-users', region: HOME }],
])('the guard can refuse the rollback of %s', async (_, setting, question) => {
  const { resource, region, before } = setting.change;
  expect(await apply([setting], { refusal: REFUSAL })).toEqual({
    asked: [{ region, ...question }],
    calls: [],
    done: [],
    left: [{ resource, region, value: before, why: REFUSAL }],
  });
});

describe('the rollback of a service', () => {
  test.each<[DesiredSetting['role'], number, number, number]>([
    ['active', 2, 6, 12],
    ['active', 8, 8, 12],
    ['active', 30, 30, 30],
    ['idle', 30, 6, 12],
  ])(
    'rolls back an `%s` service from %i tasks to %i, with a maximum of %i',
    async (role, web, desiredCount, MaxCapacity) => {
      const where = { ...AT_HOME, home: { web: 99 }, standby: { web } };
      const { calls } = await apply([service('web', role, STANDBY, 6, 0)], { where });
      expect(calls).toMatchObject([
        { region: STANDBY, input: { MinCapacity: 0, MaxCapacity } },
        { region: STANDBY, input: { desiredCount } },
      ]);
    },
  );
  test('a rollback creates no scalable target for a service that had none', async () => {
    const { calls } = await apply([settingOf('active', changeOf('ecs web', HOME, { desired: 6 }))]);
    expect(listCallNames(calls)).toEqual([`${HOME} UpdateService`]);
  });
  test('a rollback continues with the next service when AWS refuses one', async () => {
    const settings = [service('web', 'idle', STANDBY, 1, 6), service('web', 'active', HOME, 6, 0)];
    expect(
      await apply(settings, { answers: { UpdateService: answerInTurn(clientError('AccessDenied'), {}) } }),
    ).toMatchObject({
      left: [{ region: STANDBY, value: { desired: 1 }, why: { code: 'AccessDenied' } }],
      done: [{ region: HOME, value: { desired: 6 } }],
    });
  });
  test.each([
    [HOME, true],
    [STANDBY, false],
  ])('rollback calls in %s are best effort: %s', async (region, isBestEffort) => {
    await apply([service('web', 'active', region, 6, 0)]);
    const client = vi.mocked(ECSClient.prototype.send).mock.contexts.at(-1) as ECSClient;
    expect(String(client.config.customUserAgent).includes('best-effort')).toBe(isBestEffort);
  });
});

test('a rollback deletes only Muster’s 503 rule from a listener', async () => {
  const rule = (RuleArn: string, MessageBody: string) => ({
    RuleArn,
    Actions: [{ FixedResponseConfig: { MessageBody } }],
  });
  const DescribeRules = { Rules: [rule('theirs', 'Back soon'), rule('ours', 'muster-fence')] };
  expect(await apply([users], { answers: { DescribeRules, DeleteRule: {} } })).toMatchObject({
    calls: [
      { region: HOME, input: { ListenerArn: 'l' } },
      { region: HOME, name: 'DeleteRule', input: { RuleArn: 'ours' } },
    ],
    left: [],
  });
});

test('a rollback reports a maintenance page that has no saved copy to restore', async () => {
  expect(await apply([page])).toMatchObject({
    calls: [],
    left: [{ why: { says: expect.stringContaining('kept no copy') } }],
  });
});

test.each([
  ['done', 0],
  ['failed', 1],
])('a rollback calls a custom step with `undo` and handles the status `%s`', async (status, leftCount) => {
  const { calls, left } = await apply([ownCall], { answers: { Invoke: { Payload: JSON.stringify({ status }) } } });
  expect(calls).toMatchObject([{ region: STANDBY, input: { FunctionName: 'warm' } }]);
  expect(JSON.parse(String(calls[0]?.input['Payload']))).toEqual({ ...call, do: 'undo' });
  expect(left).toHaveLength(leftCount);
});

test('a rollback deletes a drill’s test DNS record without consulting the guard', async () => {
  const set = { Name: 'drill.example.', Type: 'A', AliasTarget: { DNSName: app.traffic.standby.target } };
  const ListResourceRecordSets = answerInTurn({ ResourceRecordSets: [set] }, { ResourceRecordSets: [] });
  const answers = { ListResourceRecordSets, ChangeResourceRecordSets: {} };
  const { calls, asked, left } = await apply([record], { answers, refusal: REFUSAL });
  expect([asked, left]).toEqual([[], []]);
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject([
    { ChangeBatch: { Changes: [{ Action: 'DELETE', ResourceRecordSet: set }] } },
  ]);
});

describe('an added instance', () => {
  test('a rollback deletes an added database instance only if the guard allows it', async () => {
    const deleteInstance = vi.fn<DeleteInstance>(async () => undefined);
    await apply([instance], { deleteInstance, refusal: REFUSAL });
    expect((await apply([instance], { deleteInstance })).left).toEqual([]);
    expect(deleteInstance.mock.calls).toEqual([[app, 'added']]);
  });
  test.each<[string, Stage]>([
    ['deferred', {}],
    ['busy', { deleteInstance: async () => ({ code: 'busy', says: '' }) }],
    ['AccessDenied', { deleteInstance: () => Promise.reject(clientError('AccessDenied')) }],
  ])('a rollback reports an added database instance that it could not delete (%s)', async (code, stage) => {
    expect(await apply([instance], stage)).toMatchObject({ done: [], left: [{ why: { code } }] });
  });
});
