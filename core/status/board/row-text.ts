import { formatDay } from '../../base/calendar.ts';
import { mayMove } from '../../base/mode.ts';
import { escapeEntities } from '../../wording/block-kit.ts';
import { capitalize, formatSlackDateTime } from '../../wording/text.ts';
import type { BoardRow } from './board.ts';
import type { BoardEntry } from './entry.ts';

/** Returns what to know beside the application's name: its marks, and how its set-up differs from the usual. */
export const listTags = ({ app, hasAcceptedRisk, marks }: BoardEntry): readonly string[] => [
  ...marks,
  ...(app.armed && !marks.some((mark) => mark.startsWith('armed')) ? ['armed'] : []),
  ...(hasAcceptedRisk ? ['risk accepted'] : []),
  ...(mayMove(app) ? [] : [`mode: ${app.mode}`]),
];

/** Returns the name to type after a command. A shared row has a placeholder. */
const getTypedName = ({ entries, lead }: BoardRow): string => (entries.length === 1 ? lead.application : 'NAME');

/** Returns the line about the row's operation, or undefined if none runs. */
export function formatOperationLine({ entries, lead: { application, operation } }: BoardRow): string | undefined {
  if (operation === undefined) return undefined;
  const { group, kind, phase, url } = operation;
  const title = `${capitalize(kind)}${group === undefined ? '' : ` of group ${group}`}`;
  const subject = entries.every((entry) => entry.operation?.phase === phase) ? '' : `, for ${application}`;
  return `${title}${subject}: ${escapeEntities(phase)}${url === undefined ? '' : `. <${url}|Open its message>`}`;
}

/** Returns the first note, with its application's name unless all share it. */
export function formatFirstNote(entries: readonly BoardEntry[]): string | undefined {
  const noted = entries.find(({ note }) => note !== undefined);
  const isNoteShared = entries.every(({ note }) => note === noted?.note);
  return noted && `${isNoteShared ? '' : `${noted.application}: `}${noted.note}`;
}

/** Returns the row's sentences in mrkdwn, a line for each. */
export function listRemarks(row: BoardRow): readonly string[] {
  const { entries, lead } = row;
  if (lead.state === 'drill-due') return formatDrillLine(entries);

  const runbook = `npx --no-install muster runbook ${getTypedName(row)}`;
  return [
    formatFirstNote(entries),
    lead.action === 'runbook' && !lead.note?.includes(runbook) ? `To move it by hand: \`${runbook}\`` : undefined,
    lead.caution,
    formatTaskLine(row),
  ].filter((line) => line !== undefined);
}

function formatDrillLine(entries: readonly BoardEntry[]): readonly string[] {
  const [first] = entries.flatMap(({ drill }) => drill ?? []).toSorted((a, b) => a.due.localeCompare(b.due));
  if (first === undefined) return [];
  return [
    `Ready. The ${entries.length === 1 ? '' : 'first '}drill ${first.due < first.today ? 'was' : 'is'} due on ${formatDay(first.due, first.today)}.`,
  ];
}

function formatTaskLine(row: BoardRow): string | undefined {
  const deadlines_ms = row.entries.flatMap(({ taskDue_ms }) => taskDue_ms ?? []);
  if (deadlines_ms.length === 0) return undefined;
  const due_ms = Math.min(...deadlines_ms);
  const time = due_ms === 0 ? 'now' : `by ${formatSlackDateTime(new Date(due_ms).toISOString(), 'time')}`;
  return `Look for lost rows ${time}: \`/dr status ${getTypedName(row)}\``;
}

/** Returns the command that does what the row's button does, for readers who have no buttons. */
export function formatNextCommand(row: BoardRow): string | undefined {
  const { action, app, application, operation } = row.lead;
  if (action === undefined || action === 'runbook') return undefined;
  if (operation?.groupTarget !== undefined && action === 'request') return `/dr approve ${operation.groupTarget}`;
  if (action === 'request') return `/dr ${operation?.isApproved ? 'watch' : 'approve'} ${application}`;
  const name = row.promotedGroup?.name ?? getTypedName(row);
  return `/dr ${action} ${name}${action === 'take-out' ? ` ${app.standby}` : ''}`;
}
