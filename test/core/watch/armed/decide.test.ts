import { describe, expect, test } from 'vitest';
import { hasQuorum } from '../../../../core/approvals/gate.ts';
import { createVotingContext, evaluateQuorum } from '../../../../core/approvals/quorum.ts';
import type { RecordSetSummary } from '../../../../core/aws/record-sets.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { findConfigWarnings } from '../../../../core/config/warnings.ts';
import type { NewEvent } from '../../../../core/events/events.ts';
import type { RecordedPlacement } from '../../../../core/evidence/placement-history.ts';
import { findOpenVetoWindow, MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import type { PlanFacts } from '../../../../core/plan/plan.ts';
import { createTerms, toStoredApp } from '../../../../core/plan/terms.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { checkRecordSetsOfArmedApp } from '../../../../core/traffic/record/checks.ts';
import {
  type ArmedFacts,
  decideArmedPromote,
  isTransientHold,
  withLastingHoldText,
} from '../../../../core/watch/armed/decide.ts';
import { decideVetoWindow } from '../../../../core/watch/armed/veto-window.ts';
import { findDuePage } from '../../../../lambdas/runner/paging.ts';
import { FAILOVER } from '../../acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  getShop,
  HOME,
  listRequestEvents,
  STANDBY,
  timeAt,
} from '../../fixture.ts';
import { withRegion } from '../../placements.ts';

type Change = NonNullable<Parameters<typeof buildTestConfig>[0]>;
const armedConfig = (change: Change = () => undefined) =>
  buildTestConfig((raw) => {
    const app = raw.applications.shop;
    Object.assign(app, {
      armed: {},
      traffic: { ...(app['traffic'] as object), homeCheckId: '0ca11ed0-0000-4000-a000-00000000000a' },
    });
    change(raw);
  });
const CONFIG = armedConfig();
const APP = getShop(CONFIG);
const TERMS = createTerms(CONFIG, 'promote', 'shop');
const since = { outage: timeAt(-9), homeLost: timeAt(-9) };
const PLANNED = buildPlanAndFacts('lost', { terms: TERMS, topology: { since } });

function check(at_s: number, home: 'silent' | 'ok' = 'silent', change: Partial<Placement> = {}): RecordedPlacement {
  const at = timeAt(at_s);
  const region = (result: 'silent' | 'ok') => ({
    frontDoor: { ...known({ result, detail: '' }), at },
    services: { web: { ...(result === 'ok' ? known({ desired: 1, running: 1 }) : unknown('', 'silent')), at } },
    workers: {},
  });
  const regions = { [HOME]: region(home), [STANDBY]: region('ok') };
  const placement = { at, dns: { ...known([STANDBY]), at }, users: { ...unknown(''), at }, regions, ...change };
  return { placement, lostSince: home === 'silent' ? { [HOME]: timeAt(-100) } : {}, routedWhileUp: [HOME] };
}
const leadingTo = (...regions: string[]) => ({ dns: { ...known(regions), at: timeAt(0) } });
const row = (now_s: number, newest = check(now_s - 3)) => [
  ...[45, 34, 24, 13].map((ago) => check(now_s - ago)),
  newest,
];
const factsAt = (now_s: number, change: Partial<ArmedFacts> = {}): ArmedFacts => ({
  app: APP,
  now: timeAt(now_s),
  placements: row(now_s),
  operations: [],
  locks: [],
  readiness: { passed: ['ttl'], findings: [], told: [] },
  readinessCheckedAt: timeAt(-3_000),
  ...change,
});
const summarize = (decision: { does: string; why?: string }): string => decision.why ?? decision.does;

const ANNOUNCED = eventAt({ type: 'armed-announced', by: 'muster', data: { via: 'page', at: timeAt(7) } }, 7);
const requestBy = (requester: string, from = PLANNED, terms = TERMS) =>
  listRequestEvents(from.plan, from.facts, requester, terms);
const ended = (requester: string, outcome: 'declined' | 'aborted' | 'expired' | 'failed', at_s: number): Operation =>
  foldEvents([
    ...requestBy(requester),
    eventAt({ type: 'operation-ended', by: 'muster', data: { outcome, why: '' } }, at_s),
  ]);
const abortedBy = (identity: string): Operation => ({
  ...ended(MUSTER_IDENTITY, 'aborted', -10),
  abort: { identity, slackUser: identity, reason: '', at: timeAt(-11), clickId: '' },
});
const FAILED = ended(MUSTER_IDENTITY, 'failed', -10);
const FAILED_EARLIER = { ...FAILED, request: { ...FAILED.request, draftedAt: timeAt(-900) } };
const MOVED_EARLIER: Operation = { ...FAILED_EARLIER, noReturn: { how: 'called', act: FAILOVER, at: timeAt(-800) } };
const LOCK = { seq: 1, by: 'ana', at: timeAt(-500), reason: 'a migration' };
const finding = (verdict: 'fail' | 'warn' | 'unknown', since_s = 0) => ({
  readiness: {
    passed: ['ttl' as const],
    findings: [{ checks: [], verdict, id: 'x', what: '', fix: '', since: timeAt(since_s) }],
    told: [],
  },
});

describe('the automatic failover decision', () => {
  test.each<[string, string, Partial<ArmedFacts>]>([
    ['move', 'every condition holds', {}],
    ['move', 'readiness only warns', finding('warn')],
    ['move', 'people let their own request expire', { operations: [ended('ana', 'expired', -10)] }],
    ['move', 'people declined before this outage', { operations: [ended('ana', 'declined', -200)] }],
    ['home-answers', 'the watch has recorded nothing', { placements: [] }],
    ['home-answers', 'there are four checks', { placements: row(0).slice(1) }],
    ['home-answers', 'one check had an answer', { placements: row(0).with(1, check(-34, 'ok')) }],
    ['home-answers', 'the checks are old', { placements: row(-130) }],
    ['home-answers', 'the checks span five seconds', { placements: [5, 4, 3, 2, 1].map((ago) => check(-ago)) }],
    ['checkers-disagree', 'resolvers lead home', { placements: row(0, check(-3, 'silent', leadingTo(HOME))) }],
    [
      'checkers-disagree',
      'one resolver points home',
      { placements: row(0, check(-3, 'silent', leadingTo(HOME, STANDBY))) },
    ],
    [
      'checkers-disagree',
      'resolvers point to neither region',
      { placements: row(0, check(-3, 'silent', leadingTo())) },
    ],
    [
      'checkers-disagree',
      'one resolver times out',
      { placements: row(0, check(-3, 'silent', { hasSilentResolver: true })) },
    ],
    [
      'checkers-disagree',
      'resolvers never pointed home',
      { placements: row(0, { ...check(-3), routedWhileUp: [STANDBY] }) },
    ],
    ['busy', 'an operation runs', { operations: [foldEvents(requestBy('ana'))] }],
    ['locked', 'a person has locked it', { locks: [LOCK] }],
    ['not-ready', 'readiness never ran', { readinessCheckedAt: undefined }],
    ['not-ready', 'readiness has not seen this application', { readiness: { passed: [], findings: [], told: [] } }],
    ['not-ready', 'readiness is two hours old', { readinessCheckedAt: timeAt(-7_200) }],
    ['not-ready', 'a check had no answer before the outage', finding('unknown', -500)],
    ['move', 'a check has had no answer since the outage began', finding('unknown', -50)],
    ['not-ready', 'readiness failed', finding('fail')],
    ['used', 'Muster has asked today', { operations: [ended(MUSTER_IDENTITY, 'expired', -10)] }],
    ['move', 'Muster withdrew its request in the veto window', { operations: [abortedBy(MUSTER_IDENTITY)] }],
    ['move', 'its request failed without a move, and home answered since', { operations: [FAILED_EARLIER] }],
    ['used', 'its request failed in this outage', { operations: [FAILED] }],
    ['used', 'its request failed after the point of no return', { operations: [MOVED_EARLIER] }],
    ['used', 'a person aborted its request', { operations: [abortedBy('ana')] }],
    ['needs-people', 'people declined in this outage', { operations: [ended('ana', 'declined', -10)] }],
    ['needs-people', 'people aborted in this outage', { operations: [ended('ana', 'aborted', -10)] }],
    ['needs-people', 'it is not armed', { app: getShop() }],
  ])('automatic failover decides `%s` when %s', (expected, _, change) => {
    expect(summarize(decideArmedPromote(factsAt(0, change), PLANNED))).toBe(expected);
  });

  const replicaApp = { ...APP, database: { ...APP.database, kind: 'rds-replica' } } as typeof APP;
  test.each<[string, Partial<ArmedFacts>]>([
    ['has not sent all users', {}],
    ['has not sent all users', { operations: [foldEvents(requestBy('ana'))] }],
    ['has locked it', { locks: [LOCK] }],
    ['readiness check of the standby failed', finding('fail')],
    ['in the last 24 hours', { operations: [ended(MUSTER_IDENTITY, 'expired', -10)] }],
    ['always needs people', { app: replicaApp }],
    ['prove nothing', { placements: row(0, { ...check(-3, 'silent', leadingTo(HOME)), routedWhileUp: [] }) }],
  ])('automatic failover explains what else blocks it while DNS still points home: %s', (says, change) => {
    const facts = factsAt(0, { placements: row(0, check(-3, 'silent', leadingTo(HOME))), ...change });
    const decision = decideArmedPromote(facts, PLANNED);
    expect(isTransientHold(decision) && withLastingHoldText(decision, facts)).toEqual({
      does: 'hold',
      why: 'checkers-disagree',
      says: expect.stringContaining(says),
    });
  });

  test('automatic failover may be requested again 24 hours after an expired request', () => {
    const facts = factsAt(86_405, {
      operations: [ended(MUSTER_IDENTITY, 'expired', 10)],
      readinessCheckedAt: timeAt(86_000),
    });
    expect(decideArmedPromote(facts, PLANNED).does).toBe('move');
  });

  const store = (rpo_s: number | null): Partial<PlanFacts> => ({
    data: [{ kind: 's3-bucket', name: 'files', loss: rpo_s === null ? 'not-measured' : 'up-to', rpo_s, how: '' }],
  });
  test.each<[string, string, Partial<PlanFacts>]>([
    ['move', 'a loss at the limit', { expectedLoss_s: known(300), ...store(300) }],
    ['home-answers', 'a home that answers in part', { verdict: 'impaired' }],
    ['loss-unknown', 'no lag', { expectedLoss_s: unknown('CloudWatch is silent') }],
    ['loss-unknown', 'a store that is not measured', store(null)],
    ['loss-too-high', 'too high a lag', { expectedLoss_s: known(300.5) }],
    ['loss-too-high', 'a store that is behind', store(301)],
  ])('automatic failover decides `%s` for a plan with %s', (expected, _, change) => {
    expect(summarize(decideArmedPromote(factsAt(0), { ...PLANNED, facts: { ...PLANNED.facts, ...change } }))).toBe(
      expected,
    );
  });

  test('automatic failover reports unknown data loss if the standby received writes after home stopped answering', () => {
    const writing = buildPlanAndFacts('lost', {
      terms: TERMS,
      topology: { since: { ...since, homeLost: timeAt(-100) } },
    });
    expect(summarize(decideArmedPromote(factsAt(0), writing))).toBe('loss-unknown');
  });

  test('automatic failover never detaches a cluster or promotes a replica, but works without a database', () => {
    const detach = buildPlanAndFacts('lost', { terms: TERMS, topology: { since }, choice: 'detach' });
    expect(summarize(decideArmedPromote(factsAt(0), detach))).toBe('needs-people');
    // The kind answers, whatever the method is called.
    const replica = {
      ...PLANNED.plan,
      database: { ...PLANNED.plan.database, kind: 'rds-replica' },
    } as typeof PLANNED.plan;
    expect(summarize(decideArmedPromote(factsAt(0), { ...PLANNED, plan: replica }))).toBe('needs-people');
    const app = { ...APP, database: { kind: 'none' as const } };
    expect(
      decideArmedPromote(factsAt(0, { app }), buildPlanAndFacts('lost', { app, topology: { database: undefined } }))
        .does,
    ).toBe('move');
  });
});

describe('the veto window of an automatic failover (second 7 to second 70)', () => {
  const judge = (operation: Operation, facts: ArmedFacts, poll = {}): string => {
    const window = findOpenVetoWindow(operation);
    return window === undefined ? 'closed' : summarize(decideVetoWindow(operation, window, facts, poll));
  };
  const open = foldEvents([...requestBy(MUSTER_IDENTITY), ANNOUNCED]);

  test.each<[string, string, ArmedFacts]>([
    ['wait', 'before its end', factsAt(69)],
    ['move', 'at its end', factsAt(70)],
    ['stop', 'if home answers', factsAt(30, { placements: row(30, check(27, 'ok')) })],
    [
      'stop',
      'if it has answered once',
      factsAt(70, {
        placements: row(70, { ...check(67), lostSince: { [HOME]: timeAt(46) } }).with(1, check(36, 'ok')),
      }),
    ],
    [
      'home-answers',
      'after a gap of the watch, in which home gave no answer',
      factsAt(70, { placements: row(-100, { ...check(67), lostSince: { [HOME]: timeAt(67) } }) }),
    ],
    [
      'home-answers',
      'if home could not be checked',
      factsAt(30, { placements: row(30, { ...check(27), lostSince: {} }) }),
    ],
    ['locked', 'at once if a person locks it', factsAt(30, { locks: [LOCK] })],
    ['not-ready', 'if readiness has failed meanwhile', factsAt(70, finding('fail'))],
    ['wait', 'for a late check of the watch', factsAt(100, { placements: row(-30) })],
    ['home-answers', 'if the watch stays away', factsAt(131, { placements: row(-30) })],
    ['not-announced', 'long after the announced time', factsAt(131)],
  ])('the veto window evaluates to `%s` %s', (expected, _, facts) => {
    expect(judge(open, facts)).toBe(expected);
  });

  test('automatic failover does not proceed if home answers or an approver vetoes or extends it', () => {
    expect(judge(open, factsAt(30), { hasHomeAnswered: true })).toBe('stop');
    expect(judge(open, factsAt(70), { isVetoed: true })).toBe('needs-people');
    const extended = foldEvents(
      [...requestBy(MUSTER_IDENTITY), ANNOUNCED],
      [castVote('bo', 'extend', 20, PLANNED.plan)],
    );
    expect(judge(extended, factsAt(70))).toBe('needs-people');
  });

  test('the veto window starts only when the failover is announced', () => {
    expect([60, 70].map((at_s) => judge(foldEvents(requestBy(MUSTER_IDENTITY)), factsAt(at_s)))).toEqual([
      'wait',
      'not-announced',
    ]);
    const late = eventAt({ type: 'armed-announced', by: 'muster', data: { via: 'slack', at: timeAt(40) } }, 42);
    expect([99, 100].map((at_s) => judge(foldEvents([...requestBy(MUSTER_IDENTITY), late]), factsAt(at_s)))).toEqual([
      'wait',
      'move',
    ]);
  });

  test('the automatic failover announcement gives the exact time and has no Extend button', () => {
    const message = renderRootMessage(open, CONFIG, timeAt(8));
    expect(message.text).toContain('Muster moves shop to us-west-2 at 23:15:10 UTC. Press Decline to prevent it.');
    expect(JSON.stringify(message.blocks)).not.toContain('"extend"');
  });

  test('a blocked automatic failover shows the reason and pages the approvers again', () => {
    const paged = eventAt({ type: 'approval-paged', by: 'x', data: { round: 1, stage: 1, stages: 3, why: '' } }, 6);
    const events = [...requestBy(MUSTER_IDENTITY), paged, ANNOUNCED];
    const held = foldEvents(events, [
      castVote(MUSTER_IDENTITY, 'armed', 30, PLANNED.plan, { accepted: false, reason: 'it is locked' }),
    ]);
    expect(judge(held, factsAt(70))).toBe('closed');
    expect(renderRootMessage(held, CONFIG, timeAt(31)).text).toContain(
      'Muster does not move it by itself: it is locked.',
    );
    const due = (operation: Operation) => findDuePage(operation, TERMS.rule, Date.parse(timeAt(31)))?.stage;
    expect([due(foldEvents(requestBy(MUSTER_IDENTITY))), due(foldEvents(events)), due(held)]).toEqual([
      1,
      undefined,
      2,
    ]);
  });
});

describe('approval verification for an automatic failover', () => {
  const decided = (round: number): NewEvent => ({
    type: 'approval-decided',
    by: 'muster',
    data: { round, decision: 'approved', by: [MUSTER_IDENTITY], votes: { seq: 0, mac: '' } },
  });
  const passes = (events: ReturnType<typeof requestBy>, votes: ReturnType<typeof requestBy>, round = 1): boolean =>
    hasQuorum(CONFIG, foldEvents([...events, eventAt(decided(round), 200)], votes));
  const announced = [...requestBy(MUSTER_IDENTITY), ANNOUNCED];
  const armedVote = castVote(MUSTER_IDENTITY, 'armed', 70, PLANNED.plan);
  const detach = buildPlanAndFacts('lost', { terms: TERMS, choice: 'detach' });

  test('accepts Muster’s automatic vote after the announced veto window ends', () => {
    expect(passes(announced, [armedVote])).toBe(true);
  });

  test.each([
    ['before the end of the window', announced, castVote(MUSTER_IDENTITY, 'armed', 69, PLANNED.plan)],
    ['without an announcement', requestBy(MUSTER_IDENTITY), armedVote],
    ['on a person’s request', [...requestBy('dee'), ANNOUNCED], armedVote],
    [
      'of an application that is not armed',
      [...requestBy(MUSTER_IDENTITY, PLANNED, { ...TERMS, app: toStoredApp(getShop()) }), ANNOUNCED],
      armedVote,
    ],
    ['for another plan', announced, castVote(MUSTER_IDENTITY, 'armed', 70, detach.plan)],
    [
      'for a detach',
      [...requestBy(MUSTER_IDENTITY, detach), ANNOUNCED],
      castVote(MUSTER_IDENTITY, 'armed', 70, detach.plan),
    ],
    ['in a person’s name', announced, castVote('dee', 'armed', 70, PLANNED.plan)],
  ])('rejects an automatic vote %s', (_, events, cast) => {
    expect(passes(events, [cast])).toBe(false);
  });

  test('rejects an automatic vote in a second approval round', () => {
    const { planHash } = foldEvents(announced);
    const data = { round: 2, planHash, deadline: timeAt(900), why: 'again', nonce: 'n' };
    const again = eventAt({ type: 'approval-asked', by: 'step:preflight', data }, 80);
    expect(
      passes([...announced, again], [castVote(MUSTER_IDENTITY, 'armed', 190, PLANNED.plan, { round: 2 })], 2),
    ).toBe(false);
  });

  test('an automatic failover needs two human approvals to start before the veto window ends', () => {
    const states = [['ana'], ['ana', 'bo']].map((people) => {
      const operation = foldEvents(
        announced,
        people.map((id) => castVote(id, 'approve', 20, PLANNED.plan)),
      );
      return operation.rounds.map(
        (round) => evaluateQuorum(createVotingContext(CONFIG, operation), round, timeAt(21)).state,
      );
    });
    expect(states).toEqual([['pending'], ['approved']]);
  });
});

describe('the setting `armed`', () => {
  test('`armed` defaults to a 60 s veto window and a 300 s data loss limit', () => {
    expect(APP.armed).toEqual({ veto_s: 60, maxLoss_s: 300 });
  });

  const inShop =
    (values: object): Change =>
    (raw) =>
      Object.assign(raw.applications.shop, values);
  test.each<[RegExp, Change]>([
    [/armed\.veto_s.*30.*900/s, inShop({ armed: { veto_s: 29 } })],
    [/armed\.maxLoss_s/, inShop({ armed: { maxLoss_s: 3_601 } })],
    [/armed.*watch: false/s, inShop({ watch: false })],
    [/armed.*homeCheckId/s, inShop({ traffic: getShop().traffic })],
    [/armed.*first wave of the group all/s, (raw) => Object.assign(raw, { groups: { all: [['blog'], ['shop']] } })],
  ])('rejects an invalid `armed` configuration with the error %s', (message, change) => {
    expect(() => armedConfig(change)).toThrow(message);
  });

  test('warns that `armed` has no effect with a read replica', () => {
    const replica = armedConfig(
      inShop({ database: { kind: 'rds-replica', home: 'shop-a', standby: 'shop-b', maxLoss_s: 30 } }),
    );
    expect(findConfigWarnings(replica)).toMatchObject([
      { path: ['applications', 'shop', 'armed'], fix: expect.stringContaining('waits for people') },
    ]);
    expect(findConfigWarnings(CONFIG)).toEqual([]);
  });

  test('automatic failover requires DNS records that send users to the standby only after a failed health check', () => {
    const traffic = CONFIG.applications['blog']?.traffic;
    if (traffic?.strategy !== 'record') throw new Error('the blog has the strategy record');
    const set = (side: 'home' | 'standby', routing?: string, healthCheckId?: string): RecordSetSummary => ({
      ...{ name: traffic.record, type: 'A', target: traffic[side].target, setIdentifier: side },
      ...{ routing, healthCheckId },
    });
    const count = (...sets: RecordSetSummary[]): number => checkRecordSetsOfArmedApp(traffic, sets).length;
    expect(count(set('home', 'failover PRIMARY', 'id'), set('standby', 'failover SECONDARY'))).toBe(0);
    expect(count(set('home', 'weight 100', 'id'), set('standby', 'weight 0'))).toBe(0);
    expect(count(set('home', 'failover PRIMARY'), set('standby', 'failover SECONDARY'))).toBe(1);
    expect(count(set('home', undefined, 'id'))).toBe(1);
    const page = { ...set('standby', 'failover SECONDARY'), target: 'page.example.net' };
    expect(count(set('home', 'failover PRIMARY', 'id'), page)).toBe(1);
    expect(count(set('home', 'weight 90', 'id'), set('standby', 'weight 10'))).toBe(1);
  });
});

test('a further name that leads home holds the promote only while it answers there', () => {
  const split = { ...leadingTo(HOME, STANDBY), entrances: { mainRegions: [STANDBY], namesAtHome: ['api'] } };
  const decideWith = (change: Partial<Placement>) =>
    summarize(decideArmedPromote(factsAt(0, { placements: row(0, check(-3, 'silent', change)) }), PLANNED));
  const answeringEntrance = { record: 'api', mayServe: false };
  const { regions } = withRegion(check(-3, 'silent').placement, HOME, { answeringEntrance });
  expect([decideWith(split), decideWith({ ...split, regions })]).toEqual(['move', 'home-answers']);
});
