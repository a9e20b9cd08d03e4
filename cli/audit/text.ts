import { groupBy } from '../../core/base/group-by.ts';
import type { ApplicationAudit, Audit, Finding } from './result.ts';

export const VERDICT_WORDS: Readonly<Record<Audit['verdict'], string>> = {
  ready: 'READY',
  'not-ready': 'NOT READY',
  unknown: 'UNKNOWN',
};
const MARKS: Readonly<Record<Finding['verdict'], string>> = { fail: '✗', unknown: '?', warn: '!' };

export const formatLag = ({ lag_s }: ApplicationAudit): string =>
  lag_s === null ? 'not measured' : `${lag_s.toFixed(1)} s`;

/** A promote that would fail has no downtime to estimate. */
export function formatDowntime({ promote, verdict }: ApplicationAudit): string {
  if (promote === null || verdict === 'not-ready') return 'not known';
  const range_minutes = [...new Set(promote.downtime_s.map((time_s) => Math.ceil(time_s / 60)))];
  return promote.isByHand
    ? `at least ${range_minutes[0]} min (by hand)`
    : `${range_minutes.join(' to ')} min (estimate)`;
}

function formatTotal({ applications, calls }: Audit): string {
  const counts = Object.entries(VERDICT_WORDS).map(
    ([answer, word]) => `${applications.filter(({ verdict }) => verdict === answer).length} ${word.toLowerCase()}`,
  );
  const callCount = Object.values(calls).reduce((sum, count) => sum + count, 0);
  const found = applications.length === 0 ? 'No application was found' : counts.join(', ');
  return `${found}. ${callCount} ${callCount === 1 ? 'read' : 'reads'}. Nothing was changed.`;
}

function formatHeadline(app: ApplicationAudit): string {
  const { name, verdict, lag_s, promote, passed } = app;
  const figures = [
    ...(lag_s === null ? [] : [`lag ${formatLag(app)}`]),
    ...(promote === null || verdict === 'not-ready' ? [] : [`downtime ${formatDowntime(app)}`]),
    ...(passed.length === 0 ? [] : [passed.length === 1 ? '1 check passes' : `${passed.length} checks pass`]),
  ].join(', ');
  return `${name}: ${VERDICT_WORDS[verdict]}${figures.replace(/^./, (first) => `. ${first.toUpperCase()}`)}`;
}

/** An entry of `assumed` or `notChecked`, with the applications that have it. */
interface Remark {
  readonly kind: 'assumed' | 'notChecked';
  readonly text: string;
  readonly names: readonly string[];
}

const listRemarks = (applications: readonly ApplicationAudit[]): readonly Remark[] =>
  (['assumed', 'notChecked'] as const).flatMap((kind) => {
    const entries = applications.flatMap((app) => [...new Set(app[kind])].map((text) => ({ text, name: app.name })));
    return [...groupBy(entries, ({ text }) => text)].map(([text, same]) => ({
      kind,
      text,
      names: same.map(({ name }) => name),
    }));
  });

function listRemarkLines(remarks: readonly Remark[]): readonly string[] {
  const listTexts = (wanted: Remark['kind']): readonly string[] =>
    remarks.flatMap(({ kind, text }) => (kind === wanted ? text : []));
  const notChecked = listTexts('notChecked');
  return [
    ...listTexts('assumed').map((text) => `  Assumed: ${text}`),
    ...(notChecked.length === 0 ? [] : [`  Not checked: ${notChecked.join('; ')}`]),
  ];
}

/** Lists each application with its own remarks, and then each remark that several of them share, once. */
function listApplicationLines(applications: readonly ApplicationAudit[]): readonly string[] {
  const remarks = listRemarks(applications);
  const own = groupBy(
    remarks.filter(({ names }) => names.length === 1),
    ({ names }) => names[0],
  );
  const shared = groupBy(
    remarks.filter(({ names }) => names.length > 1).toSorted((a, b) => b.names.length - a.names.length),
    ({ names }) => (names.length === applications.length ? 'all applications' : names.join(', ')),
  );
  return [
    ...applications.flatMap((app) => listLines(app, own.get(app.name) ?? [])),
    ...[...shared].flatMap(([names, same]) => [`For ${names}:`, ...listRemarkLines(same), '']),
  ];
}

function listLines(app: ApplicationAudit, remarks: readonly Remark[]): readonly string[] {
  const { findings, names } = app;
  return [
    formatHeadline(app),
    ...(names.length > 1 ? [`  Names: ${names.join(', ')}`] : []),
    ...findings.flatMap(({ verdict, what, fix }) => [`  ${MARKS[verdict]} ${what}`, `      fix: ${fix}`]),
    ...listRemarkLines(remarks),
    '',
  ];
}

/** Replaces control characters and indents line breaks, so that a resource name cannot forge terminal output. */
const toPrintable = (line: string): string =>
  line
    .split('\n')
    .map((part) => part.replace(/[\p{Cc}\p{Bidi_Control}]/gu, ' '))
    .join('\n           ');

export const formatAudit = (audit: Audit): string =>
  [
    ...listApplicationLines(audit.applications),
    ...(audit.notChecked.length === 0 ? [] : [...audit.notChecked.map((text) => `Not checked: ${text}`), '']),
    formatTotal(audit),
    ...(audit.applications.length === 0
      ? ['Check the regions and the account, or name your applications with --tfstate or --config.']
      : []),
  ]
    .map(toPrintable)
    .join('\n');
