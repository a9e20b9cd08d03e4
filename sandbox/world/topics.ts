import type { Config } from '../../core/base/config/schema.ts';
import { getHeartbeatName } from '../../core/base/heartbeat.ts';
import { DEFAULT_PREFIX, getPagingTopicName } from '../../core/base/names.ts';
import type { RegionalServices } from './services.ts';

/** Creates the paging topic and each home's topic for the heartbeat, or replaces their subscribers. */
export function seedTopics({ sns }: RegionalServices, config: Config, hasSubscriber = true): void {
  const seed = hasSubscriber ? { pagerUrl: 'https://pager.example.com/' } : {};
  const apps = Object.values(config.applications);
  const [, , , region = apps[0]?.standby ?? '', , name = getPagingTopicName(DEFAULT_PREFIX)] =
    config.paging?.topicArn.split(':') ?? [];

  sns.seedTopic(region, name, seed);
  for (const { home } of apps) sns.seedTopic(home, getHeartbeatName(DEFAULT_PREFIX), seed);
}
