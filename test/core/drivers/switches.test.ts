import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { TrafficObserved } from '../../../core/aws/topology.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { evaluateEndpointGroups } from '../../../core/drivers/accelerator.ts';
import { evaluateNameRecord } from '../../../core/drivers/route53-name.ts';
import { findSwitchFault } from '../../../core/drivers/switch-state.ts';
import { toRoutingPlacement } from '../../../core/plan/placement/to-placement.ts';
import { combineWithSwitch } from '../../../core/traffic/driver-routing.ts';
import { DATABASE_NAME } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';

const REGIONS = { home: 'us-east-1', standby: 'us-west-2' };
const { home: HOME, standby: STANDBY } = REGIONS;

test.each<[TrafficObserved['answer'], string[] | undefined, object | undefined]>([
  ['standby', [STANDBY], { answer: 'standby' }],
  ['standby', [HOME, STANDBY], { answer: 'mixed' }],
  ['standby', [HOME], { answer: 'standby', isAgainstSwitch: true }],
  ['home', [STANDBY], { answer: 'home', isAgainstSwitch: true }],
  ['standby', undefined, { answer: 'standby', isIncomplete: true }],
  ['neither', [STANDBY], { answer: 'standby', isIncomplete: true }],
  ['neither', [], { answer: 'neither' }],
  ['neither', undefined, undefined],
])('locates users when the region header says %s and the traffic switch points to %j', (answer, leadsTo, expected) => {
  const combined = combineWithSwitch(
    known({ answer, addresses: [] }),
    leadsTo ? known({ leadsTo }) : unknown('silent'),
    REGIONS,
  );
  expect(combined.known ? combined.value : undefined).toEqual(expected && { addresses: [], ...expected });
});

test.each([
  ['failing', { known: true, value: [] }],
  ['ok', { known: false }],
] as const)('without a region header, locating users depends on the health endpoint’s result: %s', (result, dns) => {
  const parsed = parseConfig(
    readFileSync(new URL('../../../examples/configs/accelerator.yaml', import.meta.url), 'utf8'),
  );
  const [app] = parsed.ok ? Object.values(parsed.value.config.applications) : [];
  if (app === undefined) throw new Error('the example does not load');
  const at = '2026-11-20T03:00:00.000Z';
  const traffic = combineWithSwitch(unknown('silent'), known({ leadsTo: [HOME] }), REGIONS);
  expect(toRoutingPlacement({ ...traffic, at }, { ...known({ result, detail: '' }), at }, app).dns).toMatchObject(dns);
});

describe('Global Accelerator’s endpoint groups', () => {
  const group = (EndpointGroupRegion: string, TrafficDialPercentage: number, Weight = 1) => ({
    EndpointGroupRegion,
    TrafficDialPercentage,
    EndpointDescriptions: [{ Weight, HealthState: 'HEALTHY' }],
  });

  test('an accelerator routes to each region whose traffic dial is above 0', () => {
    expect(evaluateEndpointGroups({ home: group(HOME, 100), standby: group(STANDBY, 5) }, REGIONS)).toEqual({
      dials: { [HOME]: 100, [STANDBY]: 5 },
      leadsTo: [HOME, STANDBY],
      setting: 'dial 100 in us-east-1, dial 5 in us-west-2',
      problems: [],
    });
  });
  test.each([
    ['UNHEALTHY', 'HEALTHY', 1, { answer: 'standby' }],
    ['UNHEALTHY', 'UNHEALTHY', 1, { answer: 'mixed' }],
    ['UNHEALTHY', 'INITIAL', 1, { answer: 'mixed' }],
    ['UNHEALTHY', 'HEALTHY', 0, { answer: 'mixed' }],
    ['HEALTHY', 'UNHEALTHY', 1, { answer: 'standby', isAgainstSwitch: true }],
  ])(
    'with home %s and the standby %s at weight %i, a response from the standby locates users as %o',
    (homeState, HealthState, Weight, expected) => {
      const home = { ...group(HOME, 0), EndpointDescriptions: [{ HealthState: homeState }] };
      const standby = { ...group(STANDBY, 100), EndpointDescriptions: [{ HealthState, Weight }] };
      const observed = known(evaluateEndpointGroups({ home, standby }, REGIONS));
      expect(combineWithSwitch(known({ answer: 'standby', addresses: [] }), observed, REGIONS)).toEqual(
        known({ ...expected, addresses: [] }),
      );
    },
  );
  test.each<[string, number, Partial<TrafficObserved>, object]>([
    ['the only open one has all users', 100, {}, { answer: 'standby' }],
    ['two closed ones both have users', 0, {}, { answer: 'mixed' }],
    [
      'a name without an address proves nothing',
      100,
      { addresses: [] },
      { answer: 'standby', addresses: [], isIncomplete: true },
    ],
    ['a name that leads past them wins', 100, { answer: 'home' }, { answer: 'home', isAgainstSwitch: true }],
  ])(
    'locates users from the endpoint groups when there is no region header: %s',
    (_, dial_percent, resolved, expected) => {
      const observed = known(
        evaluateEndpointGroups({ home: group(HOME, 0), standby: group(STANDBY, dial_percent) }, REGIONS),
      );
      const addresses = ['192.0.2.1'];
      expect(combineWithSwitch(known({ answer: 'neither', addresses, ...resolved }), observed, REGIONS, false)).toEqual(
        known({ addresses, ...expected }),
      );
    },
  );
  test('reports an error when the home and standby endpoint groups are swapped', () => {
    const observed = evaluateEndpointGroups({ home: group(STANDBY, 0), standby: group(HOME, 100) }, REGIONS);
    expect(findSwitchFault(observed)).toContain('correct traffic.endpointGroups');
  });
  test('a home endpoint with weight 0 is reported but does not block a move', () => {
    const observed = evaluateEndpointGroups({ home: group(HOME, 100, 0), standby: group(STANDBY, 0) }, REGIONS);
    expect([observed.problems, findSwitchFault(observed)]).toEqual([
      [expect.stringContaining('weight above 0')],
      undefined,
    ]);
  });
});

describe('a DNS name as a switch', () => {
  const cname = (Value: string, more = {}) => ({ Type: 'CNAME', TTL: 30, ResourceRecords: [{ Value }], ...more });

  test.each([
    [30, []],
    [300, [expect.stringContaining('TTL of 300 s')]],
  ])('a DNS switch with a TTL of %i s takes the TTL plus a minute to settle', (TTL, warnings) => {
    const set = cname(`${DATABASE_NAME.standby.toUpperCase()}.`, { TTL });
    expect(evaluateNameRecord(DATABASE_NAME, [set], REGIONS)).toEqual({
      leadsTo: [STANDBY],
      settle_s: TTL + 60,
      warnings,
    });
  });
  test.each([
    ['has no record', []],
    ['is an alias', [{ Type: 'CNAME', AliasTarget: { DNSName: DATABASE_NAME.home } }]],
    ['has a routing policy', [cname(DATABASE_NAME.home, { SetIdentifier: 'a', Weight: 1 })]],
    ['is an A record', [cname('192.0.2.1', { Type: 'A' })]],
    ['leads to other.example.com', [cname('other.example.com')]],
  ])('refuses to overwrite a DNS name that %s', (why, sets) => {
    expect(findSwitchFault(evaluateNameRecord(DATABASE_NAME, sets, REGIONS))).toContain(why);
  });
});
