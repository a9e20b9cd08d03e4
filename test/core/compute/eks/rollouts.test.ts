import * as v from 'valibot';
import { expect, test } from 'vitest';
import { type ReadAws, ReadError } from '../../../../core/checks/check.ts';
import { EKS_CHECKS } from '../../../../core/compute/eks/checks.ts';
import { DeploymentSchema } from '../../../../core/compute/eks/objects.ts';
import { describeWorkload } from '../../../../core/compute/eks/workload.ts';
import { EMPTY_READINESS } from '../../../../core/events/readiness.ts';
import { applyCheckResults } from '../../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../../core/watch/armed/holding-findings.ts';
import { buildShape } from '../../../sim/stories/shape.ts';
import { timeAt } from '../../fixture.ts';

const { applications: fleet } = buildShape(['aurora', 'eks', 'stop', 'armed']);
const APP = fleet['shop'] ?? expect.unreachable();
const [HOME, STANDBY] = [APP.home, APP.standby];

const DEADLINE = { conditions: [{ type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' }] };
const NO_QUOTA = { conditions: [{ type: 'ReplicaFailure', status: 'True', message: 'exceeded quota' }] };

/** Returns the driver's answer for a Deployment of which all replicas are ready and up to date, but for `status`. */
const observe = (replicas: number, status: object = {}, spec: object = {}) =>
  describeWorkload({
    scale: { spec: { replicas }, status: { replicas, selector: 'app=web' } },
    deployment: v.parse(DeploymentSchema, {
      metadata: { name: 'web' },
      spec,
      status: { replicas, updatedReplicas: replicas, readyReplicas: replicas, ...status },
    }),
    autoscalers: [],
    pods: [],
  });
const SOUND = observe(2);
const STUCK = observe(2, { replicas: 3, updatedReplicas: 1, ...DEADLINE });
const DOWN = observe(2, { readyReplicas: 0, ...DEADLINE });
const PAUSED = observe(0, {}, { paused: true });
const RELEASING = observe(2, { replicas: 3, updatedReplicas: 1 });
const { rollout: _, ...OUTDATED } = SOUND;

async function check(
  home: object,
  standby: object,
  { app = APP, id = 'deployments', before = EMPTY_READINESS, isIntendedInStandby = false } = {},
) {
  const read = (async ({ region }) => {
    const answer = region === HOME ? home : standby;
    if (answer instanceof Error) throw answer;
    return { Payload: Buffer.from(JSON.stringify(answer)) };
  }) as ReadAws;
  const { run } = EKS_CHECKS.find((one) => one.id === id) ?? expect.unreachable();
  const outcomes = await run({ appName: 'shop', app, fleet, read, now: timeAt(0), isIntendedInStandby });
  return applyCheckResults(before, new Map([['deployments', outcomes]]), timeAt(0), timeAt(0));
}

test.each([
  ['a finished release', SOUND, SOUND, [], false],
  ['a count that has just risen', observe(6, { replicas: 2, updatedReplicas: 2, readyReplicas: 2 }), SOUND, [], false],
  ['a count that has just fallen', observe(2, { replicas: 6, updatedReplicas: 6 }), SOUND, [], false],
  ['a standby whose first pods are starting', SOUND, observe(2, { readyReplicas: 0 }), [], false],
  ['a standby that lacks one of its pods', SOUND, observe(2, { readyReplicas: 1, ...NO_QUOTA }), [], false],
  ['an ordinary release', RELEASING, SOUND, [`warn under-way web@${HOME}`], false],
  ['a failed rollout at home', STUCK, observe(0), [`fail failed web@${HOME}`], false],
  ['a failed rollout in a standby with ready pods', SOUND, STUCK, [`warn failed web@${STANDBY}`], false],
  ['a failed rollout in a standby without any', SOUND, DOWN, [`fail failed web@${STANDBY}`], true],
  ['a paused rollout', SOUND, PAUSED, [`warn paused web@${STANDBY}`], false],
  [
    'pods that cannot start',
    SOUND,
    observe(1, { readyReplicas: 0, ...NO_QUOTA }),
    [`fail no-pod web@${STANDBY}`],
    false,
  ],
])('readiness judges %s', async (_, home, standby, expected, isHeld) => {
  const { findings, passed } = await check(home, standby);

  expect(findings.map(({ verdict, id }) => `${verdict} ${id}`)).toEqual(expected);
  expect(passed).toEqual(expected.length === 0 ? ['deployments'] : []);
  expect(findHoldingFinding(APP, findings) !== undefined).toBe(isHeld);
});

test.each([
  ['CrashLoopBackOff: web', false, 'fail'],
  ['CrashLoopBackOff: web', true, 'warn'],
  ['ImagePullBackOff: web:2', true, 'fail'],
  ['Unschedulable: no node', false, 'warn'],
])(
  'a standby whose only pod shows %s, and needs the writer: %s, is a %s',
  async (startFailure, needsWriter, verdict) => {
    const app = { ...APP, verify: { ...APP.verify, needsWriter } };
    const { findings } = await check(SOUND, { ...observe(1, { readyReplicas: 0 }), startFailure }, { app });

    expect(findings).toMatchObject([{ verdict, id: `no-pod web@${STANDBY}` }]);
    expect(findHoldingFinding(app, findings)).toBeUndefined();
  },
);

test('pods that need the writer finish no rollout in the idle region, which is no finding', async () => {
  const app = { ...APP, verify: { ...APP.verify, needsWriter: true } };
  const unchecked = { findings: [], notChecked: [expect.stringContaining('because it needs the writer')] };
  expect(await check(SOUND, DOWN, { app })).toMatchObject(unchecked);
  expect(await check(DOWN, SOUND, { app, isIntendedInStandby: true })).toMatchObject(unchecked);

  const unstarted = observe(2, { readyReplicas: 0, conditions: [...DEADLINE.conditions, ...NO_QUOTA.conditions] });
  expect((await check(SOUND, unstarted, { app })).findings).toMatchObject([{ verdict: 'warn' }]);
  expect((await check(DOWN, SOUND, { app })).findings).toMatchObject([{ verdict: 'fail' }]);
});

test.each([
  ['rollout undo deployment web', DOWN],
  ['rollout resume deployment web', PAUSED],
])('the fix `%s` runs in the cluster of its finding, and counts as a deployment', async (command, standby) => {
  const fix = `update-kubeconfig --region ${STANDBY} --name main-b >/dev/null && kubectl -n shop ${command})`;
  expect((await check(SOUND, standby)).findings).toMatchObject([
    { fix: expect.stringContaining(fix), deploysTo: STANDBY },
  ]);
});

test('the fix for a refusal runs kubectl only in the cluster of its finding', async () => {
  const refusal = { error: { kind: 'refused', code: 'AccessDenied', detail: 'HTTP 403' } };
  const [finding] = (await check(SOUND, refusal, { id: 'count-drivers' })).findings;
  const [outside, inside] = finding?.fix.split('(export KUBECONFIG=') ?? [];

  expect(outside).not.toContain('kubectl');
  expect(inside).toMatch(/--region us-west-2 --name main-b >\/dev\/null && echo .* apply -f - && kubectl [^;]*\)$/);
});

test.each([
  ['an older stack', OUTDATED, 'the stack muster-eks there is outdated'],
  ['an unknown state', { ...SOUND, rollout: { step: 2 } }, 'the stack muster-eks there is outdated'],
  ['a failing driver', { error: { kind: 'failing', detail: '' } }, 'its driver failed'],
  ['a lost region', new ReadError('silent', 'lambda', 'no answer', 'wait'), 'its driver failed'],
])('with %s, the rollout is not checked', async (_, answer, reason) => {
  expect(await check(answer, answer)).toMatchObject({
    passed: [],
    findings: [],
    notChecked: [HOME, STANDBY].map((region) => `the rollout of web in ${region}, because ${reason}`),
  });
});

test('a Deployment without pods does not show whether its release starts', async () => {
  expect((await check(SOUND, observe(0))).notChecked).toEqual([
    `whether the release of web in ${STANDBY} starts, because it has no pods`,
  ]);
});

test('home’s failed rollout outlasts the loss of home, while the standby’s ends with its repair', async () => {
  const lost = new ReadError('silent', 'lambda', 'no answer', 'wait');
  const duringOutage = await check(lost, SOUND, { before: await check(STUCK, DOWN) });

  expect(duringOutage.findings.map(({ id }) => id)).toEqual([`failed web@${HOME}`]);
  expect((await check(SOUND, SOUND, { before: duringOutage })).findings).toEqual([]);
});
