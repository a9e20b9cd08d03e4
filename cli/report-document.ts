import { RemoteCommandError } from '../client/connection.ts';
import type { OperationReport } from '../core/report/content.ts';
import { renderReportHtml } from '../core/report/html.ts';
import { renderReportMarkdown } from '../core/report/markdown.ts';
import { requireWritableOutput } from './files.ts';
import { UsageError } from './usage.ts';

export const REPORT_OPTIONS_HELP = `  --html FILE      write the report as a web page that needs nothing else: open it in a browser
  --markdown       print it as Markdown
  --force          overwrite FILE
`;

export interface DocumentOptions {
  readonly since?: string | undefined;
  readonly html?: string | undefined;
  readonly markdown?: boolean | undefined;
  readonly force?: boolean | undefined;
  readonly json?: boolean | undefined;
}

export interface ReportDocument {
  /** Renders a report's data as text. Throws RemoteCommandError if the data is not a report. */
  render(data: object | undefined): string;
  /** If left out, the document is printed. */
  readonly file?: string;
}

/** Returns the document that `muster report` is to write, or undefined if it writes none. Throws UsageError before any call. */
export async function chooseReportDocument(
  command: string,
  values: DocumentOptions,
): Promise<ReportDocument | undefined> {
  const { html, markdown = false, force = false, json = false } = values;
  if (values.since !== undefined) throw new UsageError('--since is an option of `muster history`');
  if (command !== 'report' && (html !== undefined || markdown || force)) {
    throw new UsageError('--html, --markdown and --force are options of `muster report`');
  }
  if ([html !== undefined, markdown, json].filter(Boolean).length > 1) {
    throw new UsageError('choose one of --html, --markdown and --json');
  }
  if (html === undefined) {
    if (force) throw new UsageError('--force overwrites the file of --html: name one');
    return markdown ? { render: (data) => renderReportMarkdown(requireReport(data)) } : undefined;
  }
  if (html === '') throw new UsageError('--html is empty: name a file, such as report.html');
  await requireWritableOutput('--html', html, force);
  return { file: html, render: (data) => renderReportHtml(requireReport(data)) };
}

const SUPPORTED_REPORT_VERSION: OperationReport['version'] = 1;

/** Checks the report's format version, because the deployed Muster may be a different release than this command line. */
export function requireReport(data: object | undefined): OperationReport {
  if (data !== undefined && 'version' in data && data.version === SUPPORTED_REPORT_VERSION)
    return data as OperationReport;
  if (data !== undefined && 'group' in data)
    throw new RemoteCommandError('a group has no document of its own: name one of its applications', 'refused');
  throw createVersionError();
}

export const createVersionError = (): RemoteCommandError =>
  new RemoteCommandError('this version cannot read the report of the deployed Muster: install the same one', 'refused');
