import { isServerErrorStatus } from '../../../core/aws/answer-meaning.ts';
import { createUnmeasuredCheck, createWarningCheck, type DrillStepCheck } from '../../../core/base/check-results.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { HealthReply } from '../../plan/health-requests.ts';

export type ProbeStatus = Pick<HealthReply, 'status' | 'isFromLoadBalancer'>;

/**
 * Softens a failed health check if `verify.needsWriter` explains it: the application itself returned 5xx every time.
 * A drill moves no writer, so a smoke test of the same host has to show that the application works.
 */
export function excuseMissingWriter(
  failedCheck: DrillStepCheck,
  replies: readonly ProbeStatus[],
  { drill, verify }: Pick<ApplicationConfig, 'drill' | 'verify'>,
): DrillStepCheck {
  const isExplained =
    verify.needsWriter === true &&
    replies.length > 0 &&
    replies.every(({ status = 0, isFromLoadBalancer }) => isServerErrorStatus(status) && !isFromLoadBalancer);
  if (!isExplained) return failedCheck;
  const { host } = new URL(verify.healthUrl);
  const says = `${failedCheck.says}. That is expected with verify.needsWriter: true`;
  return drill?.smokeTests.some((test) => test.kind === 'http' && new URL(test.url).host === host)
    ? createWarningCheck(failedCheck.name, `${says}, so the drill relies on the smoke tests`)
    : createUnmeasuredCheck(failedCheck.name, `${says}. Add a page of ${host} that only reads to drill.smokeTests`);
}
