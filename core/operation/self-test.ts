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
 * The self-test's time limit for both approval rounds together, and again for posting its message. It tolerates a Slack
 * outage of a few minutes without an alarm.
 */
export const SELF_TEST_TIMEOUT_S = 6 * 60;

/**
 * Returns the configuration for an operation. The self-test gets one without applications or real people, so its steps
 * can change nothing and only its own user can approve.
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
        // The same user requests and approves. The request must not count, so that the self-test exercises a real vote.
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
