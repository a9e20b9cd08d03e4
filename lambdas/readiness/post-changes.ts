import type { NotifiedFinding } from '../../core/events/readiness.ts';
import { hasReadinessChanges } from '../../core/readiness/changes.ts';
import { type ApplicationChanges, renderReadinessChanges } from '../../core/readiness/changes-message.ts';
import type { Slack, SlackResult } from '../slack/slack.ts';

interface PostedChanges {
  /** The findings in the messages that Slack accepted. The next check posts the others. */
  readonly postedFindings: readonly NotifiedFinding[];
  readonly failedPost?: SlackResult<unknown>;
}

/** Posts one message for the whole fleet, and in its thread the causes that it has no room for. Stops at a failure. */
export async function postReadinessChanges(
  tryConnect: () => Promise<Pick<Slack, 'postMessage'> | undefined>,
  channel: string,
  applications: readonly ApplicationChanges[],
): Promise<PostedChanges> {
  const slack = applications.some(({ changes }) => hasReadinessChanges(changes)) ? await tryConnect() : undefined;
  if (slack === undefined) return { postedFindings: [] };

  const postedFindings: NotifiedFinding[] = [];
  let threadTs: string | undefined;
  for (const { message, findings } of renderReadinessChanges(applications)) {
    const post = await slack.postMessage(channel, message, threadTs === undefined ? {} : { threadTs });
    if (!post.ok) {
      console.error(`the news of readiness were not posted: ${JSON.stringify(post.failure)}`);
      return { postedFindings, failedPost: post };
    }
    threadTs ??= post.value.ts;
    postedFindings.push(...findings);
  }
  return { postedFindings };
}
