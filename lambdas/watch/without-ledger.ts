import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { COUNTED_CHECKS, doHalfOfChecksPass, getChecks } from '../../core/plan/health/checks.ts';
import { countUserChecks } from '../../core/plan/health/count-checks.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { isOutage, summarizeUsers } from '../../core/plan/placement/users.ts';
import { WATCH_SAMPLE_INTERVAL_S } from '../../core/watch/debounce.ts';
import { formatAlertMentions } from '../../core/watch/watch-message.ts';
import { formatList, type Message, section } from '../../core/wording/block-kit.ts';
import { findPageFailure, publishPagerMessage } from '../aws/pager.ts';
import { logError } from '../base/log.ts';
import { sleep, tryCallWithin } from '../base/wait-budget.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { createFleetClients, type ObservationClients } from '../plan/fleet.ts';
import { observePlacement } from '../plan/observe-placement.ts';
import { connectSlack } from '../slack/connect.ts';
import type { MessageRef } from '../slack/slack.ts';
import { postToChannelOrApprovers } from './notify.ts';
import { editPageFailure } from './raise-alert.ts';

type Deps = Pick<Dependencies, 'config' | 'environment'>;

/** Resolves once DynamoDB has served the watch for an application. A retry follows a failed or late first attempt. */
type UseLedger = (name: string, attempt: 'first' | 'retry') => Promise<unknown>;

/** How long a sample may take to reach the ledger. The rest of the watch's minute is for three checks and the page. */
const RECORDING_PATIENCE_MS = 20_000;
const REPEAT_INTERVAL_MS = 900_000;
const INCIDENT_NAME = 'watch-without-ledger';

/** When the alert last went out. A new execution environment repeats it early, under the same incident name. */
const lastSentAt_ms = { page: -Infinity, post: -Infinity };
let lastPost: { readonly ref: MessageRef; readonly message: Message; hasPageFailed: boolean } | undefined;

/**
 * Sends one alert for all applications that are down while the watch cannot record them. Its other alerts all need the
 * ledger.
 */
export async function alertWithoutLedger(deps: Deps, useLedger: UseLedger): Promise<void> {
  const clients = createFleetClients();
  const results = await Promise.all(
    Object.entries(deps.config.applications).map(async ([name, app]) =>
      app.watch && (await isDownWithoutLedger(name, app, clients, useLedger)) ? [name] : [],
    ),
  );
  const names = results.flat();
  if (names.length === 0) return;
  const text = `The checks of ${formatList(names, 5)} fail. Muster cannot use its ledger in ${deps.environment.region}, so it can move nothing. Use the scripts: docs/on-call/no-muster.md.`;
  const [pageError] = await Promise.all([
    sendIfDue('page', () => sendPage(deps, names, text)),
    sendIfDue('post', () => sendPost(deps, names, text)),
  ]);
  const pageFailure = findPageFailure(pageError);
  if (lastPost === undefined || (pageFailure === undefined && !lastPost.hasPageFailed)) return;
  lastPost.hasPageFailed = pageFailure !== undefined;
  await editPageFailure(deps, lastPost.ref, lastPost.message, pageFailure);
}

async function isDownWithoutLedger(
  name: string,
  app: ApplicationConfig,
  clients: ObservationClients,
  useLedger: UseLedger,
): Promise<boolean> {
  if ((await tryCallWithin(RECORDING_PATIENCE_MS, 'the ledger', useLedger(name, 'first'))).ok) return false;
  const start_ms = Date.now();
  const interval_ms = WATCH_SAMPLE_INTERVAL_S * 1000;
  const doesCheckFail = async (index: number): Promise<boolean> => {
    await sleep(Math.max(0, start_ms + index * interval_ms - Date.now()));
    const placement = await observePlacement({ ...app, workers: [] }, clients, index === 0 ? 1 : COUNTED_CHECKS);
    // The first check sends single requests, which may pass by chance. So only the later batches must show an outage.
    return doMostChecksFail(placement, app) && (index === 0 || isOutage(summarizeUsers(placement)));
  };
  if (!(await doesCheckFail(0)) || !(await doesCheckFail(1))) return false;
  // One failed call must not send people to the scripts, which skip the approvals and the assessment.
  const [isDown, retry] = await Promise.all([
    doesCheckFail(2),
    tryCallWithin(interval_ms, 'the ledger', useLedger(name, 'retry')),
  ]);
  return isDown && !retry.ok;
}

/**
 * Returns whether most checks fail at the users' load balancers or at the public name. The name alone is not enough:
 * Route 53 may lead it to a standby that answers, but reaches no writer.
 */
function doMostChecksFail(placement: Placement, { home }: ApplicationConfig): boolean {
  const { users } = placement;
  const checks = countUserChecks(placement, home);
  return (
    (checks.known && !doHalfOfChecksPass(checks.value)) || (users.known && !doHalfOfChecksPass(getChecks(users.value)))
  );
}

/** Returns any error, so that a failed post does not end the run before its page is out. The next run tries again. */
async function sendIfDue(kind: keyof typeof lastSentAt_ms, send: () => Promise<void>): Promise<unknown> {
  if (Date.now() - lastSentAt_ms[kind] < REPEAT_INTERVAL_MS) return;
  try {
    await send();
    lastSentAt_ms[kind] = Date.now();
    return undefined;
  } catch (error) {
    logError(`the ${kind} about an unrecorded outage failed`, { error: String(error) });
    return error;
  }
}

async function sendPage({ config }: Deps, names: readonly string[], text: string): Promise<void> {
  const subject = `Muster cannot use its ledger, and the checks of ${formatList(names, 2)} fail`;
  await publishPagerMessage(config, { incidentName: INCIDENT_NAME, subject, text });
}

async function sendPost({ config, environment }: Deps, names: readonly string[], text: string): Promise<void> {
  const slack = await connectSlack(environment, config, { retries: 0 });
  const message = { text, blocks: [section(`${text}\n${formatAlertMentions(config, names)}`.trim())] };
  const dedupeKey = `${INCIDENT_NAME}/${Date.now()}`;
  const result = await postToChannelOrApprovers({ config, name: names }, slack, message, dedupeKey);
  if (!result.ok) throw new Error(JSON.stringify(result.failure));
  lastPost = { ref: result.value, message, hasPageFailed: false };
}
