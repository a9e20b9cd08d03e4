import { readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { decodeConfigFile } from '../../core/base/config/decode.ts';
import { type ConfigResult, parseConfig, TO_FILL_IN_TEXT } from '../../core/config/parse.ts';
import { formatPersonPlaceholder, SLACK_ID_PLACEHOLDERS } from '../placeholders.ts';

/** The keys that `muster discover` leaves open, and that no check of an application reads. */
export const STAND_INS: Readonly<Record<string, unknown>> = {
  'slack.team_id': SLACK_ID_PLACEHOLDERS.team,
  'slack.app_id': SLACK_ID_PLACEHOLDERS.app,
  'slack.channel': SLACK_ID_PLACEHOLDERS.channel,
  people: Object.fromEntries(
    [1, 2, 3].map((nth) => [
      `person${nth}`,
      { name: `Person ${nth}`, slack: [formatPersonPlaceholder(nth)], approver: true },
    ]),
  ),
};

/** Returns the file with stand-ins for Slack's ids and the people, or the same result if the file lacks more than those. */
export function completeDraftConfig(result: ConfigResult, file: string): ConfigResult {
  if (
    result.ok ||
    !result.failure.every(({ key, value }) => Object.hasOwn(STAND_INS, key) && value === TO_FILL_IN_TEXT)
  )
    return result;
  const text = decodeConfigFile(readFileSync(file));
  if (!text.ok) return result;
  const document = parseDocument(text.value);
  for (const { key } of result.failure) document.setIn(key.split('.'), document.createNode(STAND_INS[key]));
  // The rota names people who may still be missing.
  if (document.hasIn(['drills', 'rota'])) document.deleteIn(['drills', 'rota']);
  return parseConfig(document.toString());
}
