import { randomUUID } from 'node:crypto';
import { SELF_TEST } from '../../core/base/kinds.ts';
import { getCurrentRound, type Operation } from '../../core/operation/operation.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment, requireEnvVariable } from '../base/environment.ts';
import { emitMetric } from '../base/metric.ts';
import { readSelfTestKey } from '../base/secrets.ts';
import { sleep } from '../base/wait-budget.ts';
import { createLedger, type Ledger, loadOperation } from '../ledger/ledger.ts';
import { createOperationId } from '../ledger/operation-id.ts';
import {
  type ReceiverEndpoint,
  sendSelfTestCommand,
  submitSelfTestApproval,
} from '../status/self-test/receiver-client.ts';

/** Lambda stops the function after 15 minutes, and the result must be counted before that. */
const SELF_TEST_TIMEOUT_MS = 14 * 60_000;
/** A request that is not in the ledger by then will not arrive any more. */
const REQUEST_ARRIVAL_TIMEOUT_MS = 2 * 60_000;
const POLL_INTERVAL_MS = 3_000;
/** A lost request or click is sent again after this time. It has the same id, so it counts once. */
const RESEND_INTERVAL_MS = 20_000;

/**
 * Runs daily. Requests and approves a no-op operation through the receiver, as a user would, and waits for its end in
 * the ledger. Publishes 1 or 0 to the metric `SelfTestPassed`. The alarm fires when successes are missing, so it also
 * works if Muster cannot run at all.
 */
export async function handler(): Promise<void> {
  setUserAgentTag(SELF_TEST);
  const env = readEnvironment();
  const startedAt_ms = Date.now();
  const requestedAt_s = Math.floor(startedAt_ms / 1000);
  const triggerId = randomUUID();
  const operationId = createOperationId(SELF_TEST, requestedAt_s, triggerId);
  let failure: string | undefined;
  try {
    const receiver = {
      url: requireEnvVariable('MUSTER_RECEIVER_URL'),
      signingKey: await readSelfTestKey(env),
      slack: config.slack,
    };
    failure = await runSelfTest({
      receiver,
      ledger: createLedger(env),
      startedAt_ms,
      requestedAt_s,
      triggerId,
      operationId,
    });
  } catch (error) {
    failure = String(error);
  }
  const took_s = (Date.now() - startedAt_ms) / 1000;
  emitMetric('SelfTestPassed', failure === undefined ? 1 : 0, {
    operation: operationId,
    took_s,
    ...(failure && { why: failure }),
  });
}

interface SelfTestRun {
  readonly receiver: ReceiverEndpoint;
  readonly ledger: Ledger;
  readonly startedAt_ms: number;
  readonly requestedAt_s: number;
  readonly triggerId: string;
  readonly operationId: string;
}

/** Returns undefined if the whole operation worked, or else what failed. */
async function runSelfTest(run: SelfTestRun): Promise<string | undefined> {
  let lastRefusal: string | undefined;
  const lastSentAt_ms = { request: Number.NEGATIVE_INFINITY, vote: Number.NEGATIVE_INFINITY };
  const isSendDue = (sendKind: keyof typeof lastSentAt_ms): boolean =>
    Date.now() - lastSentAt_ms[sendKind] >= RESEND_INTERVAL_MS;
  for (;;) {
    const operation = await loadOperation(run.ledger, run.operationId);
    if (operation?.ended !== undefined)
      return operation.ended.outcome === 'succeeded' ? undefined : operation.ended.why;
    const elapsed_ms = Date.now() - run.startedAt_ms;
    if (operation === undefined && elapsed_ms > REQUEST_ARRIVAL_TIMEOUT_MS) {
      return `the request never reached the ledger: ${lastRefusal ?? 'the receiver took it, and command did nothing'}`;
    }
    if (elapsed_ms > SELF_TEST_TIMEOUT_MS) return `it did not end within ${SELF_TEST_TIMEOUT_MS / 60_000} minutes`;
    if (operation === undefined && isSendDue('request')) {
      lastSentAt_ms.request = Date.now();
      lastRefusal = await sendSelfTestCommand(run.receiver, run.requestedAt_s, run.triggerId);
    }
    if (operation !== undefined && isAwaitingFirstVote(operation) && isSendDue('vote')) {
      lastSentAt_ms.vote = Date.now();
      const { round = 1, nonce = '' } = getCurrentRound(operation) ?? {};
      const now_s = Math.floor(lastSentAt_ms.vote / 1000);
      const viewId = `${run.triggerId}-${now_s}`;
      await submitSelfTestApproval(run.receiver, now_s, { operation: run.operationId, round, nonce, viewId });
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

const isAwaitingFirstVote = (operation: Operation): boolean => {
  const round = getCurrentRound(operation);
  return round !== undefined && round.decision === undefined && round.votes.length === 0;
};
