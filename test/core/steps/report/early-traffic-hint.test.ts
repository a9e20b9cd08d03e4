import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { findEarlyTrafficHint } from '../../../../core/steps/report/early-traffic-hint.ts';

const APP = {
  home: 'us-east-1',
  database: { kind: 'aurora-global', writesThrough: 'global' },
  traffic: { strategy: 'stop', hostedZoneId: 'Z0SHOPEXAMPLE', early: true },
};

function hint(app: object, { kind = 'promote', method = 'failover', waited_s = 70 } = {}) {
  const [startedAt, endedAt] = [0, waited_s].map((second) => new Date(second * 1000).toISOString());
  return findEarlyTrafficHint({
    request: { terms: { app: { ...APP, ...app } } },
    plan: { kind, database: { method } },
    facts: { verdict: 'lost' },
    steps: new Map([['switch-traffic', { startedAt, endedAt }]]),
  } as unknown as Operation);
}

test('a forced promote and a drill suggest two settings that avoid the wait for DNS', () => {
  expect(hint({})).toMatch(/1 min 10 s.*listener\.page.*writesThrough: cluster/);
  expect(hint({}, { kind: 'drill', method: 'none' })).toMatch(
    /^If home is lost.*listener\.page.*writesThrough: cluster/,
  );
});

test('suggests only a maintenance page to speed up a move when a listener is configured', () => {
  expect(hint({ listener: {} })).toMatch(/listener\.page in muster\.yaml\)\.$/);
});

test.each<[string, object, Parameters<typeof hint>[1]?]>([
  ['a page', { listener: { page: true } }],
  ['tasks that write to their own cluster', { database: { ...APP.database, writesThrough: 'cluster' } }],
  ['no database', { database: { kind: 'none' } }],
  ['traffic.early: false', { traffic: { ...APP.traffic, early: false } }],
  ['a record whose API is in home', { traffic: { ...APP.traffic, strategy: 'record' } }],
  ['a planned move', {}, { method: 'switchover' }],
  ['users who were there already', {}, { waited_s: 5 }],
])('suggests no setting to speed up a move with %s', (_, app, run) => {
  expect(hint(app, run)).toBeUndefined();
});
