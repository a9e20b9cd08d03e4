import { randomUUID } from 'node:crypto';
import { SELF_TEST } from '../../core/base/kinds.ts';
import { getCurrentRound, type Operation } from '../../core/engine/operation.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment, requireVariable } from '../base/environment.ts';
import { emitMetric } from '../base/metric.ts';
import { readSelfTestKey } from '../base/secrets.ts';
import { createLedger, type Ledger, loadOperation } from '../engine/ledger.ts';
import { createOperationId } from '../engine/operation-id.ts';
import { type ReceiverEndpoint, sendSelfTestCommand, submitApproval } from '../features/self-test/receiver-client.ts';

/** Lambda stops the function after 15 minutes, and the result must be counted before that. */
const LIMIT_MS = 14 * 60_000;
/** A request that is not in the ledger by then will not arrive any more. */
const REQUEST_LIMIT_MS = 2 * 60_000;
const POLL_INTERVAL_MS = 3_000;
/** A lost request or click is sent again after this time. It has the same id, so it counts once. */
const RESEND_INTERVAL_MS = 20_000;

/**
 * Runs every day. It plays the person of an operation that changes nothing, from the receiver to the end in the ledger.
 * It counts a success or none (`SelfTestPassed`). The alarm is on missing successes, so a dead Muster need not report
 * anything.
 */
export async function handler(): Promise<void> {
  setUserAgentTag(SELF_TEST);
  const env = readEnvironment();
  const began_ms = Date.now();
  const at_s = Math.floor(began_ms / 1000);
  const triggerId = randomUUID();
  const operation = createOperationId(SELF_TEST, at_s, triggerId);
  let why: string | undefined;
  try {
    const receiver = {
      url: requireVariable('MUSTER_RECEIVER_URL'),
      key: await readSelfTestKey(env),
      slack: config.slack,
    };
    why = await runSelfTest({ receiver, ledger: createLedger(env), began_ms, at_s, triggerId, operation });
  } catch (error) {
    why = String(error);
  }
  const took_s = (Date.now() - began_ms) / 1000;
  emitMetric(env.prefix, 'SelfTestPassed', why === undefined ? 1 : 0, { operation, took_s, ...(why && { why }) });
}

interface SelfTestRun {
  readonly receiver: ReceiverEndpoint;
  readonly ledger: Ledger;
  readonly began_ms: number;
  readonly at_s: number;
  readonly triggerId: string;
  readonly operation: string;
}

/** Returns undefined if the whole operation worked, or else what failed. */
async function runSelfTest(test: SelfTestRun): Promise<string | undefined> {
  let lastRefusal: string | undefined;
  const sent_ms = { request: Number.NEGATIVE_INFINITY, vote: Number.NEGATIVE_INFINITY };
  const isDue = (sendKind: keyof typeof sent_ms): boolean => Date.now() - sent_ms[sendKind] >= RESEND_INTERVAL_MS;
  for (;;) {
    const current = await loadOperation(test.ledger, test.operation);
    if (current?.ended !== undefined) return current.ended.outcome === 'succeeded' ? undefined : current.ended.why;
    const elapsed_ms = Date.now() - test.began_ms;
    if (current === undefined && elapsed_ms > REQUEST_LIMIT_MS) {
      return `the request never reached the ledger: ${lastRefusal ?? 'the receiver took it, and command did nothing'}`;
    }
    if (elapsed_ms > LIMIT_MS) return `it did not end within ${LIMIT_MS / 60_000} minutes`;
    if (current === undefined && isDue('request')) {
      sent_ms.request = Date.now();
      lastRefusal = await sendSelfTestCommand(test.receiver, test.at_s, test.triggerId);
    }
    if (current !== undefined && needsApproval(current) && isDue('vote')) {
      sent_ms.vote = Date.now();
      const { round = 1, nonce = '' } = getCurrentRound(current) ?? {};
      const now_s = Math.floor(sent_ms.vote / 1000);
      const viewId = `${test.triggerId}-${now_s}`;
      await submitApproval(test.receiver, now_s, { operation: test.operation, round, nonce, viewId });
    }
    await new Promise<void>((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
}

const needsApproval = (operation: Operation): boolean => {
  const round = getCurrentRound(operation);
  return round !== undefined && round.decision === undefined && round.votes.length === 0;
};
