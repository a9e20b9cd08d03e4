import { colorText, type Layout, PIPE_LAYOUT, removeControlCharacters, wrapText } from '../../client/layout.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { ANSWER_LABELS } from '../../core/evidence/verdict/format.ts';
import { capitalize } from '../../core/wording/text.ts';
import { formatNameList } from '../discover/write/yaml.ts';
import type { DoctorFinding, FindingStatus } from './finding.ts';
import { formatAreaName, type MergedFinding, mergeFindings, mergeNotChecked } from './merge.ts';
import type { DoctorReport } from './report.ts';

/** From the best to the worst. */
const STATUSES: readonly FindingStatus[] = ['ok', 'skipped', 'warn', 'unknown', 'bad'];

const SIGNS = {
  ok: ['✓', 'green'],
  notice: ['•', 'bold'],
  skipped: ['-', 'bold'],
  warn: ['!', 'yellow'],
  unknown: ['?', 'yellow'],
  bad: ['✗', 'red'],
} as const;

const ANSWER_COLORS = { ready: 'green', unknown: 'yellow', 'not-ready': 'red' } as const;

interface ReportOptions {
  /** Lists every finding under its area, and all next steps. */
  readonly isVerbose?: boolean;
  readonly layout?: Layout;
}

/** Formats the report for people: the details, the counts, the verdict, and the next step. */
export function formatDoctorReport(
  report: DoctorReport,
  { isVerbose = false, layout = PIPE_LAYOUT }: ReportOptions = {},
): string {
  const { findings, verdict } = report;
  const areas = findings.map(({ area }) => area);
  const notChecked = mergeNotChecked(verdict.notChecked, areas);
  const notCheckedLines = notChecked.length === 0 ? [] : [cleanText(`Not checked: ${notChecked.join('; ')}.`)];
  const counts = formatCounts(findings, layout);
  const result = `${formatResult(report, layout)}. Next: ${cleanText(isVerbose ? report.next : report.nextStep)}`;

  const paragraphs = isVerbose
    ? [...listSections(findings, layout), [...notCheckedLines, counts, result]]
    : [
        mergeFindings(findings.filter(({ isNotice }) => isNotice)).map((notice) => formatHeadline(notice, layout)),
        notCheckedLines,
        ...STATUSES.filter((status) => status !== 'ok').map((status) => listProblemLines(findings, status, layout)),
        [...listAreaLines(findings, layout), `${counts}  (doctor --verbose lists them all)`, result],
      ];
  const text = paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');
  return wrapText(text, layout);
}

/** Findings quote AWS, Slack and muster.yaml. Their text must neither add an escape nor begin a line, as a verdict does. */
const cleanText = (text: string): string => removeControlCharacters(text).replaceAll('\n', '\n    ');

function formatSign(status: keyof typeof SIGNS, layout: Layout): string {
  const [sign, color] = SIGNS[status];
  return colorText(sign, color, layout);
}

const listAdviceLines = (means: string | undefined, todo: string | undefined): readonly string[] => [
  ...(means === undefined ? [] : [`      means: ${cleanText(means)}`]),
  ...(todo === undefined ? [] : [`      do:    ${cleanText(todo)}`]),
];

const listSections = (findings: readonly DoctorFinding[], layout: Layout): readonly (readonly string[])[] =>
  [...groupBy(findings, ({ area }) => area)].map(([area, ofArea]) => [
    capitalize(area),
    ...ofArea.flatMap((finding) => [
      `  ${formatSign(finding.isNotice ? 'notice' : finding.status, layout)} ${cleanText(finding.what)}`,
      ...listAdviceLines(finding.means, finding.todo),
    ]),
  ]);

function formatHeadline({ status, areas, what }: MergedFinding, layout: Layout): string {
  const names = areas.map(formatAreaName).join(', ');
  const label = what.startsWith(`${names} `) ? '' : `${names}: `;
  // Of the passed checks, only a notice has a headline. It need not be good news.
  return `  ${formatSign(status === 'ok' ? 'notice' : status, layout)} ${cleanText(label + what)}`;
}

/** Lists each problem once. Problems with the same consequence stand together, and share its line. */
function listProblemLines(
  findings: readonly DoctorFinding[],
  status: FindingStatus,
  layout: Layout,
): readonly string[] {
  const problems = mergeFindings(findings.filter((finding) => finding.status === status));
  // The next step is the fix of the first problem that prevents "ready", so that problem stands nearest to it.
  const order = <T>(items: Iterable<T>): readonly T[] =>
    status === 'bad' || status === 'unknown' ? [...items].reverse() : [...items];

  return order(groupBy(problems, ({ means }) => means)).flatMap(([means, ofMeans]) =>
    order(groupBy(ofMeans, ({ todo }) => todo)).flatMap(([todo, ofTodo], index) => [
      ...ofTodo.map((problem) => formatHeadline(problem, layout)),
      ...listAdviceLines(index === 0 ? means : undefined, todo),
    ]),
  );
}

/** Names each area once, after the sign of its worst finding. */
function listAreaLines(findings: readonly DoctorFinding[], layout: Layout): readonly string[] {
  const areasByStatus = groupBy([...groupBy(findings, ({ area }) => area)], ([, ofArea]) =>
    STATUSES.findLast((status) => ofArea.some((finding) => finding.status === status)),
  );
  return STATUSES.flatMap((status) => {
    const names = areasByStatus.get(status)?.map(([area]) => formatAreaName(area));
    return names === undefined ? [] : `${formatSign(status, layout)} ${names.join(', ')}`;
  });
}

function formatCounts(findings: readonly DoctorFinding[], layout: Layout): string {
  const count = (status: FindingStatus): number => findings.filter((finding) => finding.status === status).length;
  const formatCount = (status: FindingStatus): string => `${count(status)} ${formatSign(status, layout)}`;
  return [
    ...(['ok', 'warn', 'bad'] as const).map(formatCount),
    ...(count('unknown') === 0 ? [] : [`${formatCount('unknown')} (could not be checked)`]),
    ...(count('skipped') === 0 ? [] : [`${formatCount('skipped')} (skipped)`]),
  ].join('  ');
}

/** Missing proof keeps the exit status 0, so the last line must not hide it. */
function formatResult({ verdict: { answer }, findings }: DoctorReport, layout: Layout): string {
  const label = ANSWER_LABELS[answer].toUpperCase();
  const names = [...new Set(findings.flatMap(({ unproven }) => unproven ?? []))];
  if (answer !== 'ready' || names.length === 0) return colorText(label, ANSWER_COLORS[answer], layout);
  return `${colorText(`${label}, EXCEPT`, 'yellow', layout)} for ${formatNameList(names)}, which ${names.length === 1 ? 'is' : 'are'} not known to be ready`;
}
