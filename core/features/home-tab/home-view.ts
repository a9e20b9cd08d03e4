import type { Config } from '../../base/config/schema.ts';
import type { Identity } from '../../base/people.ts';
import { formatCount } from '../../base/units.ts';
import * as kit from '../../engine/format/block-kit.ts';
import { formatSlackDateTime } from '../../engine/format/text.ts';
import { renderApplicationButton } from '../status/buttons.ts';
import { OPEN_GROUP_ACTION } from '../watch/watch-message.ts';
import type { ApplicationOverview, UnreadOverview } from './overview.ts';
import { listQuestions } from './questions.ts';
import { type HomeRow, listHomeRows } from './rows.ts';

export const REFRESH_HOME_ACTION = 'run:refresh-home';

const MAX_QUESTIONS = 10;
const MAX_GROUP_OFFERS = 3;

/**
 * The Home tab for people who are not in muster.yaml. It names no application or person, because guests and people from
 * other companies can open the tab.
 */
export const UNLISTED_HOME_VIEW: kit.HomeView = {
  type: 'home',
  blocks: [
    kit.section('Muster moves applications out of a lost AWS region, and back.'),
    kit.section(
      'Only the people in `muster.yaml` see applications here. Slack guests see none. Ask the team that runs Muster to add you.',
    ),
  ],
};

/** Returns the Home tab of a listed person: their open questions, then a row for each application. Pure. */
export function renderHomeView(
  overviews: readonly (ApplicationOverview | UnreadOverview)[],
  reader: Identity,
  config: Config,
  now: string,
): kit.HomeView {
  const readOverviews = overviews.flatMap((overview) => ('why' in overview ? [] : [overview]));
  const questions = listQuestions(readOverviews, reader, config, now);
  const rows = listHomeRows(overviews, config, now);

  const topBlocks = [
    kit.sectionWithButton(
      `From Muster’s records, as of ${formatSlackDateTime(now)}. This tab does not update by itself.`,
      renderApplicationButton(REFRESH_HOME_ACTION, 'Refresh'),
    ),
    ...(questions.length === 0 ? [] : [kit.header('Waiting for you'), ...questions.slice(0, MAX_QUESTIONS).flat()]),
    ...(questions.length > MAX_QUESTIONS
      ? [kit.context(`${questions.length - MAX_QUESTIONS} more wait in <#${config.slack.channel}>.`)]
      : []),
    kit.header('Applications'),
    ...renderGroupOffers(rows, config),
  ];

  const shownRows = rows.slice(0, kit.SLACK_LIMITS.modalBlocks - topBlocks.length - 1);
  const omittedCount = rows.length - shownRows.length;
  const omittedText = omittedCount === 0 ? '' : `${formatCount(omittedCount, 'more application')} did not fit. `;

  return {
    type: 'home',
    blocks: [
      ...topBlocks,
      ...shownRows.map(({ text, button }) => kit.sectionWithButton(text, button)),
      kit.context(
        `${omittedText}In <#${config.slack.channel}>, \`/dr status\` checks every application now, and \`/dr help\` lists the commands.`,
      ),
    ],
  };
}

/** Renders a promote button for each group in which more than one application needs a promote. */
function renderGroupOffers(rows: readonly HomeRow[], { groups = {} }: Config): readonly kit.Block[] {
  const failingNames = rows.flatMap(({ application, nextKind }) => (nextKind === 'promote' ? [application] : []));
  return Object.entries(groups)
    .map(([name, waves]) => ({ name, count: waves.flat().filter((member) => failingNames.includes(member)).length }))
    .filter(({ count }) => count > 1)
    .toSorted((a, b) => b.count - a.count)
    .slice(0, MAX_GROUP_OFFERS)
    .map(({ name, count }) =>
      kit.sectionWithButton(`*${count} applications of the group ${name} are affected.* One request moves the group.`, {
        ...renderApplicationButton(OPEN_GROUP_ACTION, 'Open promote of the group ...', name),
        style: 'primary',
      }),
    );
}
