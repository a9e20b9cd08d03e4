import type { Config } from '../core/base/config/schema.ts';

/** Stand for Slack's ids until the app exists: the app needs the URL, the URL the deployment, the deployment the file. */
export const SLACK_ID_PLACEHOLDERS = { team: 'T0PLACEHOLDER', app: 'A0PLACEHOLDER', channel: 'C0PLACEHOLDER' } as const;

/** An account belongs to one person, so each person has a placeholder of their own. */
export const formatPersonPlaceholder = (ordinal: number): string => `U0PLACEHOLDER${ordinal}`;

export const isPlaceholderSlackId = (id: string): boolean => id.includes('PLACEHOLDER');

/** An id in muster.yaml, with the path of its key. */
export interface ConfiguredSlackId {
  readonly keyPath: readonly (string | number)[];
  readonly id: string;
}

export function findPlaceholderSlackIds({ slack, people }: Config): readonly ConfiguredSlackId[] {
  return [
    ...Object.entries(slack).map(([key, id = '']) => ({ keyPath: ['slack', key], id })),
    ...Object.entries(people).flatMap(([key, person]) =>
      person.slack.map((id, index) => ({ keyPath: ['people', key, 'slack', index], id })),
    ),
  ].filter(({ id }) => isPlaceholderSlackId(id));
}

/** Returns a key as messages name it: `people.ana.slack`. */
export const formatSlackIdKey = ({ keyPath }: ConfiguredSlackId): string => keyPath.slice(0, 3).join('.');
