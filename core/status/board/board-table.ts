import type { AnswerPart } from '../../slack/query-result.ts';
import { formatList, stripBold } from '../../wording/block-kit.ts';
import type { Board, BoardRow } from './board.ts';
import type { BoardEntry } from './entry.ts';
import { formatNextCommand, formatOperationLine, listRemarks, listTags } from './row-text.ts';
import { BOARD_STATES } from './states.ts';

const HEADINGS = ['APPLICATION', 'STATE', 'USERS', 'STANDBY OR MOVE'];

/** Returns the board for a terminal: the verdict, a line for every application, and the next steps. Pure. */
export function listBoardParts({ entries, rows, verdict }: Board): readonly AnswerPart[] {
  const steps = rows.flatMap(listNextSteps);
  return [
    `*${verdict}*`,
    '',
    { rows: [HEADINGS, ...entries.map(listCells)] },
    ...(steps.length === 0 ? [] : ['', '*Next*', ...steps]),
  ];
}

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

  const names = row.entries.map(({ application }) => application);
  const subject = row.promotedGroup ? `group ${row.promotedGroup.name}` : formatList(names, 4);
  return [
    `  ${subject}:`,
    ...remarks.map((remark) => `    ${stripBold(remark).replaceAll('\n', ' ')}`),
    ...(command === undefined ? [] : [`    ${command}`]),
  ];
}
