import { getFunctionRoleName } from '../../core/base/access.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { isDenialCode } from '../../core/base/observed.ts';
import { simplifyAccessDenied } from '../../core/base/shorten.ts';
import type { FailedRead } from '../../core/events/events.ts';
import { isThrottleCode, toCallFailure } from '../base/errors.ts';
import type { FailedCall } from '../base/failed-calls.ts';
import { logError } from '../base/log.ts';
import { isRetryableRefusal } from '../base/retryable.ts';
import type { Attempt } from './attempt.ts';
import type { Decision } from './step.ts';

/** Matches the action, the resource and the cause in IAM's message ("Troubleshoot access denied error messages"). */
const DENIAL_PATTERN = /not authorized to perform:? ([\w-]+:\w+)(?: on (?:this resource|resource:? (\S+)))?(.*)/s;

/** The denials of Cognito, and those of KMS that another service passes on. They have the status 400. */
const OTHER_DENIAL_PATTERN = /^(KMS\.?AccessDenied|NotAuthorizedException)/i;

/** These errors have the status 403, but concern the credentials. No permission cures them. */
const CREDENTIALS_PATTERN = /Token|Signature|AccessKey|UnrecognizedClient|RequestExpired|RequestTimeTooSkewed/;

const isDenial = ({ error: { name, $metadata } }: FailedCall): boolean =>
  isDenialCode(name) || OTHER_DENIAL_PATTERN.test(name) || ($metadata?.httpStatusCode === 403 && !isThrottleCode(name));

const isQuotedIn = (text: string, { error }: FailedCall): boolean => text.includes(error.message || error.name);

/** Describes a denial with its action first, because messages shorten a text from its end. */
function describeDenial({ step, deps }: Attempt, { call, error }: FailedCall): FailedRead {
  // The answer to a HEAD request has no body, so the SDK makes up this message.
  const message = error.message === 'UnknownError' ? 'status 403, without a reason' : error.message || error.name;
  const [, action = call, resource, cause = `: ${message}`] = DENIAL_PATTERN.exec(message) ?? [];
  const denial = `AWS denied ${action}${simplifyAccessDenied(cause)}`.replace(/\.$/, '');
  if (CREDENTIALS_PATTERN.test(error.name)) return { call, says: denial };
  const { region } = deps.environment;
  const role = getFunctionRoleName(getDeployedFunctionName(`step-${step.definition.id}`), region);
  // No Allow overrules an explicit deny.
  const advice = cause.includes('explicit deny')
    ? `Exempt the role ${role} from that deny`
    : `Allow it for the role ${role}`;
  return { call, says: `${denial}. ${advice}${resource === undefined ? '' : ` on ${resource}`}` };
}

/** Describes the error that a step's observation threw. `failedCalls` are the calls that failed during it. */
export function describeThrownRead(attempt: Attempt, error: unknown, failedCalls: readonly FailedCall[]): FailedRead {
  // As a side effect, `toCallFailure` counts throttled calls for the backoff.
  const { text } = toCallFailure(error);
  const cause = failedCalls.find((failed) => failed.error === error) ??
    failedCalls.find((failed) => isQuotedIn(text, failed)) ?? { call: 'a read', error: Object(error) };
  logFailedCall(attempt, cause);
  // A driver's own refusal is no failed call, and no permission of the step cures it.
  if (failedCalls.includes(cause) && isDenial(cause)) return { ...describeDenial(attempt, cause), isBlocking: true };
  const { call } = cause;
  const failure = toCallFailure(cause.error);
  return failure.kind === 'refused' && !isRetryableRefusal(failure)
    ? { call, says: `${call} was refused: ${text}`, isBlocking: true }
    : { call, says: `${call} failed: ${text}` };
}

/**
 * Returns a denial that the step swallowed, or undefined if there was none. A step that cannot do without the read
 * quotes AWS's message in its reason to wait or pause, or sets `lacksRead`. Any other denial does not block it.
 */
export function findDeniedRead(
  attempt: Attempt,
  decision: Decision,
  failedCalls: readonly FailedCall[],
): FailedRead | undefined {
  const shownCall = attempt.operation.steps.get(attempt.step.definition.id)?.progress?.failedRead?.call;
  // Parallel calls fail in any order, so prefer the denial that people already see.
  const denials = failedCalls
    .filter(isDenial)
    .toSorted((a, b) => Number(b.call === shownCall) - Number(a.call === shownCall));
  for (const denial of denials) logFailedCall(attempt, denial);
  // A pause at the gate, or for a cancelled call, needs a person even if the read works again.
  const mayBeBlocked =
    decision.do === 'wait' || (decision.do === 'pause' && !decision.cancelled && !decision.options?.isGate);
  const lacksRead = decision.do === 'wait' && decision.lacksRead;
  const blocking = mayBeBlocked ? denials.find((denial) => lacksRead || isQuotedIn(decision.why, denial)) : undefined;
  if (blocking !== undefined) return { ...describeDenial(attempt, blocking), isBlocking: true };
  return denials[0] && describeDenial(attempt, denials[0]);
}

/** A step may poll every second, so each call's failure is logged at most this often. */
const LOG_INTERVAL_MS = 60_000;
const lastLogByCall = new Map<string, { readonly operation: string; readonly at_ms: number }>();

function logFailedCall({ step, operation, now_ms }: Attempt, { call, error }: FailedCall): void {
  const last = lastLogByCall.get(call);
  if (last?.operation === operation.id && now_ms - last.at_ms < LOG_INTERVAL_MS) return;
  lastLogByCall.set(call, { operation: operation.id, at_ms: now_ms });
  logError('a read of the step failed', { step: step.definition.id, call, why: String(error) });
}
