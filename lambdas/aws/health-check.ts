import {
  GetHealthCheckCommand,
  GetHealthCheckStatusCommand,
  type HealthCheckConfig,
  type Route53Client,
} from '@aws-sdk/client-route-53';
import {
  type CheckerReport,
  type CheckerStreak,
  isStreakSettled,
  updateCheckerStreak,
} from '../../core/aws/checkers.ts';
import { createNotFoundError, toCallFailure } from '../base/errors.ts';

export type Route53Api = Pick<Route53Client, 'send'>;

export async function readHealthCheck(route53: Route53Api, HealthCheckId: string): Promise<HealthCheckConfig> {
  const config = (await route53.send(new GetHealthCheckCommand({ HealthCheckId }))).HealthCheck?.HealthCheckConfig;
  if (config === undefined) throw createNotFoundError(`Route 53 answered without the health check ${HealthCheckId}`);
  return config;
}

export async function readCheckerReports(
  route53: Route53Api,
  HealthCheckId: string,
): Promise<readonly CheckerReport[]> {
  const { HealthCheckObservations = [] } = await route53.send(new GetHealthCheckStatusCommand({ HealthCheckId }));
  return HealthCheckObservations.flatMap(({ StatusReport: { Status: status = '', CheckedTime } = {} }) =>
    CheckedTime !== undefined && /^(Success|Failure)/.test(status)
      ? [{ status, checkedAt_ms: CheckedTime.getTime() }]
      : [],
  );
}

const POLL_INTERVAL_MS = 5_000;
/** How long to wait for a stable health check status. The slowest check needs 5 minutes: 10 results, 30 s apart. */
export const HEALTH_CHECK_SETTLE_TIMEOUT_MINUTES = 12;

export interface Clock {
  getNow_ms(): number;
  sleep(delay_ms: number): Promise<void>;
}

/**
 * Waits until Route 53's checkers have reported the same result for long enough to decide the health check's status.
 * Returns their reports, or undefined on timeout. Throws if Route 53 refuses a call.
 */
export async function waitForSettledHealthCheck(
  route53: Route53Api,
  id: string,
  { RequestInterval = 30, FailureThreshold = 3 }: HealthCheckConfig,
  clock: Clock,
): Promise<readonly CheckerReport[] | undefined> {
  const deadline_ms = clock.getNow_ms() + HEALTH_CHECK_SETTLE_TIMEOUT_MINUTES * 60_000;
  let streak: CheckerStreak | undefined;
  while (clock.getNow_ms() < deadline_ms) {
    try {
      const reports = await readCheckerReports(route53, id);
      streak = updateCheckerStreak(streak, reports);
      if (streak !== undefined && isStreakSettled(streak, reports, RequestInterval * FailureThreshold * 1000))
        return reports;
    } catch (error) {
      if (toCallFailure(error).kind === 'refused') throw error;
    }
    await clock.sleep(POLL_INTERVAL_MS);
  }
  return undefined;
}
