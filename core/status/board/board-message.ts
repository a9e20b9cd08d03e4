import { splitIntoChunks } from '../../base/chunks.ts';
import { groupBy } from '../../base/group-by.ts';
import { mayMove } from '../../base/mode.ts';
import { renderTakeOutButton } from '../../watch/both-regions.ts';
import { renderGroupPromoteButton } from '../../watch/watch-message.ts';
import * as kit from '../../wording/block-kit.ts';
import { capitalize } from '../../wording/text.ts';
import { renderApplicationButton, renderDetailsButton, renderOpenRequestButton } from '../buttons.ts';
import { formatPastTime } from '../headline.ts';
import type { Board, BoardRow } from './board.ts';
import { type BoardEntry, STANDBY_CONDITIONS } from './entry.ts';
import { formatFirstNote, formatNextCommand, formatOperationLine, listRemarks, listTags } from './row-text.ts';
import { BOARD_STATES, isAsBadAs, isQuiet } from './states.ts';

/** Further rows become one line for each state. */
const MAX_ROWS = 8;
/** More quiet applications than this are counted, and not named. */
const MAX_QUIET_NAMES = 12;
/** So many names with their tags fit into one of Slack's sections. */
const MAX_NAMES_PER_LINE = 30;

/** Returns the board as Slack's blocks: its verdict, then `subtitle`, its rows, and lines for the rest. Pure. */
export function renderBoard(board: Board, now: string, subtitle?: string): readonly kit.Block[] {
  return [
    kit.header(board.verdict),
    ...(subtitle === undefined ? [] : [kit.context(subtitle)]),
    ...board.rows.slice(0, MAX_ROWS).flatMap((row, index) => renderRow(row, now, index === 0)),
    ...kit.packLines(listFoldedLines(board), kit.SLACK_LIMITS.section).map(kit.unfoldedSection),
  ];
}

/** Returns the board with a command in place of each button. People get this text if Slack refuses the blocks. Pure. */
export function formatBoardText(board: Board, now: string): string {
  const rowLines = board.rows.slice(0, MAX_ROWS).flatMap((row) => {
    const command = formatNextCommand(row);
    return [...listRowLines(row, now), ...(command === undefined ? [] : [`Next: \`${command}\``])];
  });
  const lines = [`*${board.verdict}*`, ...rowLines, ...listFoldedLines(board)];
  return kit.truncateMrkdwn(lines.join('\n'), kit.SLACK_LIMITS.text);
}

function renderRow(row: BoardRow, now: string, isFirst: boolean): readonly kit.Block[] {
  const { action, note, state } = row.lead;
  const button = renderButton(row);
  // A row with a sentence asks the reader to think first, so its button is not green.
  const isPrimary = isFirst && action !== undefined && note === undefined && isAsBadAs(state, 'waiting');
  const texts = kit.packLines(listRowLines(row, now), kit.SLACK_LIMITS.section);

  return [
    ...texts.map((text, index) =>
      button === undefined || index < texts.length - 1
        ? kit.unfoldedSection(text)
        : kit.unfoldedSectionWithButton(text, isPrimary ? { ...button, style: 'primary' } : button),
    ),
    // A phone draws the button between two rows, so the divider shows to which it belongs.
    kit.divider,
  ];
}

function renderButton({ entries, lead, promotedGroup }: BoardRow): kit.Button | undefined {
  const { action, app, application } = lead;
  if (promotedGroup !== undefined) return renderGroupPromoteButton(promotedGroup);
  if (action === 'request') return renderOpenRequestButton(application);
  if (action === undefined || action === 'runbook')
    return entries.length === 1 ? renderDetailsButton(application) : undefined;
  if (action === 'take-out') {
    const { action_id } = renderTakeOutButton(application, app.standby);
    return renderApplicationButton(action_id, `Take ${app.standby} out of ${application} ...`, application);
  }
  // Without a name, the button opens the picker.
  return entries.length === 1
    ? renderApplicationButton(`modal:open-${action}`, `Open ${action} of ${application} ...`, application)
    : renderApplicationButton(`modal:open-${action}`, `Choose one to ${action} ...`);
}

function listRowLines(row: BoardRow, now: string): readonly string[] {
  const { entries, lead } = row;
  if (lead.state === 'drill-due') {
    const title = `${BOARD_STATES[lead.state].sign} *${BOARD_STATES[lead.state].title}:*`;
    const names =
      entries.length > MAX_QUIET_NAMES
        ? listMarkedLines(`${title} ${entries.length} applications`, entries)
        : listNameLines(title, entries);
    return [...names, ...listRemarks(row)];
  }

  const { condition, region, side } = lead.target;
  const shownCondition = condition === STANDBY_CONDITIONS['not-ready'] ? `*${condition}*` : condition;
  return [
    ...[...groupBy(entries, ({ state, users }) => `${state} ${users}`).values()].flatMap((alike) =>
      listStateLines(alike, now),
    ),
    formatOperationLine(row) ?? `${side} ${region}: ${shownCondition}`,
    ...listRemarks(row),
  ];
}

/** Returns the state and names of entries that are alike, and what their users get. */
function listStateLines(entries: readonly BoardEntry[], now: string): readonly string[] {
  const [first] = entries;
  if (first === undefined) return [];
  const { sign, title } = BOARD_STATES[first.state];
  const [since] = entries.flatMap(({ failingSince }) => failingSince ?? []).toSorted();
  const sinceText = since === undefined ? '' : ` since ${formatPastTime(since, now)}`;
  return [
    ...(entries.length === 1
      ? [`${sign} *${title}: ${formatName(first)}*`]
      : listNameLines(`${sign} *${title}:*`, entries)),
    first.state === 'alert' ? `Open${sinceText}: ${first.users}` : `${capitalize(first.users)}${sinceText}`,
  ];
}

/** Returns a line for each state that has no row, and for each place of the quiet applications. */
function listFoldedLines({ entries, rows }: Board): readonly string[] {
  const shown = new Set(rows.slice(0, MAX_ROWS).flatMap((row) => row.entries));
  // The row of due drills says nothing about users, so it must not hide that some are unobserved.
  const folded = entries.filter((entry) => !shown.has(entry) || (entry.state === 'drill-due' && !entry.isServed));
  const quiet = folded.filter(({ state }) => isQuiet(state));
  const others = folded.filter(({ state }) => !isQuiet(state));

  const stateLines = [...groupBy(others, ({ state }) => state)].flatMap(([state, alike]) => {
    const lines = listNameLines(`${BOARD_STATES[state].sign} *${BOARD_STATES[state].title}:*`, alike);
    const reason = state === 'not-ready' ? formatFirstNote(alike) : undefined;
    return reason === undefined ? lines : [...lines, reason];
  });
  const getSummary = ({ app, users }: BoardEntry): string => `${users}, ${mayMove(app) ? '' : 'standby '}ready`;
  const quietLines = [...groupBy(quiet, getSummary)].flatMap(([summary, alike]) => {
    const sign = alike.every(({ isServed }) => isServed) ? BOARD_STATES.ready.sign : BOARD_STATES.unknown.sign;
    return quiet.length > MAX_QUIET_NAMES && alike.length > 1
      ? listMarkedLines(`${sign} *${alike.length} ${summary}*`, alike)
      : listNameLines(`${sign} *${capitalize(summary)}:*`, alike);
  });
  return [...stateLines, ...quietLines];
}

function formatName(entry: BoardEntry): string {
  const tags = listTags(entry);
  return tags.length === 0 ? entry.application : `${entry.application} (${tags.join(', ')})`;
}

const listNameLines = (label: string, entries: readonly BoardEntry[]): readonly string[] =>
  splitIntoChunks(entries, MAX_NAMES_PER_LINE).map((chunk) => `${label} ${chunk.map(formatName).join(', ')}`);

/** Returns a count of quiet applications, which names only those with a mark. */
function listMarkedLines(count: string, entries: readonly BoardEntry[]): readonly string[] {
  const marked = entries.filter(({ marks }) => marks.length > 0);
  return marked.length === 0 ? [count] : listNameLines(`${count}, with`, marked);
}
