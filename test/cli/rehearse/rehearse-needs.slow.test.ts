import { afterEach, expect, test, vi } from 'vitest';
import { rehearseNeedsCommand } from '../../../cli/rehearse/rehearse-needs.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isNamedInPlan, type Needs } from '../../../sandbox/needs/needs.ts';
import { buildPlanAndFacts } from '../../core/fixture.ts';

afterEach(() => vi.restoreAllMocks());

test('rehearse needs finds that the example’s promote depends on no service in the home region', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  expect(await rehearseNeedsCommand(['--json'])).toBe(0);
  const { rows } = JSON.parse(log.mock.calls[0]?.[0]) as Needs;
  const list = (region: string, needed: boolean) =>
    rows.filter((row) => row.region === region && row.needed === needed).map(({ service }) => service);
  expect(list('us-west-2', true)).toEqual(expect.arrayContaining(['rds', 'ecs', 'dynamodb']));
  expect(list('us-west-2', false)).toEqual(expect.arrayContaining(['cloudwatch', 'application-auto-scaling']));
  expect(list('us-east-1', true)).toEqual([]);
  expect(list('us-east-1', false)).toEqual(expect.arrayContaining(['rds', 'route-53']));
  expect(rows.find(({ service, needed }) => service === 'rds' && needed)?.steps).toContain('promote-database');
}, 300_000);

test('rehearse needs rejects an unknown application and suggests the nearest name', async () => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  expect(await rehearseNeedsCommand(['--app', 'shp'])).toBe(2);
  expect(error.mock.calls.join()).toContain("did you mean 'shop'");
});

test.each([
  ['record', 'route-53', true],
  ['record', 'rds', false],
  ['stop', 'route-53', false],
])('isNamedInPlan for the `%s` strategy and %s in us-east-1 returns %s', (strategy, service, isNamed) => {
  const { plan } = buildPlanAndFacts('lost');
  const operation = { plan: { ...plan, traffic: { ...plan.traffic, strategy } } } as Operation;
  expect(isNamedInPlan({ service, region: 'us-east-1' }, { operation })).toBe(isNamed);
});
