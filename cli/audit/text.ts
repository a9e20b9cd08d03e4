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
export const formatDowntime = ({ promote, verdict }: ApplicationAudit): string =>
  promote === null || verdict === 'not-ready'
    ? 'not known'
    : `${[...new Set(promote.downtime_s.map((time_s) => Math.ceil(time_s / 60)))].join(' to ')} min (estimate)`;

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

function listLines(app: ApplicationAudit): readonly string[] {
  const { findings, promote, verdict, assumed, notChecked } = app;
  return [
    formatHeadline(app),
    ...findings.flatMap(({ verdict, what, fix }) => [`  ${MARKS[verdict]} ${what}`, `      fix: ${fix}`]),
    ...(promote === null || verdict === 'not-ready'
      ? []
      : [`  A promote (${promote.methodTitle}): ${promote.steps.map(({ title }) => title).join('; ')}`]),
    ...assumed.map((text) => `  Assumed: ${text}`),
    `  Not checked: ${notChecked.join('; ')}`,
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
    ...audit.applications.flatMap(listLines),
    ...(audit.notChecked.length === 0 ? [] : [...audit.notChecked.map((text) => `Not checked: ${text}`), '']),
    formatTotal(audit),
    ...(audit.applications.length === 0
      ? ['Check the regions and the account, or name your applications with --tfstate or --config.']
      : []),
  ]
    .map(toPrintable)
    .join('\n');
