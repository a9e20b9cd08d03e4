import { describe, expect, test } from 'vitest';
import type { GlobalClusterMembership } from '../../../../core/aws/topology.ts';
import type { Note } from '../../../../core/events/notes.ts';
import {
  createFenceLiftByTraffic,
  findFenceLiftByWriter,
  hasTrafficPropagated,
} from '../../../../core/operation/fence/lift.ts';
import { buildOperation, FORCED_PROMOTE, timeAt_ms } from '../../../lambdas/reconciler/operations.ts';
import { stepActing } from '../../../lambdas/steps/fixture.ts';
import { PUT_FLAG } from '../../acts.ts';
import { eventAt, getShop, HOME, listMembers, STANDBY } from '../../fixture.ts';

describe('the fence of an application with a database', () => {
  const view = (writer: 'home' | 'standby', behind = '', status = 'available'): GlobalClusterMembership => ({
    status,
    members: listMembers(writer).map((one) =>
      one.region === behind ? { ...one, synchronization: 'pending-resync' } : one,
    ),
  });
  const promoting = {
    status: 'available',
    members: listMembers('standby').map((one) => ({ ...one, mayBePromoting: true as const })),
  };
  const rejoined = { cause: 'rejoined', why: `${HOME} follows the writer in ${STANDBY} again`, restores: false };
  const homeWrites = { cause: 'home-writes', why: expect.stringContaining(`${HOME} is the only`), restores: true };

  test.each<[string, string, GlobalClusterMembership | undefined, boolean, object | undefined]>([
    ['ends without a restore if a stopped home follows', STANDBY, view('standby'), true, rejoined],
    ['stays in force if home follows, but still works', STANDBY, view('standby'), false, undefined],
    ['stays in force if a stopped home does not follow yet', STANDBY, view('standby', HOME), true, undefined],
    ['stays in force if a stopped home may be in a promotion', STANDBY, promoting, true, undefined],
    ['stays in force if the standby contradicts itself', STANDBY, view('home'), true, undefined],
    ['ends with a restore if a stopped home is the writer', HOME, view('home'), true, homeWrites],
    ['ends with a restore if a working home is the writer', HOME, view('home'), false, homeWrites],
    ['stays in force if home denies that it is the writer', HOME, view('standby'), true, undefined],
    ['stays in force while the writer leaves home', HOME, view('home', '', 'failing-over'), true, undefined],
    ['stays in force without a second answer', HOME, undefined, true, undefined],
  ])('the fence %s', (_, writerRegion, writerRegionView, isFenced, expected) => {
    expect(findFenceLiftByWriter(FORCED_PROMOTE.plan, writerRegion, writerRegionView, isFenced)).toEqual(expected);
  });
});

test('without a database, home is restored when users are routed back to it', () => {
  expect(createFenceLiftByTraffic(FORCED_PROMOTE.plan)).toEqual({
    cause: 'users-led-back',
    why: expect.stringContaining(`sent to ${HOME}`),
    restores: true,
  });
});

describe('hasTrafficPropagated', () => {
  const traffic = { ...getShop().traffic, ttl_s: 90 };
  const noted = (note: Note, seconds: number) =>
    eventAt({ type: 'step-noted', by: 'muster:reconciler', data: { step: 'switch-traffic', note } }, seconds);
  const switched = [stepActing('switch-traffic', PUT_FLAG, 100), stepActing('switch-traffic', PUT_FLAG, 200)];

  test.each([
    ['the last call of the step', switched, 200],
    ['that call, whatever else is noted', [...switched, noted({ kind: 'fence-broken' }, 900)], 200],
    ['record sets that were moved later', [...switched, noted({ kind: 'records-moved' }, 900)], 900],
  ])('a traffic change takes the TTL plus three minutes to propagate, counted from %s', (_, events, changed_s) => {
    const hasPropagatedAfter = (seconds: number) =>
      hasTrafficPropagated(buildOperation(events), { traffic }, timeAt_ms(changed_s + seconds));
    expect([270, 271].map(hasPropagatedAfter)).toEqual([false, true]);
  });

  test.each([
    ['an alias’s 60 s', 0, 60],
    ['the TTL that DNS gave', 300, 300],
  ])('%s count, although `ttl_s` is shorter', (_, ttl_s, real_s) => {
    const short = { ...traffic, ttl_s: 10 };
    const answer = noted({ kind: 'new-answer', entrance: traffic.record, ttl_s, words: 'DNS has it' }, 230);
    const hasPropagatedAfter = (seconds: number) =>
      hasTrafficPropagated(
        buildOperation([...switched, answer]),
        { traffic: short },
        timeAt_ms(200 + real_s + seconds),
      );
    expect([180, 181].map(hasPropagatedAfter)).toEqual([false, true]);
  });

  test('traffic counts as propagated immediately if Muster has changed nothing', () => {
    expect(hasTrafficPropagated(buildOperation(), { traffic }, timeAt_ms(10))).toBe(true);
  });
});
