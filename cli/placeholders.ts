import type { Config } from '../core/base/config/schema.ts';

/** Stand for Slack's ids until the app exists: the app needs the URL, the URL the deployment, the deployment the file. */
export const SLACK_ID_PLACEHOLDERS = { team: 'T0PLACEHOLDER', app: 'A0PLACEHOLDER', channel: 'C0PLACEHOLDER' } as const;

/** An account belongs to one person, so each person has a placeholder of their own. */
export const formatPersonPlaceholder = (ordinal: number): string => `U0PLACEHOLDER${ordinal}`;

export const isPlaceholder = (id: string): boolean => id.includes('PLACEHOLDER');

/** An id in muster.yaml, with the path of its key. */
export interface ConfiguredSlackId {
  readonly path: readonly (string | number)[];
  readonly id: string;
}

export function findPlaceholders({ slack, people }: Config): readonly ConfiguredSlackId[] {
  return [
    ...Object.entries(slack).map(([key, id = '']) => ({ path: ['slack', key], id })),
    ...Object.entries(people).flatMap(([key, person]) =>
      person.slack.map((id, index) => ({ path: ['people', key, 'slack', index], id })),
    ),
  ].filter(({ id }) => isPlaceholder(id));
}

/** Returns a key as messages name it: `people.ana.slack`. */
export const formatSlackIdKey = ({ path }: ConfiguredSlackId): string => path.slice(0, 3).join('.');
