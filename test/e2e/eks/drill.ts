import assert from 'node:assert/strict';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import { getPreviousCapacity } from '../../../core/operation/undo.ts';
import { decideScaleTest } from '../../../lambdas/steps/scale-test/step.ts';
import { narrate, waitFor } from '../support.ts';
import { AUTOSCALER, DEPLOYMENT, type Stage, settleAt } from './stage.ts';
import { applyRelease, COLD, type Release, WARM } from './team.ts';

const readSpecs = ({ cluster }: Stage): Promise<readonly object[]> =>
  Promise.all([DEPLOYMENT, AUTOSCALER].map(async (path) => (await cluster.call<{ spec: object }>('GET', path)).spec));

/** Waits until the autoscaler has seen so many pods without load, and only its minimum keeps them. */
const awaitIdleAutoscaler = ({ cluster }: Stage, count: number): Promise<unknown> =>
  waitFor(
    'the autoscaler to want fewer pods',
    async () => {
      const { status } = await cluster.call<{
        status: { currentReplicas?: number; conditions?: { reason: string }[] };
      }>('GET', AUTOSCALER);
      return status.currentReplicas === count && status.conditions?.some(({ reason }) => reason === 'TooFewReplicas');
    },
    120,
  );

/** Plays what a drill does to a cluster: the decisions of `scale-test`, and the undo of `clean-up`. */
async function playDrill(stage: Stage, release: Release): Promise<void> {
  const { client } = stage;
  assert.ok(stage.app.drill);
  const app = { ...stage.app, drill: { ...stage.app.drill, scaleOut_percent: 100 } };
  const decide = async (state?: StepState) =>
    decideScaleTest([{ known: true, value: await client.observe('all') }], { app, elapsed_s: 0, state });
  await applyRelease(stage, release, { force: true });
  await settleAt(stage, release.replicas);
  const before = await readSpecs(stage);

  const start = await decide();
  assert.ok(start.do === 'change' && start.changes[0]?.change);
  const { action, act, change } = start.changes[0];
  await client.set(action.capacity);
  await settleAt(stage, 4);
  await awaitIdleAutoscaler(stage, 4);
  const at = new Date().toISOString();
  const end = await decide({ startedAt: at, acts: [{ act, at }] } as unknown as StepState);
  assert.ok(end.do === 'done');
  assert.deepEqual(
    end.data?.checks.map(({ result }) => result),
    ['pass'],
  );
  await assert.rejects(applyRelease(stage, release), /HTTP 409.*muster/);

  await client.set(getPreviousCapacity(change));
  await settleAt(stage, release.replicas);
  assert.deepEqual(await readSpecs(stage), before);
  await applyRelease(stage, release);
  assert.deepEqual(await readSpecs(stage), before);
}

export async function drillWarmStandby(stage: Stage): Promise<void> {
  await playDrill(stage, WARM);
  await stage.client.set({ min: 1, desired: 3, max: 3 });
  await settleAt(stage, 1);
  narrate('A drill keeps its pods in a warm standby, whose autoscaler takes away all above its minimum');
}

export async function drillColdStandby(stage: Stage): Promise<void> {
  await playDrill(stage, COLD);
  narrate('After a drill of a cold standby with a minimum of 2, the team’s apply succeeds and changes nothing');
  await assert.rejects(applyRelease(stage, { ...COLD, minReplicas: 3 }), /HTTP 409.*muster/);
  await applyRelease(stage, { ...COLD, minReplicas: 3 }, { force: true });
  await applyRelease(stage, COLD);
  narrate('As the guide says, the first later change of a bound needs --force-conflicts, and the next one does not');
}
