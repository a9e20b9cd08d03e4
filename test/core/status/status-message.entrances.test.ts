import { expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { formatStatusDetails } from '../../../core/status/status-message.ts';
import { API, withApiEntrance } from '../../lambdas/entrances-fixture.ts';
import { getShop } from '../fixture.ts';
import { TEAM_CONFIG, topologyOf } from '../messages-world.ts';
import { buildShopStatus } from '../status-world.ts';

test.each([
  ['us-east-1', 'mixed', [API], []],
  ['us-west-2', 'standby', [], [API]],
  ['no known region', 'standby', [], []],
] as const)(
  'a further entrance that leads to %s does not get the main one’s address',
  (to, answer, namesAtHome, namesAtStandby) => {
    const entrances = { mainAnswer: 'standby', namesAtHome, namesAtStandby } as const;
    const topology = { ...topologyOf(), traffic: known({ answer, addresses: ['192.0.2.1'], entrances }) };
    const status = buildShopStatus(
      { topology },
      { ...TEAM_CONFIG, applications: { shop: withApiEntrance(getShop(TEAM_CONFIG)) } },
    );
    expect(formatStatusDetails(status)).toContain(
      `shop.example.com points to us-west-2 (standby): 192.0.2.1.\n• *Further entrances:* ${API} points to ${to}.`,
    );
  },
);
