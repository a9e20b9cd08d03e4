import { renderMessage } from '../../simulator/slack/render.ts';
import type { Played } from './play.ts';

/** Returns a run as lines in the order of time: the world's truth, what people read in Slack, and the broken rules. */
export function formatTimeline({ stage, failures }: Pick<Played, 'stage' | 'failures'>): string {
  const { messages, spec } = stage.world.slack.workspace;
  const posted = spec.channels
    .flatMap(({ id }) => messages.ever(id))
    .flatMap((message) =>
      message.revisions.map((revision, nth) => {
        const where = message.thread_ts !== undefined ? 'thread' : nth === 0 ? 'SLACK ' : 'edit  ';
        const text = renderMessage({ ...message, ...revision }).replaceAll('\n', ' / ');
        return { at_ms: revision.at_ms, text: `${where} ${text}` };
      }),
    );
  const truth = stage.diary.map(({ at_ms, text }) => ({ at_ms, text: `TRUTH  ${text.replaceAll('\n', ' / ')}` }));
  const broken = failures.map(({ at_ms, rule, detail }) => ({ at_ms, text: `BROKEN ${rule}: ${detail}` }));
  return [...truth, ...posted, ...broken]
    .sort((a, b) => a.at_ms - b.at_ms)
    .map(({ at_ms, text }) => `${new Date(at_ms).toISOString().slice(11, 19)} ${text}`)
    .join('\n');
}
