import { randomUUID } from 'node:crypto';
import type { StepInput, StepResult } from '../../core/engine/protocol.ts';
import { getOperationConfig } from '../../core/engine/self-test.ts';
import type { StepId } from '../../core/engine/steps.ts';
import { GROUP_PAGE_FORMATTERS } from '../../core/features/groups/page.ts';
import { getDrillOutcome } from '../../core/operations/drill-checks.ts';
import { ownCapacity, ownReady, ownServed } from '../../core/steps/own/definition.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { logInfo, setLogContext } from '../base/log.ts';
import { createLedger } from '../engine/ledger.ts';
import type { PagingDependencies } from '../engine/page.ts';
import type { PollDependencies } from '../engine/runner/dependencies.ts';
import { DONE } from '../engine/runner/entries.ts';
import { pollStep } from '../engine/runner/poll.ts';
import type { Step } from '../engine/runner/step.ts';
import { awaitSync } from '../steps/await-sync/step.ts';
import { checkBuckets } from '../steps/check-buckets/step.ts';
import { checkDatabase } from '../steps/check-database/step.ts';
import { checkTables } from '../steps/check-tables/step.ts';
import { cleanUp } from '../steps/clean-up/step.ts';
import { close } from '../steps/close/step.ts';
import { confirm } from '../steps/confirm/step.ts';
import { deleteStale } from '../steps/delete-stale/step.ts';
import { earlyTraffic } from '../steps/early-traffic/step.ts';
import { withInstanceWait } from '../steps/fence/await-instance.ts';
import { fence } from '../steps/fence/step.ts';
import { healthChecks } from '../steps/health-checks/step.ts';
import { isolate } from '../steps/isolate/step.ts';
import { liftFence } from '../steps/lift-fence/step.ts';
import { createOwnStep } from '../steps/own/step.ts';
import { preflight } from '../steps/preflight/step.ts';
import { prewarm } from '../steps/prewarm/step.ts';
import { promoteCaches } from '../steps/promote-caches/step.ts';
import { promoteDatabase } from '../steps/promote-database/step.ts';
import { readApproval } from '../steps/read-approval/step.ts';
import { recreateHome } from '../steps/recreate-home/step.ts';
import { report } from '../steps/report/step.ts';
import { requestApproval } from '../steps/request-approval/step.ts';
import { rescueSnapshot } from '../steps/rescue-snapshot/step.ts';
import { restartTasks } from '../steps/restart-tasks/step.ts';
import { restoreInfrastructureCode } from '../steps/restore-infrastructure-code/step.ts';
import { scaleOut } from '../steps/scale-out/step.ts';
import { scaleTest } from '../steps/scale-test/step.ts';
import { smokeTests } from '../steps/smoke-tests/step.ts';
import { snapshotStale } from '../steps/snapshot-stale/step.ts';
import { stopWrites } from '../steps/stop-writes/step.ts';
import { switchListener } from '../steps/switch-listener/step.ts';
import { switchTraffic } from '../steps/switch-traffic/step.ts';
import { switchWorkers } from '../steps/switch-workers/step.ts';
import { testRecord } from '../steps/test-record/step.ts';
import { unfence } from '../steps/unfence/step.ts';
import { verify } from '../steps/verify/step.ts';

type StepFunction = (input: StepInput, deps: PollDependencies & PagingDependencies) => Promise<StepResult>;

const toStepFunction =
  <Observation, Action, Data>(step: Step<Observation, Action, Data>): StepFunction =>
  (input, deps) =>
    pollStep(step, input, deps);

const STEPS: Readonly<Record<StepId, StepFunction>> = {
  prewarm: toStepFunction(prewarm),
  'request-approval': requestApproval,
  'read-approval': readApproval,
  preflight: toStepFunction(preflight),
  fence: toStepFunction(withInstanceWait(fence)),
  'snapshot-stale': toStepFunction(snapshotStale),
  'delete-stale': toStepFunction(deleteStale),
  'recreate-home': toStepFunction(recreateHome),
  'rescue-snapshot': toStepFunction(rescueSnapshot),
  'await-sync': toStepFunction(awaitSync),
  'lift-fence': toStepFunction(liftFence),
  'promote-database': toStepFunction(promoteDatabase),
  'scale-out': toStepFunction(scaleOut),
  'own-capacity': toStepFunction(createOwnStep(ownCapacity)),
  'own-ready': toStepFunction(createOwnStep(ownReady)),
  'own-served': toStepFunction(createOwnStep(ownServed)),
  'early-traffic': toStepFunction(earlyTraffic),
  'stop-writes': toStepFunction(stopWrites),
  'switch-workers': toStepFunction(switchWorkers),
  'restart-tasks': toStepFunction(restartTasks),
  'switch-listener': toStepFunction(switchListener),
  'promote-caches': toStepFunction(promoteCaches),
  'switch-traffic': toStepFunction(switchTraffic),
  verify: toStepFunction(verify),
  isolate: toStepFunction(isolate),
  'restore-infrastructure-code': toStepFunction(restoreInfrastructureCode),
  report,
  confirm,
  unfence,
  'test-record': toStepFunction(testRecord),
  'health-checks': toStepFunction(healthChecks),
  'smoke-tests': toStepFunction(smokeTests),
  'check-database': toStepFunction(checkDatabase),
  'check-tables': toStepFunction(checkTables),
  'check-buckets': toStepFunction(checkBuckets),
  'scale-test': toStepFunction(scaleTest),
  'clean-up': (input, deps) => cleanUp(input, deps, getDrillOutcome),
  close,
};

/**
 * One bundle, deployed as a separate function for each step, each with its own role. A function runs its own step and
 * no other.
 */
export async function handler(input: StepInput): Promise<StepResult> {
  const ownStep = process.env['MUSTER_STEP'];
  if (input.step !== ownStep) throw new Error(`this function is the step ${ownStep}; it was asked for ${input.step}`);
  if (input.warm === true) return DONE;
  setUserAgentTag(input.step);
  setLogContext(input.operation);
  const env = readEnvironment();
  const result = await STEPS[input.step](input, {
    config: getOperationConfig(config, input.operation),
    environment: env,
    ledger: createLedger(env),
    now_ms: () => Date.now(),
    sleep: (delay_ms) => new Promise((resolve) => setTimeout(resolve, delay_ms)),
    random: Math.random,
    createNonce: randomUUID,
    pageFormatter: GROUP_PAGE_FORMATTERS,
  });
  logInfo('the step answered', { step: input.step, ...result });
  return result;
}
