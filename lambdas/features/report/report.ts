import { formatRefusal, refuse } from '../../../core/base/refusals.ts';
import { formatMessageUrl } from '../../../core/engine/format/link.ts';
import { formatReportSummary } from '../../../core/features/report/summary-message.ts';
import { type Ledger, loadOperation } from '../../engine/ledger.ts';
import { readNewestOperationId } from '../../engine/recent-operations.ts';
import type { Query } from '../../slack/commands/query.ts';
import { findRootMessage } from '../../slack/notify/view.ts';
import { loadReport } from './load-report.ts';

/** The report of one operation, made from the ledger as it is now. People get its summary, and programs all of it. */
export const queryReport: Query<'report'> = async function* (
  { config, ledger },
  { operation: requestedId, newestOfApp },
) {
  const id = requestedId ?? (await readNewestOperationId(ledger, newestOfApp ?? ''));
  const report = id === undefined ? undefined : await loadReport(ledger, config, id);
  const operation = report && (await loadOperation(ledger, report.id));
  if (report !== undefined && operation !== undefined) {
    yield {
      data: report,
      text: formatReportSummary(report, operation, await findReportThreadUrl(ledger, report.id)),
    };
    return;
  }
  const refusal =
    id === undefined
      ? refuse('nothing-to-report', { application: newestOfApp ?? '' })
      : refuse('unknown-operation', { word: id });
  yield { data: { refused: refusal.code }, text: formatRefusal(refusal) };
};

/** Returns the address of the thread that has the report as files, or undefined if Slack has none. */
async function findReportThreadUrl(ledger: Ledger, id: string): Promise<string | undefined> {
  const records = await ledger.read(ledger.view(id));
  const root = findRootMessage(records);
  const hasFiles = records.some(({ event }) => event.type === 'report-attached' && event.data.refused === undefined);
  return root !== undefined && hasFiles ? formatMessageUrl(root) : undefined;
}
