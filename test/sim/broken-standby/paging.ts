import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { STANDBY } from '../../sandbox/world/bare-world.ts';
import type { Account, Break } from './account.ts';

const pagerUrl = 'https://pager.example.com/';
export const seedTopic =
  (seed: Parameters<Account['sns']['seedTopic']>[2]) =>
  ({ sns }: Account): string =>
    sns.seedTopic(STANDBY, 'muster-pages', seed);

export const DEAF_TOPICS: readonly Break[] = [
  ['paging', 'warn: has no confirmed subscriber, so no one is paged', seedTopic({})],
  [
    'paging',
    'warn: confirm the subscription',
    (account) =>
      account.call('sns', 'Subscribe', {
        TopicArn: seedTopic({})(account),
        Protocol: 'email',
        Endpoint: 'ana@example.com',
      }),
  ],
  ['paging', 'warn: is encrypted with alias/aws/sns', seedTopic({ pagerUrl, keyId: 'alias/aws/sns' })],
  ['paging', 'warn: CloudWatch cannot send', seedTopic({ keyId: `arn:aws:kms:${STANDBY}:111122223333:alias/aws/sns` })],
];

export const SOUND_TOPICS: readonly [ReadinessCheckId, string, Break[2]][] = [
  ['paging', 'a confirmed subscriber', seedTopic({ pagerUrl })],
  ['paging', 'a customer managed key', seedTopic({ pagerUrl, keyId: 'alias/team/sns' })],
];
