import { DEFAULT_SLASH_COMMAND } from '../base/slash-command.ts';
import { escapeSlashWords } from '../wording/block-kit.ts';
import { COMMANDS } from './commands.ts';

/** Matches a slash command of any name before a known subcommand, because `slack.command` can rename `/dr`. */
export const ANY_COMMAND_PATTERN = new RegExp(
  `(?<=^|[\\s\`'(])/[a-z0-9_-]+ (?=(?:${COMMANDS.map(({ name }) => name).join('|')})\\b)`,
  'gm',
);

/**
 * A terminal does not know the deployment's command. So this escapes all else that it would take for one, such as
 * `/health-check status` in a team's own question.
 */
export const escapeOtherCommands = (mrkdwn: string, command: string | undefined): string =>
  mrkdwn.replace(ANY_COMMAND_PATTERN, (match) =>
    [DEFAULT_SLASH_COMMAND, command].includes(match.trimEnd()) ? match : escapeSlashWords(match),
  );
