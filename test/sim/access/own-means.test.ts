import { expect, test } from 'vitest';
import { buildFleet } from '../../../bench/fleet.ts';
import { loadArtifacts } from '../../../cli/artifacts.ts';
import { SPARE_FLAG_KEY } from '../../../core/aws/flag-path.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { explainStandingHold } from '../../../core/watch/armed/decide.ts';
import { writeSpareKey } from '../../../lambdas/traffic/stop/spare-key.ts';
import { STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { inAnotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { denyAction } from '../../../sandbox/world/policies.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { chargeCpuByMemory } from '../../../simulator/lambda/conditions.ts';
import { buildShape } from '../stories/shape.ts';
import { getNewestOperationId, listStreamEvents, playWorld, START_MS, type Stage, setStage } from '../world.ts';

const SHAPE = buildShape(['aurora', 'ecs', 'stop']);
const open = (start_ms = START_MS): Promise<Stage> => setStage('own-means', () => SHAPE, [], { start_ms });

async function check({ world, play }: Stage, event = {}): Promise<Readiness & { readonly texts: readonly string[] }> {
  await play(() => world.lambda.invoke(STANDBY, 'muster-readiness', event));
  const newest = listStreamEvents(world, world.streams.ready('shop')).at(-1);
  const state = newest?.type === 'readiness-changed' ? newest.data.state : EMPTY_READINESS;
  return { ...state, texts: state.findings.map(({ verdict, what }) => `${verdict}: ${what}`) };
}

async function drill({ world, config, script, until }: Stage): Promise<string | undefined> {
  const request = { command: 'drill', application: 'shop', region: STANDBY, reason: 'a test' } as const;
  const findEnd = () => world.operationIds().map(world.operation)[0]?.ended;
  await Promise.race([
    until(() => findEnd() !== undefined, 1_200),
    teamOf(config)
      .drill(world, script, request)
      .then(() => new Promise(() => undefined)),
  ]);
  return findEnd()?.why;
}

/** As a resource's own policy does, which IAM's simulation does not see. */
const refuse = ({ world }: Stage, isHit: (call: FaultPoint) => boolean, code = 'AccessDenied'): number =>
  world.rules.push((call) =>
    isHit(call) ? { kind: 'error', latency_ms: 20, status: 403, code, message: 'no' } : undefined,
  );

test.each<[string, (stage: Stage) => unknown, RegExp]>([
  [
    'an S3 flag endpoint that returns 403',
    ({ world, pass }) => {
      Object.assign(world.flag, { respond: () => ({ status: 403, headers: {}, body: new Uint8Array() }) });
      return pass(60);
    },
    /flag’s endpoint does not answer 404.*403/,
  ],
  [
    'a bucket that denies writing the S3 flag',
    (stage) => refuse(stage, ({ action, input }) => action === 'PutObject' && /flag/.test(String(input['Bucket']))),
    /s3:PutObject .* role muster-step-switch-traffic-us-west-2/,
  ],
  [
    'a denied failover',
    ({ world }) => denyAction(world, 'rds:FailoverGlobalCluster'),
    /rds:FailoverGlobalCluster is denied to the role muster-step-promote-database-us-west-2 .*service control policy/,
  ],
])('readiness and a drill both fail with %s', async (_, plant, says) => {
  const stage = await open();
  await plant(stage);
  const { findings } = await check(stage);
  expect(findings).toMatchObject([{ verdict: 'fail', what: expect.stringMatching(says) }]);
  const armedApps = Object.values(buildShape(['aurora', 'ecs', 'stop', 'armed']).applications);
  expect(armedApps.map((app) => explainStandingHold(app, findings))).toEqual([undefined]);
  expect(await drill(stage)).toMatch(new RegExp(`^The drill FAILED.*${says.source}`));
});

test('readiness checks Muster’s IAM permissions daily, and hourly after a failure', async () => {
  const stage = await open(Date.parse('2026-11-20T23:53:00Z'));
  const { world } = stage;
  expect((await check(stage, { isAfterMove: true })).notChecked).toContainEqual(expect.stringContaining('not yet due'));
  expect((await check(stage)).passed).toContain('own-rights');
  expect(world.calls.filter(({ input }) => input['Key'] === SPARE_FLAG_KEY).map(({ action }) => action)).toEqual([
    'PutObject',
    'DeleteObject',
  ]);
  const allow = denyAction(world, 'ecs:UpdateService');
  expect((await check(stage)).texts).toEqual([]);
  await stage.pass(300);
  const { texts } = await check(stage);
  expect(texts).toEqual([expect.stringMatching(/^fail: ecs:UpdateService .*muster-step-scale-out/)]);
  allow();
  const answerAgain = failCalls(world, { action: 'SimulatePrincipalPolicy', how: 'throttle' });
  expect(await check(stage)).toMatchObject({
    texts,
    notChecked: expect.arrayContaining([expect.stringContaining('last result stands')]),
  });
  expect(await drill(stage)).toMatch(/^The drill PASSED.*not checked: Muster’s rights/);
  answerAgain();
  await stage.pass(30);
  expect((await check(stage)).texts).toEqual([]);
});

test('readiness only warns if a cross-account role is denied an action in the home region', async () => {
  const stage = await setStage('own-means', inAnotherAccount);
  const Condition = { StringEquals: { 'aws:RequestedRegion': 'us-east-1' } };
  stage.world.accounts.others[0]?.services.iam.denials.add({
    Effect: 'Deny',
    Action: 'ecs:UpdateService',
    Resource: '*',
    Condition,
  });
  expect((await check(stage)).texts).toEqual([
    expect.stringMatching(/^warn: ecs:UpdateService .* of account 222233334444/),
  ]);
});

test('readiness names the action and the role that a permissions boundary denies', async () => {
  const deployment = { ...SHAPE.deployment, permissionsBoundary: 'corp-boundary', rolePath: '/apps/' };
  const stage = await setStage('own-means', (config) => ({ ...inAnotherAccount(config), deployment }));
  stage.world.accounts.others[0]?.services.iam.boundary
    .add({ Effect: 'Allow', Action: '*', Resource: '*' })
    .add({ Effect: 'Deny', Action: 'rds:FailoverGlobalCluster', Resource: '*' });
  expect((await check(stage)).texts).toEqual([
    expect.stringMatching(
      /^fail: rds:FailoverGlobalCluster .* role muster-step-promote-database-us-west-2 .*permissions boundary/,
    ),
  ]);
  denyAction(stage.world, 'iam:SimulatePrincipalPolicy');
  expect((await check(stage)).findings).toContainEqual(
    expect.objectContaining({
      what: expect.stringContaining('iam:SimulatePrincipalPolicy'),
      fix: expect.stringMatching(/permissions boundary .* role muster-readiness-us-west-2/),
    }),
  );
});

test('a service control policy on a key that the simulation lacks is not checked, and hides no boundary', async () => {
  const deployment = { ...SHAPE.deployment, rolePath: '/apps/' };
  const stage = await setStage('own-means', (config) => ({ ...inAnotherAccount(config), deployment }));
  const { own, others } = stage.world.accounts;
  const Condition = { StringNotEqualsIfExists: { 'aws:ResourceOrgID': 'o-company' } };
  for (const { services } of [own, ...others])
    services.iam.denials.add({ Effect: 'Deny', Action: '*', Resource: '*', Condition });
  const { texts, notChecked } = await check(stage);
  expect(texts).toEqual([]);
  expect(notChecked).toContainEqual(expect.stringMatching(/^service control policies .*only a live drill tells/));
  others[0]?.services.iam.boundary
    .add({ Effect: 'Allow', Action: '*', Resource: '*' })
    .add({ Effect: 'Deny', Action: 'rds:FailoverGlobalCluster', Resource: '*' });
  expect((await check(stage)).texts).toEqual([expect.stringMatching(/^fail: rds:Failover.*permissions boundary/)]);
});

test('readiness fails if a service control policy denies everything to the role of one step', async () => {
  const stage = await open();
  const Condition = { StringLike: { 'aws:PrincipalArn': '*/muster-step-promote-database-*' } };
  stage.world.services.iam.denials.add({ Effect: 'Deny', Action: '*', Resource: '*', Condition });
  expect((await check(stage)).texts).toContainEqual(expect.stringMatching(/^fail: rds:Failover.*service control/));
});

test('readiness warns about a denied action that only a failback needs', async () => {
  const stage = await open();
  denyAction(stage.world, 'rds:DeleteDBCluster');
  denyAction(stage.world, 'rds:CreateGlobalCluster');
  expect((await check(stage)).texts.toSorted()).toEqual([
    expect.stringMatching(/^warn: rds:CreateGlobalCluster .* role muster-step-recreate-home-us-west-2 .*A failback/),
    expect.stringMatching(/^warn: rds:DeleteDBCluster .* role muster-step-delete-stale-us-west-2 .*A failback/),
  ]);
});

test('readiness reports a missing Muster function, state machine or S3 flag bucket', async () => {
  const stage = await open();
  await check(stage);
  stage.world.lambda.refuse(STANDBY, 'muster-step-own-ready', 'missing');
  const stateMachineArn = `arn:aws:states:${STANDBY}:111122223333:stateMachine:muster-promote`;
  for (const [code, key, value] of [
    ['StateMachineDoesNotExist', 'stateMachineArn', stateMachineArn],
    ['NoSuchBucket', 'Bucket', 'muster-flag-111122223333'],
  ] as const)
    stage.world.rules.push(({ input }) =>
      input[key] === value ? { kind: 'error', latency_ms: 20, status: 404, code, message: '' } : undefined,
    );
  expect((await check(stage)).texts).toEqual([
    'fail: there is no flag bucket muster-flag-111122223333 in us-west-2',
    'fail: the state machine muster-promote does not exist in us-west-2',
    'fail: the function muster-step-own-ready does not exist in us-west-2',
  ]);
});

test.each<[string, (stage: Stage) => unknown, RegExp]>([
  [
    'a missing function',
    ({ world }) => world.lambda.refuse(STANDBY, 'muster-step-own-ready', 'missing'),
    /^the step own-ready cannot run/,
  ],
  [
    'a role without rights',
    (stage) => refuse(stage, ({ caller }) => caller.name === 'muster-step-verify'),
    /dynamodb:Query failed for the role muster-step-verify-us-west-2/,
  ],
  [
    'a key that does not verify',
    (stage) => refuse(stage, ({ action }) => action === 'VerifyMac'),
    /kms:VerifyMac failed for the role muster-step-/,
  ],
])('the self-test fails with %s', async (_, plant, says) => {
  const stage = await open();
  const { world } = stage;
  plant(stage);
  await stage.play(() => world.lambda.invoke(STANDBY, 'muster-self-test', {}));
  await stage.until(() => world.stepFunctions.executions(STANDBY)[0]?.status === 'SUCCEEDED', 120);
  expect(world.operation(getNewestOperationId(world))?.ended).toMatchObject({
    outcome: 'failed',
    why: expect.stringMatching(says),
  });
});

test('writeSpareKey refuses to write if an application uses that key as its S3 flag', async () => {
  const config = JSON.parse(JSON.stringify(SHAPE).replace('shop/standby-is-active', SPARE_FLAG_KEY));
  await expect(writeSpareKey(config, 'muster-flag-111122223333')).rejects.toThrow('is a real flag');
});

test('the permission check of 100 applications finishes well within the limit of 12 minutes', async () => {
  const config = buildFleet(100, {});
  const artifacts = await loadArtifacts(config, 'direct');
  await playWorld({ config, artifacts, start_ms: START_MS, isStill: true }, async (world) => {
    chargeCpuByMemory(world.lambda.conditions);
    world.lambda.refuse(STANDBY, 'muster-reconciler', 'throttled');
    await world.lambda.invoke(STANDBY, 'muster-readiness', {});
    expect(world.clock.now_ms() - START_MS).toBeLessThan(540_000);
    for (const name of Object.keys(config.applications))
      expect(listStreamEvents(world, world.streams.ready(name))).toMatchObject([
        { data: { state: { passed: expect.arrayContaining(['own-rights', 'own-parts']) } } },
      ]);
  });
}, 300_000);

test('readiness fails if the S3 flag’s API Gateway route is throttled or missing', async () => {
  const stage = await setStage('own-means', () => ({
    ...SHAPE,
    deployment: { ...SHAPE.deployment, entrance: 'api-gateway' },
  }));
  expect(stage.world.deployment.requestUrl).toContain('.execute-api.');
  expect((await check(stage)).passed).toContain('flag-endpoint');
  stage.world.flag.refuse('throttled');
  await stage.pass(60);
  expect((await check(stage)).texts).toEqual([expect.stringMatching(/^fail: the flag’s endpoint.*429/)]);
  stage.world.flag.refuse('route-missing');
  await stage.pass(60);
  expect((await check(stage)).texts).toEqual([expect.stringMatching(/^fail: .*404 without the flag’s own body/)]);
  expect(await drill(stage)).toMatch(/^The drill FAILED.*404 without the flag’s own body/);
});
