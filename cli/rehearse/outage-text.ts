import { getLayout, wrapText } from '../../client/layout.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { formatDuration } from '../../core/base/units.ts';
import { type Circumstances, NOTICE_MINUTES, REACT_MINUTES } from '../../sandbox/outages/play.ts';
import type { OutageRow } from '../../sandbox/outages/row.ts';
import type { Moment } from '../../sandbox/outages/timeline.ts';
import { FAILING_CALL_SHARE, formatReport, OUTAGE_MINUTES, type PastOutage } from '../../sandbox/world/past-outages.ts';

const BELOW_ROW = ' '.repeat(9);

/** Returns a note's lines, all with the same indent. An empty note has none. */
function listNoteLines(text: string, indent = ''): string[] {
  return text === '' ? [] : wrapText(indent + text.replace(/\s+/g, ' '), getLayout(), indent.length).split('\n');
}

export function formatOutageTimeline(outage: PastOutage, moments: readonly Moment[]): string {
  const lines = moments.map(({ at_s, text }) => {
    const time = `${Math.floor(at_s / 60)}:${`${at_s % 60}`.padStart(2, '0')}`.padStart(7);
    return `${time}  ${listNoteLines(text, BELOW_ROW).join('\n').trimStart()}`;
  });
  return [...listNoteLines(`${formatReport(outage)}.`), '', 'min:sec  in the simulator', ...lines, ''].join('\n');
}

/** Returns the sentences that end every result. */
export const listNoteSentences = (rows: readonly OutageRow[]): string[] => [
  ...rows.flatMap(({ outage, broken }) =>
    broken.length === 0 ? [] : `In ${outage}, Muster broke its own rules: ${broken.join(', ')}. Please report that.`,
  ),
  'These are approximations. Reports name the services that failed.',
  'That your application fails with them, and how much, is assumed.',
  `Each play lasts ${OUTAGE_MINUTES} minutes; the real outages lasted hours.`,
];

function describePeople({ app, hits, isAsleep }: Circumstances): string {
  const unpaged = app.watch ? '' : 'No one is paged: remove "watch: false". ';
  if (isAsleep || hits === 'standby') return `${unpaged}People do nothing.`;
  return unpaged === ''
    ? `People request a move ${REACT_MINUTES} minutes after a page, and after ${NOTICE_MINUTES} minutes at the latest.`
    : `${unpaged}People notice after ${NOTICE_MINUTES} minutes.`;
}

/** Returns what holds for every row. */
export function listRemarks({ applications, groups = {} }: Config, circumstances: Circumstances): string[] {
  const { application, hits } = circumstances;
  const others = Object.keys(applications).filter((name) => name !== application);
  const group = Object.keys(groups).find((name) => groups[name]?.flat().includes(application));
  return [
    describePeople(circumstances),
    ...(hits === 'standby' ? ['"Told after" is Muster’s first message in Slack. Alarms are not simulated.'] : []),
    ...(others.length === 0 ? [] : [`Only ${application} is played. --app chooses another: ${others.join(', ')}.`]),
    ...(group === undefined
      ? []
      : [`It moves without its group ${group}, in which it would wait for any earlier wave.`]),
  ];
}

/** Pads each cell to its width. A negative width aligns it to the right. */
const formatCells = (widths: readonly number[], cells: readonly string[]): string =>
  widths
    .map((width, nth) => (width < 0 ? cells[nth]?.padStart(-width) : cells[nth]?.padEnd(width)))
    .join('  ')
    .trimEnd();

const RESULT_WIDTHS = [7, 11, 10, -9, -14, -9];
const SOURCE_WIDTHS = [7, 12, 21, 0];
const SOURCE_COLUMN = formatCells(SOURCE_WIDTHS, ['', '', '', 'source']).indexOf('source');
/** A table is as wide in a pipe as in a terminal, so that it can be quoted. */
const TABLE_LAYOUT = { width: 80 };

function formatMove({ move, touched }: OutageRow): string {
  if (move === null) return touched ? 'no move' : 'not needed';
  return move === 'none' ? 'users only' : move;
}

const formatMinutes = (span_min: number): string => `${span_min.toFixed(1)} min`;

function formatDataLost(lost_s: number | null): string {
  if (lost_s === null) return 'unknown';
  if (lost_s === 0) return 'none';
  return lost_s < 60 ? formatDuration(lost_s) : formatMinutes(lost_s / 60);
}

const FIRST_NOTICE = { home: 'paged', standby: 'told' } as const;

export const formatTableHead = ({ app, application, hits }: Circumstances, rowCount: number): string =>
  [
    ...listNoteLines(
      `${application}, if ${rowCount === 1 ? 'this' : 'each'} outage had hit its ${hits} region, ${app[hits]}`,
    ),
    '',
    formatCells(RESULT_WIDTHS, [
      'outage',
      `${FIRST_NOTICE[hits]} after`,
      'move',
      'downtime',
      'without a move',
      'data lost',
    ]),
  ].join('\n');

export function formatTableRow({ hits }: Circumstances, row: OutageRow): string {
  const { outage, title, by, failed_min, waiting_min, dataLost_s, reason, setting, broken } = row;
  const after_s = row[`${FIRST_NOTICE[hits]}_s`];
  const after = after_s === null ? 'never' : formatDuration(after_s);
  const figures = [formatMinutes(failed_min), formatMinutes(waiting_min), formatDataLost(dataLost_s)];
  const notes = [
    `What failed: ${title}.`,
    by === 'muster' ? 'Muster moved it by itself (armed).' : null,
    reason,
    setting,
    broken.length === 0 ? null : `Broken: ${broken.join(', ')}`,
  ];
  return [
    formatCells(RESULT_WIDTHS, [outage, after, formatMove(row), ...figures]),
    ...notes.flatMap((text) => listNoteLines(text ?? '', BELOW_ROW)),
  ].join('\n');
}

export function formatTableNotes(config: Config, circumstances: Circumstances, rows: readonly OutageRow[]): string {
  return [
    '',
    ...listNoteLines('Downtime is the time in which writes fail. Two minutes in which half of them fail count as one.'),
    ...listNoteLines('"Data lost" is the span of confirmed writes that are missing at the end.'),
    ...listRemarks(config, circumstances).flatMap((text) => listNoteLines(text)),
    '',
    formatCells(SOURCE_WIDTHS, ['outage', 'really in', 'assumed', 'source']),
    ...rows.flatMap(({ outage, region, assumed, source, caveat }) => [
      wrapText(formatCells(SOURCE_WIDTHS, [outage, region, assumed, source]), TABLE_LAYOUT, SOURCE_COLUMN),
      ...listNoteLines(caveat === null ? '' : `In the play: ${caveat}`, BELOW_ROW),
    ]),
    ...listNoteLines(`A failing regional API is assumed to reject ${FAILING_CALL_SHARE * 100} % of its calls.`),
    '',
    ...listNoteSentences(rows).flatMap((text) => listNoteLines(text)),
  ].join('\n');
}
