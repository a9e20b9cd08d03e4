import { expect, test } from 'vitest';
import type { UsersStayed } from '../../../../core/base/last-writer.ts';
import type { StepId } from '../../../../core/base/step-rules.ts';
import { listStandbyWriteWarnings } from '../../../../core/data/standby-writes.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { isKeepVoidedBy } from '../../../../core/steps/switch-traffic/keep-validity.ts';
import { findStandbyWriteRisk } from '../../../../core/steps/switch-traffic/standby-write-risk.ts';
import { withApiEntrance } from '../../../lambdas/entrances-fixture.ts';
import {
  FORCED_PROMOTE,
  fenceLiftedAt,
  fenceStepDone,
  homeStopped,
  noReturnAt,
  operationEnded,
} from '../../../lambdas/reconciler/operations.ts';
import { approvedOperation, buildTerms, eventAt, getShop, timeAt } from '../../fixture.ts';

type Timed = ReturnType<typeof eventAt>;

const { from: HOME, to: STANDBY } = FORCED_PROMOTE.plan;
const by = 'muster';
const act = { kind: 'set-switch', name: 'db', to: STANDBY } as const;

function seeUsers(routedTo: readonly string[], at_s: number, more = {}): Timed {
  const data = { at: timeAt(at_s), canWrite: 'none', regions: [], routedTo, writer: STANDBY, ...more } as const;
  return eventAt({ type: 'users-observed', by, data }, at_s);
}
const call = (step: StepId, at_s: number): Timed => eventAt({ type: 'step-acting', by, data: { step, act } }, at_s);
const finish = (step: StepId, at_s: number, outcome: 'done' | 'skipped' | 'not-needed' = 'done'): Timed =>
  eventAt({ type: 'step-done', by, data: { step, outcome, detail: '' } }, at_s);
const seeSwitch = (isSet: boolean, more = {}): Timed =>
  eventAt(
    {
      type: 'step-noted',
      by,
      data: { step: 'set-switches', note: { kind: 'switch-seen', name: 'db', isSet }, ...more },
    },
    101,
  );
const promote = (events: readonly Timed[]): Operation =>
  approvedOperation([seeUsers([HOME], 61), noReturnAt(70), ...events], FORCED_PROMOTE);

const EMPTY = { isStandbyEmpty: true };
const SWITCHED = call('set-switches', 100);
const FENCED = fenceStepDone('fenced', 80);
const TRAFFIC_ACCEPTED = [
  call('switch-traffic', 100),
  eventAt({ type: 'step-accepted', by, data: { step: 'switch-traffic', act } }, 300),
];
const FENCED_AGAIN = eventAt({ type: 'fence-acting', by, data: homeStopped(0).event.data as never }, 200);
const HOME_LOST = eventAt({ type: 'home-observed', by, data: { verdict: 'lost', says: '' } }, 200);

test.each<[string, string | undefined, readonly Timed[]]>([
  ['there are no switches', undefined, [finish('set-switches', 100, 'not-needed')]],
  ['users were in the standby for a while', 'traffic', [seeUsers([HOME, STANDBY], 100), seeUsers([HOME], 160)]],
  ['users found no task', undefined, [seeUsers([STANDBY], 100, EMPTY), finish('switch-traffic', 100)]],
  ['a task ran for a while', 'traffic', [seeUsers([STANDBY], 100), seeUsers([STANDBY], 160, EMPTY)]],
  ['the scale-out saw tasks', 'traffic', [seeUsers([STANDBY], 100, EMPTY), finish('scale-out', 110)]],
  ['Muster stood still', 'traffic', [finish('preflight', 80), seeUsers([STANDBY], 9000, EMPTY)]],
  [
    'an event came long after the end',
    'unobserved',
    [
      finish('preflight', 80),
      seeUsers([STANDBY], 100, EMPTY),
      operationEnded('failed', 110),
      fenceLiftedAt(9000, false),
    ],
  ],
  ['the traffic has moved', 'traffic', [finish('switch-traffic', 100)]],
  ['a switch was called, and home is not fenced', 'switch', [fenceStepDone('unreachable', 80), SWITCHED]],
  ['a switch moved by itself', 'switch', [seeSwitch(true)]],
  ['people skipped the switches', 'switch', [finish('set-switches', 100, 'skipped')]],
  ['AWS refused the switch', undefined, [SWITCHED, seeSwitch(false, { refused: act })]],
  ['home was fenced before the switch', undefined, [FENCED, SWITCHED]],
  ['home was fenced after the switch', 'switch', [SWITCHED, fenceStepDone('fenced', 120)]],
  ['home had to be fenced again', 'switch', [FENCED, SWITCHED, FENCED_AGAIN]],
  ['a fenced home was out of sight', 'switch', [FENCED, SWITCHED, HOME_LOST]],
  ['the fence was lifted', 'switch', [FENCED, SWITCHED, fenceLiftedAt(200, false)]],
  ['DNS gave no answer', 'unobserved', [seeUsers([], 100), seeUsers([HOME], 160)]],
  ['a resolver was silent', 'unobserved', [seeUsers([HOME], 100, { hasSilentResolver: true })]],
  ['a change of the traffic was accepted', 'unobserved', TRAFFIC_ACCEPTED],
  ['the promote has ended', 'unobserved', [operationEnded('failed', 200)]],
])('if %s, the risk of users’ writes in the standby is %s', (_, risk, events) => {
  expect(findStandbyWriteRisk(promote(events))).toBe(risk);
});

/** Returns a failback with `keep` that was drafted at second 200. */
function draftKeep(usersStayed?: UsersStayed): Operation {
  const base = promote([]);
  const database = { ...base.plan.database, choice: { kept: 'a', givenUp: 'b' } };
  return {
    ...base,
    plan: { ...base.plan, kind: 'failback', from: STANDBY, to: HOME, database } as Operation['plan'],
    facts: { ...base.facts, lastWriter: { side: 'standby', at: timeAt(70), usersStayed } },
    request: { ...base.request, draftedAt: timeAt(200), requestedAt: undefined },
  };
}

test.each<[string, boolean, readonly Timed[], UsersStayed?]>([
  ['only tries again', false, [call('switch-traffic', 300), seeUsers([HOME], 300)], { workers: [] }],
  ['has failed where it was stuck', false, [operationEnded('failed', 300)], { workers: [] }],
  ['had succeeded before', false, [finish('switch-traffic', 100), operationEnded('succeeded', 110)]],
  ['has lost sight of users since', true, [seeUsers([], 300)], { workers: [] }],
  ['has succeeded since', true, [operationEnded('succeeded', 300)]],
  ['has set the switches since', true, [finish('set-switches', 300)]],
  ['has changed the traffic since', true, TRAFFIC_ACCEPTED],
  ['has seen users arrive since', true, [seeUsers([STANDBY], 300)]],
  ['moved users during the planning', true, [finish('switch-traffic', 198)], { workers: [] }],
  ['has moved a switch that the plan knows nothing of', true, [SWITCHED], { workers: [] }],
  ['has moved a switch that the plan warns of', false, [SWITCHED], { workers: [], writeRisk: 'switch' }],
])('a promote that %s voids a plan with keep: %s', (_, isVoid, events, usersStayed = undefined) => {
  expect(isKeepVoidedBy(draftKeep(usersStayed), promote(events))).toBe(isVoid);
});

test('a move voids neither a requested keep, nor a plan without keep, nor one that keeps its target', () => {
  const [draft, move] = [draftKeep(), promote([operationEnded('succeeded', 300)])];
  const others = [
    { ...draft, request: move.request },
    { ...draft, plan: { ...move.plan, from: STANDBY, to: HOME } },
    { ...draft, plan: { ...draft.plan, from: HOME, to: STANDBY } },
  ];
  expect(others.map((other) => isKeepVoidedBy(other, move))).toEqual([false, false, false]);
});

test('a warning names three workers, and counts the others', () => {
  expect(listStandbyWriteWarnings({ home: HOME, standby: STANDBY }, { workers: [...'abcde'] })).toEqual([
    'The workers a, b, c and 2 more were started in us-west-2.',
  ]);
});

test('users of a further entrance on API Gateway may have moved unseen', () => {
  const app = withApiEntrance(getShop(), {
    standby: { target: `d-1.execute-api.${STANDBY}.amazonaws.com`, zoneId: 'Z1' },
  });
  const operation = approvedOperation([seeUsers([HOME], 61), noReturnAt(70)], FORCED_PROMOTE, buildTerms(app));
  expect(findStandbyWriteRisk(operation)).toBe('unobserved');
});
