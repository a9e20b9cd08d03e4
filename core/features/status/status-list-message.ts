import { formatCount } from '../../base/units.ts';
import { quoteText, SLACK_LIMITS } from '../../engine/format/block-kit.ts';
import { formatSlackDateTime } from '../../engine/format/text.ts';
import type { ApplicationState, ApplicationStatus } from './data.ts';

/** People can read so many lines in one go. Slack folds longer messages. */
const MAX_LINES_PER_PAGE = 30;
/** Characters for the text above and below the lines. */
const RESERVED_CHARACTERS = 600;
const MAX_LINE_LENGTH = 220;

const NO_ACTION_STATES: readonly ApplicationState[] = ['moving', 'away', 'ready'];

/** Returns a page of `/dr status` for all applications or a group, with a line for each, worst first. Pure. */
export function formatStatusList(worstFirst: readonly ApplicationStatus[], requestedPage = 1, group?: string): string {
  const pages = paginate(worstFirst.map(formatLine));
  const page = Math.min(Math.max(1, requestedPage), pages.length);
  const lines = pages[page - 1] ?? [];
  const [first] = worstFirst;
  const more =
    page < pages.length ? ` \`/dr status ${group === undefined ? '' : `${group} `}${page + 1}\` shows the next.` : '';
  return [
    `*${formatSummary(worstFirst)}*`,
    ...lines,
    `${pages.length > 1 ? `Page ${page} of ${pages.length}, worst first.${more} ` : ''}\`/dr status ${first?.application ?? '<application>'}\` shows one of them.${first === undefined ? '' : ` Checked ${formatSlackDateTime(first.at)}.`}`,
  ].join('\n');
}

function formatSummary(all: readonly ApplicationStatus[]): string {
  const count = (states: readonly ApplicationState[]): number =>
    all.filter(({ state }) => states.includes(state)).length;
  const bad = all.length - count(NO_ACTION_STATES);
  const ready = count(['ready']);
  const others = count(['moving', 'away']);
  const fine = [
    ...(ready === 0 ? [] : [`${ready} ready to promote`]),
    ...(others === 0 ? [] : [`${others} moved or moving`]),
  ];
  const need = bad === 0 ? 'no action needed' : `${bad} need${bad === 1 ? 's' : ''} attention`;
  return `${formatCount(all.length, 'application')}: ${[need, ...fine].join(', ')}`;
}

function formatLine({ application, armed, operation, says, state, users }: ApplicationStatus): string {
  const link = operation?.url == null ? '' : ` <${operation.url}|message>`;
  if (state === 'ready')
    return `• ${application}: ready${armed ? ', armed' : ''}${users.regions.length === 0 ? '' : `; ${users.regions.join(' and ')} serves users`}`;
  return `• *${application}*: ${NO_ACTION_STATES.includes(state) ? '' : ':warning: '}${quoteText(says, MAX_LINE_LENGTH)}${link}`;
}

function paginate(lines: readonly string[]): readonly (readonly string[])[] {
  const fewest = Math.max(1, Math.ceil(lines.length / MAX_LINES_PER_PAGE));
  // All pages get the same number of lines, so that the last one does not have a single line.
  const linesPerPage = Math.ceil(lines.length / fewest);
  const pages: string[][] = [[]];
  let length = 0;
  for (const line of lines) {
    const last = pages.at(-1) ?? [];
    if (
      last.length > 0 &&
      (last.length >= linesPerPage || length + line.length > SLACK_LIMITS.text - RESERVED_CHARACTERS)
    ) {
      pages.push([line]);
      length = line.length + 1;
    } else {
      last.push(line);
      length += line.length + 1;
    }
  }
  return pages;
}
