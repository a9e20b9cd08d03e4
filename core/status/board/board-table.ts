import type { AnswerPart } from '../../slack/query-result.ts';
import { formatList, stripBold } from '../../wording/block-kit.ts';
import type { Board, BoardRow } from './board.ts';
import type { BoardEntry } from './entry.ts';
import { formatFirstNote, formatNextCommand, formatOperationLine, listRemarks, listTags } from './row-text.ts';
import { BOARD_STATES } from './states.ts';

const HEADINGS = ['APPLICATION', 'STATE', 'USERS', 'STANDBY OR MOVE'];

/** Returns the board for a terminal: the verdict, a line for every application, and the next steps. Pure. */
export function listBoardParts({ entries, rows, verdict }: Board): readonly AnswerPart[] {
  const folded = entries.filter((one) => one.state === 'not-ready' && rows.every((row) => !row.entries.includes(one)));
  const reason = formatFirstNote(folded);
  const foldedLines = reason === undefined ? [] : [`  ${formatNames(folded)} (NOT ready):`, `    ${stripBold(reason)}`];
  const steps = [...rows.flatMap(listNextSteps), ...foldedLines];
  return [
    `*${verdict}*`,
    '',
    { rows: [HEADINGS, ...entries.map(listCells)] },
    ...(steps.length === 0 ? [] : ['', '*Next*', ...steps]),
  ];
}

const formatNames = (entries: readonly BoardEntry[]): string =>
  formatList(
    entries.map(({ application }) => application),
    4,
  );

function listCells(entry: BoardEntry): readonly string[] {
  const { application, operation, state, target, users } = entry;
  const tags = listTags(entry);
  const move = operation
    ? `${operation.kind} ${operation.needsPeople ? 'waits for people' : 'under way'}`
    : `${target.side === 'Home' ? 'home ' : ''}${target.region}: ${target.condition}`;
  return [application, BOARD_STATES[state].title, users, `${move}${tags.length === 0 ? '' : ` (${tags.join(', ')})`}`];
}

function listNextSteps(row: BoardRow): readonly string[] {
  const remarks = [formatOperationLine(row), ...listRemarks(row)].filter((line) => line !== undefined);
  const command = formatNextCommand(row);
  if (remarks.length === 0 && command === undefined) return [];

  const subject = row.promotedGroup ? `group ${row.promotedGroup.name}` : formatNames(row.entries);
  return [
    `  ${subject}:`,
    ...remarks.map((remark) => `    ${stripBold(remark).replaceAll('\n', ' ')}`),
    ...(command === undefined ? [] : [`    ${command}`]),
  ];
}
