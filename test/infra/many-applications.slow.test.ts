import { expect, test } from 'vitest';
import { buildFleet, useReadReplica } from '../../bench/fleet.ts';
import { measureTemplate_bytes } from '../../bench/scale.ts';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { STANDBY_CHECK_ID, withBothRegions } from '../../sandbox/rehearsal/scenarios/both-regions.ts';
import { withGroup } from '../../sandbox/rehearsal/scenarios/groups.ts';
import { synthesize } from './template.ts';

/** Gives each application `serves: both`, and a health check of its own. */
function withAllInBothRegions(config: Config): Config {
  const applications = Object.entries(config.applications).map(([name, app], nth) => {
    const text = JSON.stringify(withBothRegions({ ...config, applications: { shop: app } }).applications['shop']);
    return [name, JSON.parse(text.replace(STANDBY_CHECK_ID, STANDBY_CHECK_ID.slice(0, -3) + (100 + nth)))];
  });
  return { ...config, applications: Object.fromEntries(applications) };
}

/** The measurement also throws for too many resources or policies. */
async function expectWithinLimits(config: Config): Promise<void> {
  expect(await measureTemplate_bytes(config)).toBeLessThanOrEqual(1_000_000);
}

test.each([
  ['like the shop', (config: Config) => config],
  ['that serve from both regions', withAllInBothRegions],
])(
  'the templates and roles of 36 applications %s are within AWS’s limits',
  async (_, change) => {
    const example = await loadConfigOrExample();
    const config = withGroup([['shop', ...Array.from({ length: 35 }, (_, nth) => `shop${nth}`)]])(example);
    await expectWithinLimits(change(config));
  },
  300_000,
);

test.each([
  ['Aurora', {}],
  ['a read replica', { changeApplication: useReadReplica }],
  // At half, the lists of exact names and of exceptions from a pattern are longest.
  [
    'mode: observe for every second one',
    { changeApplication: (name: string) => (/[02468]$/.test(name) ? { mode: 'observe' } : {}) },
  ],
])(
  '100 applications with %s and a resource prefix are within AWS’s limits',
  (_, options) => expectWithinLimits(buildFleet(100, options)),
  300_000,
);

test('100 applications with long record names, their own zones and alarms fit into policies and event patterns', async () => {
  const fleet = buildFleet(100, {
    changeApplication: (name) => ({ alarms: [`prod-${name}-errors`, `prod-${name}-latency`] }),
  });
  const applications = Object.entries(fleet.applications).map(([name, app], nth) => {
    const text = JSON.stringify(app).replaceAll(
      '.example.com',
      '.customer-facing.production.north-america.example.com',
    );
    return [name, JSON.parse(text.replace('Z0123456789ABC', `Z0123456789ABCDEFG${nth}`))];
  });
  const config = { ...fleet, applications: Object.fromEntries(applications) };
  await loadArtifacts(config);
  const { muster } = await synthesize(config);
  const listValues = (type: string, key: string) => muster.ofType(type).map(({ Properties }) => Properties[key]);
  const measureLongest = (values: readonly unknown[]) =>
    Math.max(...values.map((value) => JSON.stringify(value).length));
  expect(measureLongest(listValues('AWS::IAM::ManagedPolicy', 'PolicyDocument'))).toBeLessThanOrEqual(6_144);
  expect(measureLongest(listValues('AWS::IAM::Role', 'Policies'))).toBeLessThanOrEqual(10_240);
  expect(measureLongest(listValues('AWS::Lambda::Function', 'Environment'))).toBeLessThanOrEqual(4_096);
  const patterns = listValues('AWS::Events::Rule', 'EventPattern');
  expect(measureLongest(patterns)).toBeLessThanOrEqual(2_048);
  expect(new Set(patterns.flatMap(({ detail }) => detail.alarmName ?? [])).size).toBe(200);
  expect(JSON.stringify(muster.grantsOf('muster-step-switch-traffic')).match(/\.customer-facing/g)).toHaveLength(100);
  const watch = muster
    .ofType('AWS::Lambda::Function')
    .find(({ Properties }) => Properties.FunctionName === 'muster-watch');
  expect(watch?.Properties.MemorySize).toBe(1_769);
}, 300_000);
