import { expect, test } from 'vitest';
import type { RecordSetSummary } from '../../../core/aws/record-sets.ts';
import { type CheckContext, type CheckOutcome, ReadError } from '../../../core/checks/check.ts';
import { checkRoutingHealthChecks } from '../../../core/traffic/record-health.ts';
import { getShop } from '../fixture.ts';
import { fakeAnswers, NOW } from '../readiness/world.ts';

const { traffic } = getShop();
const [HOME, STANDBY] = [traffic.home.target, traffic.standby.target];
const toHost = (FullyQualifiedDomainName: string, more: object = {}): object => ({ FullyQualifiedDomainName, ...more });
const toSet = (target: string, healthCheckId?: string): RecordSetSummary => ({
  name: traffic.record,
  type: 'A',
  target,
  setIdentifier: target,
  routing: 'weight 1',
  healthCheckId,
});
const ON_HOME = [toSet(HOME, 'hc'), toSet(STANDBY)];
const ON_STANDBY = [toSet(HOME), toSet(STANDBY, 'hc')];
const ON_BOTH = [toSet(HOME, 'hc'), toSet(STANDBY, 'hc')];
const withTraffic = (keys: object): Partial<CheckContext> => ({
  app: { ...getShop(), traffic: { ...traffic, ...keys } },
});
const toParent = (HealthThreshold: number, ...ChildHealthChecks: string[]): object => ({
  HealthThreshold,
  ChildHealthChecks,
});

/** Judges the health check `hc`. The id of a child is the host that it probes. */
function judge(
  config: object,
  sets: readonly RecordSetSummary[],
  context?: Partial<CheckContext>,
): Promise<readonly CheckOutcome[]> {
  const read = fakeAnswers({
    'route53:GetHealthCheck': ({ input: { HealthCheckId: id } }) => {
      if (id === 'denied') throw new ReadError('denied', 'it', 'no permission', 'allow it');
      return { HealthCheck: { HealthCheckConfig: id === 'hc' ? config : toHost(String(id)) } };
    },
  });
  return checkRoutingHealthChecks(
    { appName: 'shop', app: getShop(), fleet: {}, read, now: NOW, ...context },
    ['hc'],
    sets,
  );
}

const [HOME_GATEWAY, STANDBY_GATEWAY] = [
  'd-a.execute-api.us-east-1.amazonaws.com',
  'd-b.execute-api.us-west-2.amazonaws.com',
];
const GATEWAYS = withTraffic({ home: { target: HOME_GATEWAY }, standby: { target: STANDBY_GATEWAY } });
const ON_GATEWAY = [toSet(HOME_GATEWAY), toSet(STANDBY_GATEWAY, 'hc')];
const OWN_NAMES = withTraffic({ home: { target: 'a.example.com' }, standby: { target: 'b.example.com' } });
const API = {
  record: 'api.example.com',
  names: [],
  home: { target: 'api.us-east-1.elb.amazonaws.com' },
  standby: { target: 'api.us-west-2.elb.amazonaws.com' },
};
const ENTRANCES = withTraffic({ entrances: [API] });

test.each<[string, string, ...Parameters<typeof judge>]>([
  ['of the standby probes home', `name ${STANDBY} #`, toHost(HOME), ON_STANDBY],
  ['of the standby probes an old load balancer at home', `name ${STANDBY} #`, toHost(`old-${HOME}`), ON_STANDBY],
  [
    'of the standby probes another entrance at home',
    `name ${STANDBY} #`,
    toHost(API.home.target),
    ON_STANDBY,
    ENTRANCES,
  ],
  ['of home probes the standby’s own name', `name ${HOME} #`, toHost('shop-usw2.example.com'), ON_HOME],
  ['in homeCheckId probes the standby', `name ${HOME} #`, toHost(STANDBY), [], withTraffic({ homeCheckId: 'hc' })],
  [
    'of a region’s own name probes the other',
    'name b.example.com #',
    toHost('a.example.com'),
    [toSet('a.example.com'), toSet('b.example.com', 'hc')],
    OWN_NAMES,
  ],
  ['of a gateway probes the public name', 'API_ID.execute-api.us-west-2', toHost(traffic.record), ON_GATEWAY, GATEWAYS],
  [
    'of a gateway probes home’s stage',
    'API_ID.execute-api.us-west-2',
    toHost(HOME_GATEWAY.slice(2)),
    ON_GATEWAY,
    GATEWAYS,
  ],
  ['of both regions probes the public name', 'their own health check', toHost(traffic.record), ON_BOTH],
  ['of both regions probes an address', 'their own health check', { IPAddress: '192.0.2.1' }, ON_BOTH],
  [
    'of a page probes the public name',
    'one region or page',
    toHost(traffic.record),
    [toSet(HOME), toSet('192.0.2.9', 'hc')],
  ],
  ['of the standby needs a child that probes home', `name ${STANDBY} #`, toParent(2, HOME, STANDBY), ON_STANDBY],
])('if the health check %s, the fix says "%s"', async (_, fix, ...account) => {
  expect(await judge(...account)).toMatchObject([{ verdict: 'warn', fix: expect.stringContaining(fix) }]);
});

test.each<[string, ...Parameters<typeof judge>]>([
  ['probes its own region', toHost(STANDBY), ON_STANDBY],
  ['probes its own gateway’s stage', toHost(STANDBY_GATEWAY.slice(2)), ON_GATEWAY, GATEWAYS],
  ['probes another entrance in its region', toHost(API.standby.target), ON_STANDBY, ENTRANCES],
  ['is inverted', toHost(HOME, { Inverted: true }), ON_STANDBY],
  ['is disabled', toHost(HOME, { Disabled: true }), ON_STANDBY],
  ['only sends home’s name to an address', toHost(HOME, { IPAddress: '192.0.2.1' }), ON_STANDBY],
  ['probes a monitor in the standby', toHost('monitor.execute-api.us-west-2.amazonaws.com'), ON_HOME],
  ['is the flag’s', toHost(STANDBY), ON_HOME, withTraffic({ healthCheckId: 'hc' })],
  ['is on a maintenance page', toHost(HOME), [toSet(HOME), toSet('s3-website-us-west-2.amazonaws.com', 'hc')]],
  ['is on a set that people have moved', toHost(HOME), [toSet(STANDBY, 'hc'), toSet(STANDBY)]],
  ['needs only one of its children', toParent(1, HOME, STANDBY), ON_STANDBY],
])('a health check that %s gets no finding', async (_, ...account) => {
  expect(await judge(...account)).toEqual([]);
});

test('after a promote, an earlier finding about the probed region stays, and no new fix is printed', async () => {
  expect(await judge(toHost(HOME), ON_STANDBY, { isIntendedInStandby: true })).toEqual([
    { verdict: 'pass', skippedIdPrefix: 'probes-other-region hc' },
  ]);
});

test('a child that cannot be read is not checked, and changes no other result', async () => {
  const outcomes = await judge(toParent(2, 'denied', HOME), ON_STANDBY);
  expect(outcomes).toContainEqual({ verdict: 'pass', notChecked: 'the host that the health check denied probes' });
  expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([{ id: `probes-other-region ${HOME}` }]);
});
