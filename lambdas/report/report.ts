import { mayDrill } from '../../core/base/mode.ts';
import { formatRefusal, refuse } from '../../core/base/refusals.ts';
import { type LedgerEvent, toEvents } from '../../core/events/events.ts';
import { renderCloseButtons } from '../../core/report/findings/findings-message.ts';
import { buildLostRowsAppendix } from '../../core/report/lost-rows.ts';
import { findOutdatedFiles } from '../../core/report/posted-files.ts';
import { listRounds } from '../../core/report/rounds.ts';
import { formatReportSummary } from '../../core/report/summary-message.ts';
import { formatMessageUrl } from '../../core/wording/link.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { Query } from '../slack/commands/query.ts';
import { findRootMessage } from '../slack/notify/view.ts';
import { loadReport } from './load-report.ts';

interface PostedFiles {
  readonly event: Extract<LedgerEvent, { readonly type: 'report-attached' }>;
  readonly threadUrl: string;
}

/** Builds an operation's report from the current ledger. `text` is a summary, and `data` is the full report. */
export const queryReport: Query<'report'> = async function* (
  { config, ledger },
  { operation: requestedId, newestOfApp },
) {
  const applications = newestOfApp === undefined ? Object.keys(config.applications) : [newestOfApp];
  const id = requestedId ?? (await findNewestOperationId(ledger, applications));
  const loaded = id === undefined ? undefined : await loadReport(ledger, config, id);
  if (loaded !== undefined) {
    const { report, operation, sources } = loaded;
    const files = await findPostedFiles(ledger, report.id);
    const outdatedFiles = files && findOutdatedFiles(report, sources, files.event);
    // An older report's hash covers every key of its JSON. So it gains keys only in the appendix.
    const appendix = {
      ...buildLostRowsAppendix(report, operation),
      decisions: listRounds(operation, config),
      ...(outdatedFiles && { outdatedFiles }),
    };
    const data = outdatedFiles?.hash == null ? report : { ...report, outdatedFiles };
    yield {
      data,
      buttons: renderCloseButtons(operation, report.findings),
      appendix,
      text: formatReportSummary({ ...data, ...appendix }, operation, files?.threadUrl),
    };
    return;
  }

  const [application = ''] = applications;
  const refusal =
    id === undefined
      ? {
          ...refuse('nothing-to-report', { application }),
          ...(!mayDrill(config.applications[application]) && { next: 'A drill needs `mode: drill`.' }),
        }
      : refuse('unknown-operation', { word: id });
  yield { data: { refused: refusal.code }, text: formatRefusal(refusal) };
};

/** Returns the operation that began last among those of the applications. */
async function findNewestOperationId(ledger: Ledger, applications: readonly string[]): Promise<string | undefined> {
  const records = await Promise.all(applications.map((name) => ledger.readNewest(ledger.app(name), 1)));
  const starts = toEvents(records.flat()).filter((event) => event.type === 'operation-started');
  return starts.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)).at(-1)?.data.operation;
}

/** Returns the event and the thread of the report's files, or undefined if Slack has none. */
async function findPostedFiles(ledger: Ledger, id: string): Promise<PostedFiles | undefined> {
  const records = await ledger.read(ledger.view(id));
  const root = findRootMessage(records);
  const event = toEvents(records).find((event) => event.type === 'report-attached');
  if (root === undefined || event === undefined || event.data.refused !== undefined) return undefined;
  return { event, threadUrl: formatMessageUrl(root) };
}
