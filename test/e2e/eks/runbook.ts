import assert from 'node:assert/strict';
import { getComputeRules } from '../../../core/compute/kinds.ts';
import { FAILBACK_MAIN_BASH } from '../../../core/runbook/bash/failback.ts';
import { PROMOTE_MAIN_BASH } from '../../../core/runbook/bash/promote.ts';
import { renderRunbookScripts } from '../../../core/runbook/scripts.ts';
import { narrate } from '../support.ts';
import { awaitNoReplicas, listPods, RBAC, readBounds, STANDBY, type Stage, settleAt } from './stage.ts';
import { applyRelease, COLD } from './team.ts';

/** Gives the person the two parts of Kubernetes' role `edit`, and the namespace a cold standby. */
async function prepareForPerson(stage: Stage): Promise<void> {
  for (const name of ['system:aggregate-to-view', 'system:aggregate-to-edit'])
    await stage.cluster.call('POST', `${RBAC}/rolebindings`, {
      metadata: { name },
      roleRef: { kind: 'ClusterRole', name },
      subjects: [{ kind: 'User', name: 'person' }],
    });
  await applyRelease(stage, COLD, { force: true });
}

/** Runs a generated script with these calls in place of its main part, which would need RDS and Route 53. */
function runScript({ config, app, type }: Stage, main: string, calls: string): Promise<string> {
  const script = renderRunbookScripts(config, 'pay', app).find(({ text }) => text.includes(main));
  assert.ok(script);
  return type(script.text.replace(main, () => calls));
}

async function runScripts(stage: Stage): Promise<void> {
  const start = 'each_to_service check_service_access && each_to_service scale_out_service && ! are_services_up';
  assert.match(await runScript(stage, PROMOTE_MAIN_BASH, start), /web in eu-central-1: 4 wanted/);
  assert.deepEqual(await readBounds(stage), [4, 8]);
  await settleAt(stage, 4);
  await runScript(stage, PROMOTE_MAIN_BASH, 'are_services_up');

  await runScript(stage, FAILBACK_MAIN_BASH, 'SOURCE_SILENT=no; each_from_service stop_service');
  await awaitNoReplicas(stage);
  assert.match(await runScript(stage, FAILBACK_MAIN_BASH, '! are_services_stopped && echo "$PROGRESS"'), /web 4/);
  await settleAt(stage, 0);
  const rest = 'are_services_stopped && each_from_service scale_in_service && each_from_service restart_service';
  assert.match(await runScript(stage, FAILBACK_MAIN_BASH, rest), /deployment.apps\/web restarted/);
  assert.deepEqual(await readBounds(stage), [4, 8]);
  narrate(
    'The scripts start, stop and restart pods with kubectl. They wait for terminating pods, and not for the neighbour',
  );
}

async function typeCommands(stage: Stage): Promise<void> {
  const rules = getComputeRules(stage.service);
  const scaleTo = (desired: number): Promise<string> =>
    stage.type(rules.listScaleCommands('standby', STANDBY.region, { min: desired, desired, max: 5 }).join(' && '));
  await scaleTo(1);
  await settleAt(stage, 1);
  await scaleTo(0);
  assert.deepEqual(await readBounds(stage), [1, 5]);
  const [pod] = await listPods(stage);
  assert.equal(
    await stage.type(rules.formatStoppingCommand('standby', STANDBY.region)),
    `${pod?.metadata.name} Running\n`,
  );
  await settleAt(stage, 0);
  narrate('The commands of runbook.md do the same');
}

export async function followRunbook(stage: Stage): Promise<void> {
  for (const play of [prepareForPerson, runScripts, typeCommands]) await play(stage);
}
