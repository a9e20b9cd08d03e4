import type { Config } from '../base/config/schema.ts';
import { parseOperationKind, SELF_TEST } from '../base/kinds.ts';

/**
 * The daily self-test, an operation that changes nothing but uses the same parts as a promote: a request through the
 * function URL, the ledger, a state machine, an approval, and a message in Slack. It has its own rules: no application,
 * and one approval, by a user that no other operation accepts.
 */
/** The self-test's user. Slack's ids have only capitals and digits, so no Slack account has this name. */
export const SELF_TEST_USER = 'self-test';

/**
 * The time limit for its approval, in two rounds, and then for its message. Slack may be unavailable for some minutes
 * without an alarm.
 */
export const SELF_TEST_TIMEOUT_S = 6 * 60;

/**
 * Returns the rules of an operation. Those of the self-test contain no application and no person. So every step finds
 * nothing to change, and only the self-test's user can approve.
 */
export function getOperationConfig(config: Config, operationId: string): Config {
  if (parseOperationKind(operationId) !== SELF_TEST) return config;
  const { selfTestChannel = config.slack.channel, ...slack } = config.slack;
  return {
    version: config.version,
    deployment: config.deployment,
    slack: { ...slack, channel: selfTestChannel, approverGroup: undefined },
    people: { [SELF_TEST]: { name: 'Self-test', slack: [SELF_TEST_USER], approver: true } },
    approvals: {
      ...config.approvals,
      [SELF_TEST]: {
        people: 1,
        // The same user makes the request, so the vote must be the one that decides.
        requesterCounts: false,
        expires_minutes: SELF_TEST_TIMEOUT_S / 60 / 2,
        valid_minutes: 30,
        page_minutes: [],
      },
    },
    drills: config.drills,
    applications: {},
  };
}
