import { describe, expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import type { FenceObservation } from '../../../../core/events/fence.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { scaleOutWithLateFence } from '../../../../lambdas/steps/scale-out/fence-completion.ts';
import {
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  getShop,
  HOME,
  observedService,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { buildStepContext, listActingEvents, listDecidedActs, stepDone } from '../fixture.ts';

/** `orders` is a worker service. */
const app = getShop(
  buildTestConfig((raw) => {
    Object.assign((raw.applications.shop['services'] as object[])[1] ?? {}, { worker: true });
  }),
);
const from = buildPlanAndFacts('healthy', { app });
const idle = { region: STANDBY, min: 0, desired: 0, running: 0, healthy: 0 };
const services = [
  known(observedService({ ...idle, name: 'web' })),
  known(observedService({ ...idle, name: 'orders' })),
];
type HomeWorker = FenceObservation['services'][number];
const atHome = (desired: number, running: number): HomeWorker => ({
  ok: true,
  value: observedService({ region: HOME, name: 'orders', min: desired, desired, running }),
});
const silent = { ok: false, failure: { kind: 'silent', text: 'no answer' } } as const;

function decide(
  homeWorker: HomeWorker,
  { isHomeLost = false, seconds = 150, events = [] as ReturnType<typeof listActingEvents> } = {},
) {
  const context = buildStepContext('scale-out', seconds, {
    from,
    app,
    events: [stepDone('fence', 100, 'unconfirmed', { fence: 'unreachable' }), ...events],
  });
  const lostRegion = isHomeLost ? { region: HOME, since: timeAt(80) } : undefined;
  const operation = {
    ...context.operation,
    request: { ...context.operation.request, terms: buildTerms(app) },
    lostRegion,
  };
  const homeFence = { listeners: [], services: [homeWorker], workers: [] };
  return scaleOutWithLateFence.decide({ services, homeFence }, { ...context, operation } as StepContext);
}
const listTargets = (decision: ReturnType<typeof decide>) =>
  listDecidedActs(decision).map((act) =>
    act.kind === 'set-capacity' ? `${act.service.name} in ${act.region}` : act.kind,
  );

describe('scale-out after an unconfirmed fence', () => {
  test.each([false, true])(
    'stops home’s worker service before starting the standby’s (home lost: %s)',
    (isHomeLost) => {
      expect(listTargets(decide(atHome(3, 3), { isHomeLost }))).toEqual([`web in ${STANDBY}`, `orders in ${HOME}`]);
    },
  );

  test('starts the standby’s worker service once home’s has stopped', () => {
    expect(listTargets(decide(atHome(0, 0)))).toContain(`orders in ${STANDBY}`);
  });

  test('when home’s ECS is unreachable, starts worker services only if home is lost', () => {
    expect(listTargets(decide(silent, { isHomeLost: true }))).toContain(`orders in ${STANDBY}`);
    expect(listTargets(decide(silent))).toEqual([`web in ${STANDBY}`]);
  });

  test('waits for a lost home’s draining workers only until the fence’s time limit', () => {
    const events = listActingEvents('scale-out', decide(atHome(3, 3)), 150);
    const startsWorker = (seconds: number, isHomeLost: boolean) =>
      listTargets(decide(atHome(0, 1), { isHomeLost, seconds, events })).includes(`orders in ${STANDBY}`);
    expect([startsWorker(200, true), startsWorker(300, true), startsWorker(300, false)]).toEqual([false, true, false]);
  });
});
