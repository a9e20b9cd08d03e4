import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import { countTargetChecks, NO_TASK_CODE } from '../../../../core/plan/health/count-checks.ts';
import type { HealthAnswer, Placement } from '../../../../core/plan/placement/placement.ts';
import { getShop } from '../../fixture.ts';
import { buildCountedPlacement, HOME, STANDBY, withRegion } from '../../placements.ts';

const app: ApplicationConfig = { ...getShop(), verify: { ...getShop().verify, needsWriter: true } };
const REJECTED: HealthAnswer = { result: 'failing', detail: 'HTTP 404', isRejected: true, checks: { ok: 0, of: 10 } };

const rejectIn = (placement: Placement, region: string, answer = REJECTED): Placement =>
  withRegion(placement, region, { frontDoor: { ...known(answer), at: placement.at } });

test.each([STANDBY, HOME])('no missing writer excuses a 404 in %s while the other region passes', (to) => {
  expect(countTargetChecks(app, rejectIn(buildCountedPlacement(10, 10), to), to)).toEqual(known({ ok: 0, of: 10 }));
});

test.each([0, 5])('a 404 that may be meant for Muster stops no rescue while home passes %i of 10 checks', (count) => {
  expect(countTargetChecks(app, rejectIn(buildCountedPlacement(count, 10), STANDBY), STANDBY).known).toBe(false);
});

test.each([
  ['a step that adds capacity', { steps: { capacity: {} } }, false],
  ['a step before users move', { steps: { ready: {} } }, false],
  ['a step after users are served', { steps: { served: {} } }, true],
  ['a function’s switch', { switches: [{ kind: 'function' }] }, false],
  ['a name’s switch', { switches: [{ kind: 'route53-name' }] }, true],
])('a 404 counts only if the move cannot repair it: %s', (_, keys, isCounted) => {
  const placement = rejectIn(buildCountedPlacement(10, 10), STANDBY);
  expect(countTargetChecks({ ...app, ...keys } as ApplicationConfig, placement, STANDBY).known).toBe(isCounted);
});

test('without tasks, the load balancer’s 404 counts, and that of a proxy does not', () => {
  const warm = buildCountedPlacement(10, 10);
  const services = { web: { ...known({ desired: 0, running: 0 }), at: warm.at } };
  const isCounted = (answer: HealthAnswer): boolean =>
    countTargetChecks(app, rejectIn(withRegion(warm, STANDBY, { services }), STANDBY, answer), STANDBY).known;
  expect([isCounted({ ...REJECTED, isRejectedByBalancer: true }), isCounted(REJECTED)]).toEqual([true, false]);
});

test('tasks that are being stopped count as none', () => {
  const warm = buildCountedPlacement(10, 10);
  const services = { web: { ...known({ desired: 0, running: 1 }), at: warm.at } };
  const answer: HealthAnswer = { result: 'failing', detail: 'HTTP 503', checks: { ok: 0, of: 10 } };
  const placement = rejectIn(withRegion(warm, STANDBY, { services }), STANDBY, answer);

  expect(countTargetChecks(getShop(), placement, STANDBY)).toMatchObject({ known: false, code: NO_TASK_CODE });
});
