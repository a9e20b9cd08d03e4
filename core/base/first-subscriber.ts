import type { Config } from './config/schema.ts';
import { PAGING_TOPIC_NAME } from './names.ts';

/** Returns what a team must still do to be paged, for commands that cannot ask SNS. `alarmEmail` gets only Muster's own topic. */
export function formatSubscriberNote(alarmEmail: string | undefined, paging?: Config['paging']): string {
  const ownTopic = PAGING_TOPIC_NAME;
  if (paging !== undefined && !paging.topicArn.endsWith(`:${ownTopic}`))
    return `No one is paged unless ${paging.topicArn} has a confirmed subscriber.`;
  return alarmEmail === undefined
    ? `No one is paged until you set deployment.alarmEmail, or subscribe your pager to the topic ${ownTopic}.`
    : `After the first deployment, confirm the e-mail from AWS to ${alarmEmail}. Until then no one is paged.`;
}
