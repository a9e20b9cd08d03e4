import { expect } from 'vitest';
import { parse } from 'yaml';
import { SIDES, type Side } from '../../../core/base/side.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import type { ShapeWord } from '../stories/shape.ts';
import {
  changeAlias,
  changeCheck,
  changeSet,
  createCheck,
  createProbe,
  getShop,
  readSet,
  replaceSets,
} from './account.ts';
import type { AdviceCase, Edit, Follow } from './advice-case.ts';
import { extract, paste } from './printed.ts';

const PAIR: readonly ShapeWord[] = ['record', 'failover'];
export const pasteFix: Follow = (world, fix) => paste(world, fix);
export const getTarget = (world: World, side: Side): string => getShop(world).config.traffic[side].target;
const probe = (world: World, side: Side, FullyQualifiedDomainName: string): void =>
  changeCheck(world, side, { FullyQualifiedDomainName });

/** Writes each `traffic.KEY: VALUE` of a fix into muster.yaml. */
export const setTrafficKeys: Follow = (_, fix, deploy) => {
  const keys = parse([...fix.matchAll(/traffic\.(\w+: \w+)/g)].map(([, line]) => line).join('\n'));
  deploy(({ traffic }) => ({ traffic: { ...traffic, ...keys } }));
};

const createFasterProbe = (world: World, fix: string): string =>
  createProbe(world, getTarget(world, 'home'), {
    RequestInterval: Number(extract(fix, /every (\d+) s/)),
    FailureThreshold: Number(extract(fix, /threshold (\d+)/)),
  });
const replaceSlowCheck: Follow = (world, fix) => {
  expect(fix).toContain('in each record set');
  changeSet(world, 'home', { HealthCheckId: createFasterProbe(world, fix) });
};

const makeFailoverPair =
  (...identifiers: readonly (Side | undefined)[]): Follow =>
  (world, fix, deploy) => {
    expect(fix).toContain("failover pair with a health check on home's set");
    const { traffic } = getShop(world).config;
    const pair = SIDES.map((side) => ({
      Name: traffic.record,
      Type: 'A',
      SetIdentifier: side,
      AliasTarget: {
        DNSName: traffic[side].target,
        HostedZoneId: (traffic[side] as { zoneId?: string }).zoneId,
        EvaluateTargetHealth: false,
      },
      ...(side === 'home'
        ? { Failover: 'PRIMARY', HealthCheckId: createProbe(world, traffic.home.target) }
        : { Failover: 'SECONDARY' }),
    }));
    replaceSets(
      world,
      identifiers.map((one) => readSet(world, one)),
      pair,
    );
    setTrafficKeys(world, fix, deploy);
  };
export const withTraffic =
  (keys: object): Edit =>
  ({ traffic }) => ({ traffic: { ...traffic, ...keys } });
const WITH_HOME_CHECK = withTraffic({ homeCheckId: '601f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f' });

export const TRAFFIC_CASES: Readonly<Record<string, AdviceCase>> = {
  'two health checks that probe the public name': {
    shape: PAIR,
    plant: (world) => SIDES.map((side) => probe(world, side, 'shop.example.com')),
    follow: [
      ['asks-own-name', pasteFix],
      ['asks-own-name', pasteFix],
    ],
  },
  'two health checks that each probe the other region': {
    shape: PAIR,
    plant: (world) => {
      probe(world, 'home', getTarget(world, 'standby'));
      probe(world, 'standby', getTarget(world, 'home'));
    },
    follow: [
      ['probes-other-region', pasteFix],
      ['probes-other-region', pasteFix],
    ],
  },
  'a latency set of the standby that probes home': {
    shape: ['record', 'both'],
    plant: (world) => probe(world, 'standby', getTarget(world, 'home')),
    follow: [['probes-other-region', pasteFix]],
  },
  'one health check for both regions': {
    shape: PAIR,
    plant: (world) => changeSet(world, 'standby', { HealthCheckId: readSet(world, 'home').HealthCheckId }),
    follow: [
      [
        'probes-other-region',
        (world, fix) => {
          for (const side of SIDES) {
            const host = extract(fix, new RegExp(`in ${getShop(world).config[side]} it must probe ([\\w.-]+\\w)`));
            changeSet(world, side, { HealthCheckId: createProbe(world, host) });
          }
        },
      ],
    ],
  },
  'a health check of a deleted load balancer': {
    shape: PAIR,
    plant: (world) => probe(world, 'standby', `old-1.${STANDBY}.elb.amazonaws.com`),
    follow: [['asks-other-balancer', pasteFix]],
  },
  'few checkers, a SECONDARY that evaluates its target, and a wrong traffic.routing': {
    shape: ['record', 'weighted'],
    changes: { records: { shop: 'failover' } },
    plant: (world) => {
      changeCheck(world, 'home', { Regions: [HOME, STANDBY, 'eu-west-1'] });
      changeAlias(world, 'standby', { EvaluateTargetHealth: true });
    },
    follow: [
      ['few-checkers', pasteFix],
      [
        'secondary-evaluates',
        (world, fix) => changeAlias(world, 'standby', parse(extract(fix, /set (\w+ to \w+)/).replace(' to', ':'))),
      ],
      ['routing', setTrafficKeys],
    ],
  },
  'a flag’s health check that is not inverted, and has another threshold': {
    shape: ['stop'],
    plant: (world) => changeCheck(world, 'home', { Inverted: false, FailureThreshold: 5 }),
    follow: [
      ['not-inverted', pasteFix],
      ['differs', pasteFix],
    ],
  },
  'a flag’s health check that is disabled, and has another interval': {
    shape: ['stop'],
    plant: (world) => changeCheck(world, 'home', { Disabled: true, RequestInterval: 30 }),
    follow: [
      ['disabled', pasteFix],
      ['differs', setTrafficKeys],
    ],
  },
  'a calculated health check that needs only one child': {
    shape: ['stop'],
    file: WITH_HOME_CHECK,
    plant: (world) => changeCheck(world, 'home', { HealthThreshold: 1 }),
    follow: [['not-calculated', pasteFix]],
  },
  'a PRIMARY without a calculated health check': {
    shape: ['stop'],
    file: WITH_HOME_CHECK,
    plant: (world) => changeSet(world, 'home', { HealthCheckId: createProbe(world, getTarget(world, 'home')) }),
    follow: [
      [
        'not-calculated',
        (world, fix) => {
          const ChildHealthChecks = extract(fix, /CALCULATED .* children (\S+ and \S+)/).split(' and ');
          const HealthThreshold = Number(extract(fix, /threshold (\d)/));
          changeSet(world, 'home', {
            HealthCheckId: createCheck(world, { Type: 'CALCULATED', ChildHealthChecks, HealthThreshold }),
          });
        },
      ],
    ],
  },
  'a disabled health check of a standby that serves users': {
    shape: ['record', 'both'],
    plant: (world) => changeCheck(world, 'standby', { Disabled: true }),
    follow: [['disabled', pasteFix]],
  },
  'an armed application whose health check is disabled and slow': {
    shape: ['record', 'armed'],
    plant: (world) => changeCheck(world, 'home', { Disabled: true }),
    follow: [
      ['armed disabled', pasteFix],
      ['slow-check', replaceSlowCheck],
    ],
  },
  'an armed application with a high threshold, and an unhealthy SECONDARY': {
    shape: ['record', 'armed', 'cold'],
    plant: (world) => changeCheck(world, 'home', { RequestInterval: 10, FailureThreshold: 9 }),
    follow: [
      ['slow-check', pasteFix],
      [
        'armed unhealthy',
        (world, fix) =>
          changeSet(world, extract(fix, /remove the health check .* the (\w+)’s record set/) as Side, {
            HealthCheckId: undefined,
          }),
      ],
    ],
  },
  'an armed application with a simple record': {
    shape: ['record', 'armed'],
    file: withTraffic({ routing: 'simple' }),
    follow: [['armed shop.example.com', makeFailoverPair(undefined)]],
  },
  'an armed application with latency records': {
    shape: ['record', 'armed'],
    file: withTraffic({ routing: 'latency' }),
    follow: [['armed latency', makeFailoverPair(...SIDES)]],
  },
  'an armed application that sends users to the standby by weight': {
    shape: ['record', 'armed', 'weighted'],
    plant: (world) => {
      changeSet(world, 'home', { HealthCheckId: createProbe(world, getTarget(world, 'home')) });
      changeSet(world, 'standby', { Weight: 10 });
    },
    follow: [
      [
        'armed shop.example.com',
        (world, fix) => changeSet(world, 'standby', { Weight: Number(extract(fix, /weight (\d+)/)) }),
      ],
    ],
  },
  'two serving regions without health checks': {
    shape: ['record', 'both'],
    plant: (world) => SIDES.map((side) => changeSet(world, side, { HealthCheckId: undefined })),
    follow: [
      [
        'both ',
        (world, fix, deploy) => {
          for (const side of SIDES)
            changeSet(world, side, { HealthCheckId: createProbe(world, getTarget(world, side)) });
          deploy(
            withTraffic({
              [extract(fix, /the standby’s check in traffic\.(\w+)/)]: readSet(world, 'standby').HealthCheckId,
            }),
          );
        },
      ],
    ],
  },
  'a long TTL': {
    shape: ['record', 'home=us-east-2'],
    changes: { records: { shop: 'cname' } },
    plant: (world) => changeSet(world, undefined, { TTL: 120 }),
    follow: [
      [
        'record shop.example.com',
        (world, fix) => changeSet(world, undefined, { TTL: Number(extract(fix, /to (\d+) s/)) }),
      ],
    ],
  },
};
