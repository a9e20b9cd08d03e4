import {
  createFailedCheck,
  createPassedCheck,
  createWarningCheck,
  type DrillStepCheck,
} from '../../../core/base/check-results.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type CheckOutcome, type ReadAws, runCheckSafely } from '../../../core/checks/check.ts';
import { ownRightsCheck } from '../../../core/checks/own-rights.ts';
import { zoneWriteCheck } from '../../../core/traffic/record/zone-write-check.ts';
import { flagEndpointCheck, flagWriteCheck } from '../../../core/traffic/stop/flag-checks.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { createClientConfig, type RetryPolicy } from '../../base/clients.ts';
import { createCachedReader } from '../../checks/cached-reader.ts';
import { describeMeans, MEANS_CALLS } from '../../checks/means.ts';
import { createSender } from '../../checks/sender.ts';
import type { StepContext } from '../../runner/step.ts';

const RETRY: RetryPolicy = { timeout_ms: 4_000, attempts: 2, isBestEffort: true };
/** The deadline for starting calls. It lets the last call finish within the minute that one observation may take. */
const TIME_LIMIT_MS = 45_000;

const CHECKS = {
  'Muster’s rights': ownRightsCheck,
  'the flag’s endpoint': flagEndpointCheck,
  'the flag’s bucket': flagWriteCheck,
  'the zone’s role': zoneWriteCheck,
};

/** An unanswered check is only a warning, because a promote does not need these answers from IAM or Route 53. */
function toDrillCheck(name: string, outcome: CheckOutcome): DrillStepCheck {
  if (outcome.verdict !== 'pass')
    return (outcome.verdict === 'fail' ? createFailedCheck : createWarningCheck)(name, outcome.what);
  return outcome.notChecked === undefined
    ? createPassedCheck(name, outcome.what ?? '')
    : createWarningCheck(name, `not checked: ${outcome.notChecked}`);
}

/** Runs the readiness checks of Muster's permissions and the S3 flag, unless muster.yaml disables them. Never rejects. */
export async function checkMeansInDrill({
  config,
  app,
  operation,
  environment,
  now_ms,
}: StepContext): Promise<readonly DrillStepCheck[]> {
  const createReader = (owner: Pick<ApplicationConfig, 'account'>): ReadAws =>
    createCachedReader({
      send: createSender(MEANS_CALLS, (region) => createClientConfig(region, getClientOptions(owner, RETRY))),
      rateLimiter: null,
      deadline_ms: now_ms + TIME_LIMIT_MS,
      suggestPermissionFix: (action) => `allow ${action}`,
      suggestRetry: () => 'repeat the drill',
    }).read;

  const appName = operation.plan.application;
  const context = {
    appName,
    app,
    fleet: config.applications,
    deployment: config.deployment,
    means: describeMeans(environment, 'drill'),
    readMusterAccount: createReader({}),
    read: createReader(app),
    now: new Date(now_ms).toISOString(),
  };

  const { leaveOut = [] } = config.applications[appName]?.readiness ?? {};
  const checks = await Promise.all(
    Object.entries(CHECKS)
      .filter(([, { id }]) => leaveOut.every(({ check }) => check !== id))
      .map(async ([name, check]) =>
        (await runCheckSafely(() => check.run(context))).map((outcome) => toDrillCheck(name, outcome)),
      ),
  );
  return [...new Map(checks.flat().map((check) => [check.says, check])).values()];
}
