import { describe, expect, test } from 'vitest';
import { createVotingContext } from '../../../core/approvals/quorum.ts';
import { evaluateVote } from '../../../core/approvals/votes.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { MUSTER_IDENTITY } from '../../../core/operation/armed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findExcessLossAtCall } from '../../../core/steps/promote-database/loss-at-call.ts';
import { findArmedObjection } from '../../../lambdas/runner/armed-approval.ts';
import { pageIfArmedPromoteWaits } from '../../../lambdas/watch/armed/page.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  approvedOperation,
  buildTestConfig,
  castVote,
  foldEvents,
  HOME,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../core/fixture.ts';
import { textContaining } from '../../core/text-containing.ts';
import { type FakeAwsAnswer, fakeAws, listInputs, serverError } from '../aws.ts';
import { API, withApiEntrance } from '../entrances-fixture.ts';
import {
  APP,
  APPROVED,
  CONFIG,
  createWorld,
  event,
  finish,
  HOME_IP,
  PLANNED,
  type Timed,
  useLostHome,
  type World,
} from '../watch/armed/fixture.ts';
import { fakeNetwork } from '../web.ts';

useLostHome();

const VOTES = [castVote('bo', 'approve', 20, PLANNED.plan), castVote(MUSTER_IDENTITY, 'armed', 70, PLANNED.plan)];

describe('automatic approvals', () => {
  const object = (events: readonly Timed[] = [], wasHomeJustChecked?: boolean) => {
    fakeAws();
    const operation = foldEvents([...APPROVED, ...events], VOTES);
    return finish(findArmedObjection({ now_ms: 0, configuredApp: APP, operation }, wasHomeJustChecked));
  };
  const HOME_IS_BACK = { why: textContaining(HOME), isHomeBack: true };
  const ANSWERED = event('home-observed', { verdict: 'impaired', says: '' }, 80);
  const ASKED = event(
    'approval-asked',
    { round: 2, planHash: foldEvents(APPROVED).planHash, deadline: timeAt(900), why: '', nonce: 'n' },
    80,
  );

  test('an automatic approval stays valid while home is unreachable and DNS points to the standby', async () => {
    expect(await object()).toBeUndefined();
  });

  test.each<[string, Timed, object]>([
    ['home has answered once', ANSWERED, HOME_IS_BACK],
    ['people were asked', ASKED, { why: textContaining('people were asked') }],
    [
      'a person has locked the application',
      event('application-locked', { reason: '' }, 80),
      { why: textContaining('locked') },
    ],
  ])('an automatic approval lapses permanently if %s', async (_, one, objection) => {
    expect([await object([one]), await object([one], true)]).toEqual([objection, objection]);
  });

  test.each([{}, { healthUrl: undefined }])(
    'a further name that leads home objects only while it answers there: %o',
    async (change) => {
      fakeAws();
      const { ask, resolve } = fakeNetwork;
      const context = {
        now_ms: 0,
        configuredApp: withApiEntrance(APP, change),
        operation: foldEvents(APPROVED, VOTES),
      };
      fakeNetwork.resolve = (resolver, name, type) =>
        name === API || name.includes(HOME) ? [HOME_IP] : resolve(resolver, name, type);
      expect(await finish(findArmedObjection(context))).toBeUndefined();
      fakeNetwork.ask = (sent) => (sent.servername === API ? { status: 404 } : ask(sent));
      expect(await finish(findArmedObjection(context))).toEqual({ ...HOME_IS_BACK, homeAnswer: expect.anything() });
    },
  );

  test('an automatic approval lapses if the home region answers a fresh health probe', async () => {
    fakeNetwork.ask = () => ({ status: 503 });
    expect([await object([], true), fakeNetwork.sent]).toEqual([undefined, []]);
    expect(await object()).toEqual({ ...HOME_IS_BACK, homeAnswer: expect.anything() });
  });

  test.each<[string, readonly string[], readonly string[] | Error]>([
    ['one leads home', ['8.8.8.8'], [HOME_IP]],
    ['all lead home', APP.verify.resolvers, [HOME_IP]],
    ['one is silent', ['8.8.8.8'], new Error('queryA ETIMEOUT')],
    ['all are silent', APP.verify.resolvers, new Error('queryA ETIMEOUT')],
  ])(
    'an automatic approval lapses unless every DNS resolver points to the standby: %s',
    async (_, resolvers, answer) => {
      const { resolve } = fakeNetwork;
      fakeNetwork.resolve = (resolver, name, type) =>
        resolvers.includes(resolver) && name === APP.traffic.record ? answer : resolve(resolver, name, type);
      expect(await object()).toEqual({ why: textContaining('resolvers', STANDBY) });
    },
  );

  const LOST_AGAIN = event('home-observed', { verdict: 'lost', says: '' }, 800);
  function foldFailing(events: readonly Timed[]): Operation {
    const error = event('step-looked', { step: 'promote-database', says: '', isChangeFailing: true }, 78);
    const noReturn = { how: 'called', act: FAILOVER, at: timeAt(75) } as const;
    return { ...foldEvents([...APPROVED, error, ...events], VOTES), noReturn, standingNoReturns: [noReturn] };
  }
  const RETURNED = foldFailing([ANSWERED, LOST_AGAIN]);

  test.each<[string, Operation, number, boolean]>([
    ['is lost again for a minute', RETURNED, 860, true],
    ['is lost again for less', RETURNED, 859, false],
    ['still answers', foldFailing([ANSWERED]), 860, false],
    ['answered before any call', foldEvents([...APPROVED, ANSWERED, LOST_AGAIN], VOTES), 860, false],
    ['has other data stores', { ...RETURNED, facts: { ...RETURNED.facts, data: [{} as never] } }, 860, false],
  ])('whether the approval outlasts the return of a home that %s', async (_, operation, at_s, isValid) => {
    fakeAws();
    const objection = await finish(
      findArmedObjection({ configuredApp: APP, operation, now_ms: Date.parse(timeAt(at_s)) }),
    );
    expect(objection).toEqual(isValid ? undefined : HOME_IS_BACK);
  });

  test.each([
    [known({ lag_ms: 0, age_s: 410 }), undefined],
    [known({ lag_ms: 0, age_s: 10 }), textContaining('still works')],
    [unknown('no data point'), textContaining('may be lost')],
  ])('after a return, the database must have replicated until home was lost again, and no longer: %#', (lag, why) => {
    expect(findExcessLossAtCall(RETURNED, lag, timeAt(1200))).toEqual(why);
  });

  test.each([
    [['ana', 'bo'], { accepted: true }],
    [['ana'], { refusal: { code: 'would-end-move' } }],
  ])('only an approver of the application may stop the tries by declining: %j', (approvers, expected) => {
    const ballot = createVotingContext(
      { ...CONFIG, applications: { shop: { ...APP, approvers } } },
      foldFailing([ASKED]),
    );
    const request = {
      slackUser: 'U0BO',
      choice: 'decline',
      round: 2,
      nonce: 'n',
      step: undefined,
      reason: 'no',
    } as const;
    expect(evaluateVote(ballot, request, timeAt(90))).toMatchObject(expected);
  });

  test('a human approval does not lapse when the home region answers', async () => {
    const decided = event(
      'approval-decided',
      { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      90,
    );
    expect(await object([ANSWERED, ASKED, decided])).toBeUndefined();
    expect(
      await findArmedObjection({ now_ms: 0, configuredApp: APP, operation: approvedOperation([ANSWERED]) }),
    ).toBeUndefined();
  });
});

describe('paging for a paused automatic failover', () => {
  const paused = (step: 'verify' | 'scale-out', at_s: number) =>
    event('step-paused', { step, why: 'it takes too long', deadline: timeAt(900), nonce: 'n' }, at_s);
  function createPausedWorld(of = CONFIG, pauses = [paused('scale-out', 80)]): World {
    const world = createWorld(200, [...APPROVED, ...pauses], of);
    world.put(world.ledger.vote(OPERATION_ID), ...VOTES);
    return world;
  }
  /** Returns the topic and the incident of each page. */
  async function page(world: World, Publish: FakeAwsAnswer = {}) {
    const calls = fakeAws({ Publish });
    await pageIfArmedPromoteWaits(world, ['promote-shop-20261120-2314-0000', OPERATION_ID]);
    return listInputs(calls, 'Publish').map(({ TopicArn, Message }) => [
      TopicArn,
      JSON.parse(JSON.parse(String(Message)).https).AlarmName,
    ]);
  }
  const incident = (nth: number) => [[CONFIG.paging?.topicArn, `${OPERATION_ID}-waits-${nth}`]];

  test('a paused automatic failover pages once, and again only for a later, separate pause', async () => {
    const world = createPausedWorld();
    world.put(world.ledger.view(OPERATION_ID), event('message-posted', { channel: 'C', ts: '1' }, 7));
    expect([await page(world), await page(world)]).toEqual([incident(1), []]);
    world.put(world.ledger.op(OPERATION_ID), paused('verify', 90));
    expect(await page(world)).toEqual([]);
    world.put(world.ledger.op(OPERATION_ID), paused('scale-out', 150));
    expect([await page(world), await page(world)]).toEqual([incident(2), []]);
  });

  test('two simultaneously paused steps cause only one page', async () => {
    const world = createPausedWorld(CONFIG, [paused('scale-out', 80), paused('verify', 80)]);
    expect(await page(world)).toEqual(incident(1));
    world.put(world.ledger.op(OPERATION_ID), paused('verify', 150));
    expect(await page(world)).toEqual([]);
  });

  test('a page about a paused failover is retried after SNS fails', async () => {
    const world = createPausedWorld();
    expect([await page(world, serverError()), await page(world)]).toEqual([incident(1), incident(1)]);
  });

  const DISARMED = buildTestConfig();
  test('a pause page requires a paused step and `armed`', async () => {
    expect(await page(createPausedWorld(CONFIG, []))).toEqual([]);
    expect(await page(createPausedWorld(DISARMED))).toEqual([]);
  });
});
