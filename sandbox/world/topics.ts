import type { Config } from '../../core/base/config/schema.ts';
import { HEARTBEAT_NAME } from '../../core/base/heartbeat.ts';
import { PAGING_TOPIC_NAME } from '../../core/base/names.ts';
import type { RegionalServices } from './services.ts';

/** Creates the topics of Muster's stacks and that of `paging`, or replaces their subscribers. */
export function seedTopics({ sns }: RegionalServices, config: Config, hasSubscriber = true): void {
  const seed = hasSubscriber ? { pagerUrl: 'https://pager.example.com/' } : {};

  for (const { home, standby } of Object.values(config.applications)) {
    sns.seedTopic(standby, PAGING_TOPIC_NAME, seed);
    sns.seedTopic(home, HEARTBEAT_NAME, seed);
  }
  const [, , , region, , name] = config.paging?.topicArn.split(':') ?? [];
  if (region !== undefined && name !== undefined) sns.seedTopic(region, name, seed);
}
