import { expect, test } from 'vitest';
import { findLastRegistration } from '../../../../lambdas/compute/ecs/last-registration.ts';
import { timeAt } from '../../../core/fixture.ts';

test('a service without tasks shows when its last one was registered', () => {
  const events = ['deregistered', 'registered', 'registered'].map((verb, index) => ({
    message: `(service web) ${verb} 1 targets in (target-group shop)`,
    createdAt: new Date(timeAt(-index)),
  }));
  expect(findLastRegistration({ desiredCount: 6, runningCount: 0, events })).toEqual({ lastRegisteredAt: timeAt(-1) });
  const scaledIn = { desiredCount: 0, runningCount: 0, events: events.toReversed() };
  expect(findLastRegistration(scaledIn)).toEqual({ lastRegisteredAt: timeAt(-1) });
  expect(findLastRegistration({ desiredCount: 6, runningCount: 1, events })).toEqual({});
});
