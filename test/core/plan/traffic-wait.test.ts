import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { formatRecordChangeByHand, listTrafficWaitWarnings } from '../../../core/plan/traffic-wait.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { buildTopology } from '../fixture.ts';

const API = 'Users cannot move until Route 53’s API answers.';
const HAND = 'Users cannot move until you change their records by hand.';
const SINGLE: readonly ShapeWord[] = ['aurora-cluster', 'record'];
const earlier = { recordsProblem: 'multivalue' };
const recordSets = known([
  { name: 'shop.example.com', type: 'A', target: 'home.example.com', setIdentifier: undefined, routing: undefined },
]);
const traffic = known({ answer: 'mixed', addresses: [] } as const);

test.each<[string, string | undefined, readonly ShapeWord[], Partial<Topology>, ('detach' | 'adopt')?]>([
  ['a silent API', API, SINGLE, {}],
  ['a server error', API, SINGLE, { recordSets: unknown('503', 'ServiceUnavailable') }],
  ['throttling', undefined, SINGLE, { recordSets: unknown('slow down', 'throttled') }],
  ['a missing right', undefined, SINGLE, { recordSets: unknown('denied', 'AccessDenied') }],
  ['a home that answers', undefined, SINGLE, { home: buildTopology('impaired').home }],
  ['users who have begun to move', undefined, SINGLE, { traffic, earlier }],
  ['a writer that has moved', undefined, SINGLE, {}, 'adopt'],
  ['a failover pair', undefined, [...SINGLE, 'failover'], {}],
  ['routing controls', undefined, ['aurora-cluster', 'arc'], {}],
  ['a failover behind the global endpoint', undefined, ['aurora', 'record'], {}],
  ['a detach behind the global endpoint', API, ['aurora', 'record'], {}, 'detach'],
  ['no database', undefined, ['no-db', 'record'], {}],
  ['records that readiness found unmovable', HAND, ['aurora', 'stop'], { earlier }],
  ['records that were corrected since', undefined, SINGLE, { earlier, recordSets }],
  [
    'regional names',
    'Users cannot move until you correct muster.yaml.',
    SINGLE,
    { earlier: { ...earlier, hasRegionalNames: true } },
  ],
  ['a private zone', HAND, SINGLE, { earlier: { ...earlier, isProblemOutsideSets: true }, recordSets }],
])('the wait of a forced promote with %s: %s', (_, warning, words, change, method = undefined) => {
  const app = buildShape([...words, 'ecs']).applications['shop'] as ApplicationConfig;
  const move = { from: app.home, forced: true, database: { method: method ?? 'failover' } } as const;
  const observed = buildTopology('lost', { recordSets: unknown('no answer', 'silent'), ...change });
  expect(listTrafficWaitWarnings(app, move, observed)?.[0]).toBe(warning);
});

test('regional names are corrected in muster.yaml, and other records in Route 53', () => {
  const app = buildShape([...SINGLE, 'ecs']).applications['shop'] as ApplicationConfig;
  expect(formatRecordChangeByHand('shop', app, earlier)).toContain('one alias');
  expect(formatRecordChangeByHand('shop', app, { ...earlier, hasRegionalNames: true })).toMatch(
    /^Press Abort.*traffic\.names/,
  );
});

test.each<[string, Partial<Topology>, RegExp]>([
  ['has no partner', { databasePartners: [] }, /^If us-east-2 returns first, nothing is lost/],
  ['has one in muster.yaml', { databasePartners: ['blog'] }, /^blog shares a database and may move at once/],
  [
    'has one that readiness saw',
    { databasePartners: [], earlier: { leftBehind: [{ part: 'application', name: 'blog', isOwner: true }] } },
    /^blog shares a database and may move at once/,
  ],
  ['may have one', {}, /^Muster promotes the database then/],
])('the last word on a wait, if the application %s', (_, change, last) => {
  const app = buildShape([...SINGLE, 'ecs']).applications['shop'] as ApplicationConfig;
  const move = { from: app.home, forced: true, database: { method: 'failover' } } as const;
  const observed = buildTopology('lost', { recordSets: unknown('no answer', 'silent'), ...change });
  expect(listTrafficWaitWarnings(app, move, observed)?.at(-1)).toMatch(last);
});
