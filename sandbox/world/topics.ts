import type { Config } from '../../core/base/config/schema.ts';
import { getHeartbeatName } from '../../core/base/heartbeat.ts';
import { DEFAULT_PREFIX, getPagingTopicName } from '../../core/base/names.ts';
import type { RegionalServices } from './services.ts';

/** Creates the topics of Muster's stacks and that of `paging`, or replaces their subscribers. */
export function seedTopics({ sns }: RegionalServices, config: Config, hasSubscriber = true): void {
  const seed = hasSubscriber ? { pagerUrl: 'https://pager.example.com/' } : {};

  for (const { home, standby } of Object.values(config.applications)) {
    sns.seedTopic(standby, getPagingTopicName(DEFAULT_PREFIX), seed);
    sns.seedTopic(home, getHeartbeatName(DEFAULT_PREFIX), seed);
  }
  const [, , , region, , name] = config.paging?.topicArn.split(':') ?? [];
  if (region !== undefined && name !== undefined) sns.seedTopic(region, name, seed);
}
