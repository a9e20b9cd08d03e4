import { expect, test } from 'vitest';
import type { TrafficObserved } from '../../../../core/aws/topology.ts';
import { known } from '../../../../core/base/observed.ts';
import type { Checks } from '../../../../core/plan/health/checks.ts';
import { getRegionPlacement, type HealthAnswer } from '../../../../core/plan/placement/placement.ts';
import { toRoutingPlacement, toWriterPlacement } from '../../../../core/plan/placement/to-placement.ts';
import { getUserAccess } from '../../../../core/plan/placement/user-access.ts';
import { summarizeUsers } from '../../../../core/plan/placement/users.ts';
import { getShop, observedDatabase, STANDBY_CLUSTER } from '../../fixture.ts';
import { AWAY, buildWorkloadPlacement } from '../../placed.ts';
import { buildPlacement, type PlacementScene } from '../../placements.ts';

test.each<[Omit<TrafficObserved, 'addresses'>, boolean]>([
  [{ answer: 'standby' }, true],
  [{ answer: 'standby', isIncomplete: true }, false],
  [{ answer: 'mixed', isPartlyElsewhere: true }, false],
])('one health check represents all users only if the DNS resolvers agree: %j', (seen, isKnown) => {
  const placement = buildWorkloadPlacement(AWAY);
  const traffic = { ...known({ ...seen, addresses: [] }), at: placement.at };
  expect(getUserAccess({ ...placement, ...toRoutingPlacement(traffic, placement.users, getShop()) }).known).toBe(
    isKnown,
  );
});

test.each<[HealthAnswer, Checks | undefined, string]>([
  [{ result: 'failing', detail: 'HTTP 503', checks: { ok: 0, of: 10 } }, undefined, 'some'],
  [{ result: 'failing', detail: 'HTTP 403', checks: { ok: 0, of: 10 } }, { ok: 10, of: 10 }, 'all'],
  [{ result: 'silent', detail: 'no answer', checks: { ok: 0, of: 10 } }, { ok: 6, of: 10 }, 'some'],
  [{ result: 'silent', detail: 'no answer', checks: { ok: 0, of: 10 } }, undefined, 'all'],
])('with the load balancer result %j and the public name’s checks %j, %s users can write', (door, checks, canWrite) => {
  const placement = buildWorkloadPlacement(AWAY);
  const { at, regions } = placement;
  const users = { ...known<HealthAnswer>({ result: 'ok', detail: 'HTTP 200', ...(checks && { checks }) }), at };
  const standby = { ...getRegionPlacement(placement, 'us-west-2'), frontDoor: { ...known(door), at } };
  const access = getUserAccess({ ...placement, users, regions: { ...regions, 'us-west-2': standby } });
  expect(access).toMatchObject({ value: { canWrite } });
});

test('a switchover proves no outage while it is pending or its target is lost', () => {
  const canWrite = (status: string, scene: PlacementScene) => {
    const placement = buildPlacement(scene);
    const failover = { status, toArn: STANDBY_CLUSTER, dataLossAllowed: false };
    const writer = known(toWriterPlacement(observedDatabase({ status: 'switching-over', failover }), getShop()));
    return summarizeUsers({ ...placement, writer: { ...writer, at: placement.at } }).canWrite;
  };
  expect(canWrite('pending', {})).toBe('unknown');
  expect(canWrite('pending', { standby: 'lost' })).toBe('unknown');
  expect(canWrite('switching-over', { standby: 'lost' })).toBe('unknown');
  expect(canWrite('switching-over', {})).toBe('none');
});
