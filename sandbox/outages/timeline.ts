import { STEP_RULES } from '../../core/base/step-rules.ts';
import { renderMessage } from '../../simulator/slack/render.ts';
import type { RefusedWrite } from '../application/respond.ts';
import type { Played } from '../explorer/play.ts';
import { asSimulated } from '../simulated-words.ts';
import { getOutageSpan, listChannelPosts } from './play.ts';

export interface Moment {
  /** Counts from the start of the outage. */
  readonly at_s: number;
  readonly text: string;
}

const OUTCOME_TEXTS: Readonly<Record<string, string>> = {
  ok: 'users are served',
  'no-answer': 'requests get no answer',
  'no-tasks': 'no server takes requests',
  maintenance: 'users see a maintenance page',
  'application-fault': 'all requests fail',
  'no-writer-endpoint': 'writes find no database',
  'writer-unreachable': 'writes cannot reach the database',
  'read-only': 'the database refuses writes',
} satisfies Record<RefusedWrite | 'ok', string>;

/** Turns the explorer's shorthand, such as `users meet us-east-1 failing 60 %`, into sentences. */
export const explainOutcomes = (text: string): string =>
  text.replace(/(?:users|those of (\S+)) meet ([^;]+)/g, (_, name: string | undefined, outcomes: string) => {
    const sentences = outcomes
      .replace('no region no-application', 'DNS points to no application')
      .replace(
        /(\S+-\d) (?:failing (\d+ %)|([a-z-]+))/g,
        (_all, region: string, share?: string, id: string = '') =>
          `${share === undefined ? (OUTCOME_TEXTS[id] ?? id) : `${share} of requests fail`} in ${region}`,
      );
    return name === undefined ? sentences : `at ${name}, ${sentences}`;
  });

/** Returns what users and people met, the finished steps, the first line of each message in the channel, and broken rules. */
export function listMoments({ stage, failures }: Played): Moment[] {
  const { what = '', from_ms } = getOutageSpan(stage);
  const truth = stage.diary.map(({ at_ms, text }) => ({
    at_ms,
    text: text === what ? 'the outage begins' : explainOutcomes(text.replace(what, 'the outage')),
  }));
  const posts = listChannelPosts(stage).map(({ at_ms, message }) => ({
    at_ms,
    text: `Slack: ${renderMessage(message)
      .split('\n')[0]
      ?.replace(/@U\w+ |^# |\*|:\w+: /g, '')}`,
  }));
  const steps = stage
    .listOperations()
    .flatMap((operation) => [...operation.steps.values()])
    .filter(({ acts }) => acts.length > 0)
    .map(({ step, endedAt = '', outcome }) => ({
      at_ms: Date.parse(endedAt),
      text: `${STEP_RULES[step].title}: ${outcome}`,
    }));
  const broken = failures.map(({ at_ms, rule, detail }) => ({
    at_ms: Math.max(at_ms, from_ms),
    text: `BROKEN ${rule}: ${detail}`,
  }));
  return [...truth, ...posts, ...steps, ...broken]
    .filter(({ at_ms }) => at_ms >= from_ms)
    .sort((a, b) => a.at_ms - b.at_ms)
    .map(({ at_ms, text }) => ({ at_s: Math.floor((at_ms - from_ms) / 1000), text: asSimulated(text) }));
}
