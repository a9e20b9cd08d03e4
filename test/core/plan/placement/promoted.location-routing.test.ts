import { expect, test } from 'vitest';
import { summarizeRecordSet } from '../../../../core/aws/record-sets.ts';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { areUsersInStandby } from '../../../../core/plan/placement/promoted.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import { buildTestConfig, buildTopology } from '../../fixture.ts';

const { blog } = buildTestConfig().applications;
if (blog?.traffic.strategy !== 'record')
  throw new Error('muster.yaml has no application blog with the strategy record');
const { home, standby } = blog.traffic;
const DECLARED: ApplicationConfig = { ...blog, traffic: { ...blog.traffic, routing: 'latency' } };
const sets = (DNSName: string, policy: object): Partial<Topology> => ({
  recordSets: known([
    summarizeRecordSet({ Name: blog.traffic.record, Type: 'A', AliasTarget: { DNSName }, ...policy }),
  ]),
});
const LATENCY = { Region: blog.home };

test.each<[string, ApplicationConfig, Partial<Topology>, boolean]>([
  ['a latency set leads home', blog, sets(home.target, LATENCY), false],
  ['a geolocation set leads home', blog, sets(home.target, { GeoLocation: {} }), false],
  ['only muster.yaml tells the routing', DECLARED, { recordSets: unknown('silent') }, false],
  ['the last move went home', DECLARED, { intendedRegion: blog.home }, false],
  ['the last move went to the standby', DECLARED, { intendedRegion: blog.standby }, true],
  ['an approved operation plans again', DECLARED, { isReplanning: true }, true],
  ['people have moved the latency set', DECLARED, sets(standby.target, LATENCY), true],
  ['a failover set leads home', blog, sets(home.target, { Failover: 'PRIMARY' }), true],
])('decides whether a DNS answer proves that users are in the standby when %s', (_, app, facts, isProof) => {
  const traffic = known({ answer: 'standby', addresses: [] } as const);
  expect(areUsersInStandby(app, buildTopology('healthy', { traffic, ...facts }))).toBe(isProof);
});
