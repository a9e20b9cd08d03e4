import { describe, expect, test } from 'vitest';
import { NO_CREDENTIALS_CODE, NO_RESOURCES_CODE, unknown } from '../../../core/base/observed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { NO_FINDINGS } from '../../../core/plan/assessment/watch-findings.ts';
import { getRegionPlacement, type Placement } from '../../../core/plan/placement/placement.ts';
import { listRegionProbes, summarizeUsers } from '../../../core/plan/placement/users.ts';
import { describeUsers } from '../../../core/slack/messages/users.ts';
import { diagnoseUsers } from '../../../core/steps/diagnosis/doubts.ts';
import { listPlacementEvents } from '../../../lambdas/reconciler/record-placement.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, getShop, timeAt } from '../../core/fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../../core/placements.ts';
import { stepDone } from '../steps/fixture.ts';
import { APPROVING_VOTES, approvedAt, buildOperation, fenceStepDone } from './operations.ts';

const seen = (verdict: 'lost' | 'impaired' | 'healthy', seconds: number) =>
  eventAt({ type: 'home-observed', by: 'muster:reconciler', data: { verdict, says: `it is ${verdict}` } }, seconds);

const changes = (scene: PlacementScene, operation = buildOperation()) =>
  listPlacementEvents(operation, getShop(), buildPlacement({ seconds: 200, ...scene }), NO_FINDINGS);

test('records nothing while the home region is still lost', () => {
  expect(changes({ home: 'lost', takesRemoteWrites: true })).toEqual([]);
});

test('records that the home region has recovered and serves users', () => {
  expect(changes({})).toMatchObject([
    { type: 'home-observed', data: { verdict: 'healthy' } },
    { type: 'users-observed', data: { canWrite: 'all', regions: [HOME] } },
  ]);
});

test('records that a fence hides whether the application has recovered', () => {
  expect(changes({ home: 'fenced' })[0]?.data).toMatchObject({ verdict: 'healthy', isApplicationUnchecked: true });
  expect(changes({})[0]?.data).not.toHaveProperty('isApplicationUnchecked');
});

test('does not record users as served while the watch has an open alert', () => {
  const findings = { ...NO_FINDINGS, alert: { since: timeAt(0), isPartial: true } };
  const events = listPlacementEvents(buildOperation(), getShop(), buildPlacement({ seconds: 200 }), findings);
  expect(events.at(-1)).toMatchObject({ type: 'users-observed', data: { canWrite: 'unknown' } });
});

test('records that Route 53 has sent users to the standby', () => {
  expect(changes({ home: 'lost', dns: [STANDBY] })).toMatchObject([
    { data: { canWrite: 'none', routedTo: [STANDBY] } },
  ]);
});

test.each([
  ['unknown for one TTL if a resolver does not answer', 170, true, 'unknown'],
  ['served after one TTL if a resolver does not answer', 130, true, 'all'],
  ['served at once if every resolver answers', 170, false, 'all'],
])('users’ status after a DNS switch is %s', (_, switchedAt_s, isSilent, canWrite) => {
  const placement = buildPlacement({ seconds: 200, home: 'lost', dns: [STANDBY], writer: STANDBY });
  const operation = buildOperation([stepDone('switch-traffic', switchedAt_s, 'done', { pinned: true })]);
  const events = listPlacementEvents(
    operation,
    getShop(),
    { ...placement, ...(isSilent && { hasSilentResolver: true }) },
    NO_FINDINGS,
  );
  const recorded = events.flatMap(({ type, data }) => (type === 'users-observed' ? [data] : []));
  expect(recorded.map((users) => [diagnoseUsers(users, operation).canWrite, users.isDoubted === true])).toEqual([
    [canWrite, canWrite === 'unknown'],
  ]);
});

test('records users in both regions when one resolver does not answer', () => {
  const placement = buildPlacement({ seconds: 200, dns: [HOME, STANDBY], writer: STANDBY, takesRemoteWrites: true });
  const operation = buildOperation([stepDone('switch-traffic', 170, 'done', { pinned: true })]);
  expect(
    listPlacementEvents(operation, getShop(), { ...placement, hasSilentResolver: true }, NO_FINDINGS).at(-1),
  ).toMatchObject({
    data: { canWrite: 'all', regions: [HOME, STANDBY] },
  });
});

test('the same observation is recorded again after Muster has changed something', () => {
  const fenced = buildOperation([...approvedAt(60), fenceStepDone('unreachable', 70)], APPROVING_VOTES);
  expect(changes({ home: 'lost' }, fenced)).toMatchObject([{ type: 'users-observed' }]);
});

describe('an outage that was recorded at second 100', () => {
  const failing: PlacementScene = { home: 'lost', standby: 'failing', dns: [STANDBY], writer: STANDBY };
  const data = summarizeUsers(buildPlacement({ ...failing, seconds: 100 }));
  const verifiedWithWriteAt = (seconds: number, users = data) =>
    buildOperation([
      eventAt({ type: 'users-observed', by: 'muster:reconciler', data: users }, 100),
      stepDone('verify', 130, 'done', { writtenAt: timeAt(seconds), checks: 3, starting: [], unseen: [], silent: [] }),
    ]);

  test('records an outage again when it returns after the test write of `verify`', () => {
    const operation = verifiedWithWriteAt(120);
    expect(describeUsers(operation)?.sentence).toBe(`Users are served in ${STANDBY}.`);
    expect(changes(failing, operation)).toMatchObject([{ type: 'users-observed', data: { canWrite: 'none' } }]);
  });
  test('does not record an outage again just because RDS still shows the failover', () => {
    const moving: PlacementScene = { home: 'lost', dns: [STANDBY], writer: null };
    const users = summarizeUsers(buildPlacement({ ...moving, seconds: 100 }));
    expect([users.canWrite, changes(moving, verifiedWithWriteAt(120, users))]).toEqual(['none', []]);
  });
  test('an outage stays recorded when the test write of `verify` came before it', () => {
    const operation = verifiedWithWriteAt(90);
    expect(describeUsers(operation)?.sentence).toBe('Users are not served.');
    expect(changes(failing, operation)).toEqual([]);
  });
});

test('remembers when home last answered after it is lost again', () => {
  expect(buildOperation([seen('impaired', 60), seen('lost', 120)]).home.answeredAt).toBe(timeAt(60));
  expect(buildOperation([seen('lost', 60)]).home.answeredAt).toBeUndefined();
});

test('a planned move records the loss and the recovery of home once each', () => {
  const data = { region: HOME, isLost: true };
  const lost = eventAt({ type: 'region-observed', by: 'muster:reconciler', data }, 100);
  const recorded = (scene: PlacementScene, events: (typeof lost)[]) =>
    changes(scene, approvedOperation(events, buildPlanAndFacts('healthy'))).flatMap((one) =>
      one.type === 'region-observed' ? [one.data] : [],
    );
  expect([recorded({}, []), recorded({ home: 'lost' }, [])]).toEqual([[], [data]]);
  expect([recorded({ home: 'lost' }, [lost]), recorded({}, [lost])]).toEqual([[], [{ ...data, isLost: false }]]);
});

test('home is not recorded as lost while its health check cannot be sent', () => {
  const placement = buildPlacement({ seconds: 200, home: 'lost' });
  const frontDoor = { ...unknown('EMFILE', NO_RESOURCES_CODE), at: placement.at };
  const regions = { ...placement.regions, [HOME]: { ...getRegionPlacement(placement, HOME), frontDoor } };
  for (const verdict of ['healthy', 'impaired'] as const) {
    const operation = approvedOperation([], buildPlanAndFacts(verdict));
    const events = listPlacementEvents(operation, getShop(), { ...placement, regions }, NO_FINDINGS);
    expect(events.filter(({ type }) => type !== 'users-observed')).toEqual([]);
  }
});

describe('missing credentials for the application’s account', () => {
  function observe(result: 'ok' | 'silent'): Placement {
    const placement = buildPlacement({ seconds: 200, home: result === 'ok' ? 'ok' : 'lost' });
    const notAsked = { ...unknown('STS fails', NO_CREDENTIALS_CODE), at: placement.at };
    const home = { ...getRegionPlacement(placement, HOME), cluster: notAsked, services: { web: notAsked } };
    return { ...placement, writer: notAsked, regions: { ...placement.regions, [HOME]: home } };
  }
  const listHomeChanges = (result: 'ok' | 'silent', operation: Operation) =>
    listPlacementEvents(operation, getShop(), observe(result), NO_FINDINGS).filter(
      ({ type }) => type !== 'users-observed',
    );
  const data = { region: HOME, isLost: true };
  const lostWhilePlanned = approvedOperation(
    [eventAt({ type: 'region-observed', by: 'muster:reconciler', data }, 100)],
    buildPlanAndFacts('healthy'),
  );

  test('missing credentials do not count as an API failure in the home region', () => {
    const probes = listRegionProbes(observe('ok'), getShop(), HOME);
    expect(new Set(probes.map(({ result }) => result))).toEqual(new Set(['ok', 'untold']));
  });

  test('without credentials, an unreachable load balancer does not change home’s recorded health', () => {
    for (const operation of [buildOperation(), buildOperation([seen('impaired', 60)]), lostWhilePlanned])
      expect(listHomeChanges('silent', operation)).toEqual([]);
  });

  test('without credentials, a planned move records that an unreachable home cannot be checked', () => {
    const isUnchecked = (result: 'ok' | 'silent', operation: Operation): boolean =>
      listPlacementEvents(operation, getShop(), observe(result), NO_FINDINGS).some(
        (event) => event.type === 'users-observed' && event.data.isHomeUnchecked === true,
      );
    const plannedMove = approvedOperation([], buildPlanAndFacts('healthy'));
    expect(isUnchecked('silent', plannedMove)).toBe(true);
    expect(isUnchecked('ok', plannedMove)).toBe(false);
    expect(isUnchecked('silent', lostWhilePlanned)).toBe(false);
    expect(isUnchecked('silent', buildOperation())).toBe(false);
  });

  test('without credentials, a responding load balancer changes home from `lost` to `impaired`', () => {
    expect(listHomeChanges('ok', buildOperation())).toMatchObject([{ data: { verdict: 'impaired' } }]);
    expect(listHomeChanges('ok', lostWhilePlanned)).toMatchObject([{ data: { isLost: false } }]);
  });
});
