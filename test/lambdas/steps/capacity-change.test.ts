import { afterEach, expect, test, vi } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { findCapacityGap } from '../../../lambdas/steps/capacity-change.ts';
import { observeStandbyServices, setStandbyCapacity } from '../../../lambdas/steps/prewarm/step.ts';
import { scaleTest } from '../../../lambdas/steps/scale-test/step.ts';
import { eventAt } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { listActingEvents, listChanges } from './fixture.ts';
import { buildObserveContext } from './observe-context.ts';

afterEach(() => vi.restoreAllMocks());

const fakeIdleStandby = (RegisterScalableTarget: FakeAwsAnswer) =>
  fakeAws({
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 1, runningCount: 1 }] },
    DescribeScalableTargets: { ScalableTargets: [{ MinCapacity: 1, MaxCapacity: 2 }] },
    UpdateService: {},
    RegisterScalableTarget,
  });
const toTimed = (events: readonly NewEvent[]) => events.map((event) => eventAt(event, 101));

test.each([
  ['pass', {}, 'AWS lets Muster'],
  ['fail', clientError('ValidationException'), 'ValidationException'],
  ['not-measured', timeoutError(), 'did not answer'],
])(
  'a drill without a scale-up registers the current scaling bounds again (result `%s`)',
  async (result, answer, words) => {
    const calls = fakeIdleStandby(answer);
    const { context, written } = buildObserveContext('scale-test', 100);
    const seen = await observeStandbyServices(context);
    for (const { action } of listChanges(scaleTest.decide(seen, context))) await scaleTest.perform(action, context);
    const { services } = context.app;
    expect(listInputs(calls, 'RegisterScalableTarget')).toMatchObject(
      services.map(() => ({ MinCapacity: 1, MaxCapacity: 2 })),
    );
    expect(listInputs(calls, 'UpdateService')).toEqual([]);
    const later = buildObserveContext('scale-test', 130, { events: toTimed(written()) }).context;
    const checks = services.map(() => ({ result, says: expect.stringContaining(words) }));
    expect(scaleTest.decide(seen, { ...later, app: { ...later.app, drill: undefined } })).toMatchObject({
      do: 'done',
      data: { checks },
    });
  },
);

test('scale-out reports the AWS error when scaling bounds are refused', async () => {
  fakeIdleStandby(clientError('ValidationException'));
  const { context, written } = buildObserveContext('scale-out', 100);
  const [[web], [seen]] = [context.app.services, await observeStandbyServices(context)];
  if (web === undefined || !seen?.known) throw new Error('the shop has no service');
  const changes = [findCapacityGap(web, seen.value, web.active, undefined).change ?? []].flat();
  for (const { action } of changes) await setStandbyCapacity(action, context, 'scale-out');
  const events = [...listActingEvents('scale-out', { do: 'change', changes }, 100), ...toTimed(written())];
  const { state, operation } = buildObserveContext('scale-out', 102, { events }).context;
  expect(findCapacityGap(web, seen.value, web.active, state, operation).boundsProblem).toContain('ValidationException');
});
