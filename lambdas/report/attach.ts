import type { Config } from '../../core/base/config/schema.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { renderReportHtml } from '../../core/report/html.ts';
import { renderReportMarkdown } from '../../core/report/markdown.ts';
import { toAttachment } from '../../core/report/posted-files.ts';
import { logError } from '../base/log.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { SlackCallError } from '../slack/notify/call-errors.ts';
import { isReportAttached } from '../slack/notify/view.ts';
import type { MessageRef, Slack } from '../slack/slack.ts';
import { loadReport } from './load-report.ts';

/**
 * Uploads the report files to the operation's thread. They need no text, because the final message precedes them.
 * Throws while Slack is down, to cause a retry. A crash right after the upload may duplicate the files.
 */
export async function attachReport(
  {
    ledger,
    slack,
    config,
  }: { readonly ledger: Ledger; readonly slack: Pick<Slack, 'attachFiles'>; readonly config: Config },
  operation: Operation,
  threadRoot: MessageRef,
): Promise<void> {
  const { id } = operation;
  const loaded = await loadReport(ledger, config, id);
  if (loaded === undefined) return;

  const { report, sources } = loaded;
  const files = [
    { name: `${id}.html`, title: `${report.title} (open in a browser)`, text: renderReportHtml(report) },
    { name: `${id}.md`, title: `${report.title} (Markdown)`, text: renderReportMarkdown(report) },
  ];
  const uploadResult = await slack.attachFiles(threadRoot, files);
  const failure = uploadResult.ok ? undefined : uploadResult.failure;
  if (failure !== undefined && failure.kind !== 'rejected') throw new SlackCallError('take the report', failure);
  const refusalReason = failure?.why;
  if (refusalReason !== undefined) logError(`the report of ${id} is not in its thread: ${refusalReason}`);

  const data = refusalReason === undefined ? toAttachment(report, sources) : { refused: refusalReason };
  await ledger.append(ledger.view(id), (records) =>
    isReportAttached(records) ? undefined : { type: 'report-attached', by: 'muster', data },
  );
}
