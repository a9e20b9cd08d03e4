import type { Config } from '../../../core/base/config/schema.ts';
import { type EventData, toEvents } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { getApprovedApp } from '../../../core/plan/terms.ts';
import { deriveDrillFindings } from '../../../core/report/findings/drill-findings.ts';
import { renderFindingsMessage } from '../../../core/report/findings/findings-message.ts';
import { findFindingsMessage, foldFindings } from '../../../core/report/findings/fold.ts';
import type { Message } from '../../../core/wording/block-kit.ts';
import { logError, setLogOperation } from '../../base/log.ts';
import { type Ledger, loadOperation } from '../../ledger/ledger.ts';
import { isMessageUneditable, SlackCallError } from '../../slack/notify/call-errors.ts';
import { findRootMessage, isReportAttached } from '../../slack/notify/view.ts';
import type { MessageRef, Slack } from '../../slack/slack.ts';

interface FindingsDependencies {
  readonly ledger: Ledger;
  readonly slack: Pick<Slack, 'postMessage' | 'updateMessage'>;
  readonly config: Config;
}

type PostedFindingsMessage = EventData['findings-drawn'];

/** Records each finding of a drill once, before the report is made. */
export async function recordDrillFindings({ ledger }: FindingsDependencies, operation: Operation): Promise<void> {
  for (const data of deriveDrillFindings(operation, getApprovedApp(operation))) {
    await ledger.append(ledger.drill(operation.application), (records) =>
      records.some(({ event }) => event.type === 'finding-opened' && event.data.finding === data.finding)
        ? undefined
        : { type: 'finding-opened', by: 'muster', data },
    );
  }
}

/** Updates the findings message after a user changed a finding. The first post waits until the report is in the thread. */
export async function redrawFindings(deps: FindingsDependencies, operationId: string): Promise<void> {
  setLogOperation(operationId);
  const operation = await loadOperation(deps.ledger, operationId);
  if (operation === undefined) return;
  const records = await deps.ledger.read(deps.ledger.view(operationId));
  await publishFindings(deps, operation, isReportAttached(records) ? findRootMessage(records) : undefined);
}

const MAX_REDRAWS = 4;

/**
 * Publishes the findings as one message in the Slack thread, then rereads them. If another invocation overwrote a newer
 * state with an older one, the next pass corrects that. Throws while Slack is down, so that the event source mapping
 * retries.
 */
export async function publishFindings(
  deps: FindingsDependencies,
  operation: Operation,
  root: MessageRef | undefined,
): Promise<void> {
  const { ledger, config } = deps;
  const stream = ledger.drill(operation.application);
  let publishedSeq: number | undefined;
  for (let attempt = 1; attempt <= MAX_REDRAWS; attempt += 1) {
    const events = toEvents(await ledger.read(stream));
    const lastSeq = events.findLast(({ data }) => 'finding' in data && data.operation === operation.id)?.seq ?? 0;
    const posted = findFindingsMessage(events, operation.id);
    if (lastSeq <= (publishedSeq ?? posted?.upTo ?? 0)) return;
    const findings = foldFindings(events).filter((finding) => finding.operation === operation.id);
    const ref = await postOrUpdate(deps, renderFindingsMessage(operation, findings, config), posted, root);
    if (ref === undefined) return;
    publishedSeq = lastSeq;
    const data = { operation: operation.id, ...ref, upTo: lastSeq };
    await ledger.append(stream, () => ({ type: 'findings-drawn', by: 'muster', data }));
  }
}

/** Returns where the message is now, or undefined if there is none. */
async function postOrUpdate(
  { slack }: FindingsDependencies,
  message: Message,
  posted: PostedFindingsMessage | undefined,
  root: MessageRef | undefined,
): Promise<Pick<PostedFindingsMessage, 'channel' | 'ts' | 'thread'> | undefined> {
  const destination = posted ?? (root === undefined ? undefined : { channel: root.channel, thread: root.ts });
  if (destination === undefined) return undefined;
  const { channel, thread } = destination;
  const updateResult = posted === undefined ? undefined : await slack.updateMessage(posted, message);
  const result =
    updateResult === undefined || (!updateResult.ok && isMessageUneditable(updateResult.failure))
      ? await slack.postMessage(channel, message, {
          threadTs: thread,
          dedupeKey: `${thread}/findings/${posted?.ts ?? 'first'}`,
        })
      : updateResult;
  if (result.ok) return { channel, thread, ts: result.value.ts };
  if (result.failure.kind !== 'rejected') throw new SlackCallError('show the findings', result.failure);
  // The rejection is permanent, so do not retry. The findings still appear in the report and in reminders.
  logError(`the findings are not in the thread: ${result.failure.why}`);
  return posted;
}
