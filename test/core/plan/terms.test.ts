import { describe, expect, test } from 'vitest';
import { evaluateGate, hasQuorum } from '../../../core/approvals/gate.ts';
import { createVotingContext, evaluateQuorum, formatRemainingApprovers } from '../../../core/approvals/quorum.ts';
import { getApprovalRule } from '../../../core/approvals/rule.ts';
import { canRequestCount } from '../../../core/approvals/voters.ts';
import { evaluateVote, type VoteRequest } from '../../../core/approvals/votes.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { getCurrentRound, type Operation } from '../../../core/operation/operation.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import {
  areSameTerms,
  createTerms,
  getApprovedApp,
  hashTerms,
  type Terms,
  toStoredApp,
} from '../../../core/plan/terms.ts';
import { FAILOVER } from '../acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  getShop,
  hashText,
  listRequestEvents,
  NONCE,
  timeAt,
} from '../fixture.ts';

const THEN = buildTestConfig();
const TERMS = createTerms(THEN, 'promote', 'shop');
const from = buildPlanAndFacts('lost', { terms: TERMS });
const { plan, facts } = from;

/** What is deployed afterwards. */
const deployed = (
  change: (raw: { people: Record<string, object>; approvals: object; drills: { rota: string[] } }) => void,
): Config => buildTestConfig((raw) => change(raw as never));
const without = (person: string): Config =>
  deployed(({ people }) => Object.assign(people[person] ?? {}, { approver: false }));
const oneMore = deployed(({ approvals }) => Object.assign(approvals, { promote: { people: 3 } }));

type Votes = Parameters<typeof foldEvents>[1] & object;
const asked = (...votes: Votes): Operation => foldEvents(listRequestEvents(plan, facts, 'ana', TERMS), votes);
const decided: NewEvent = {
  type: 'approval-decided',
  by: 'muster',
  data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
};
const decidedOperation = (...more: Parameters<typeof foldEvents>[0]): Operation =>
  foldEvents(
    [...listRequestEvents(plan, facts, 'ana', TERMS), eventAt(decided, 60), ...more],
    [castVote('bo', 'approve', 50, plan)],
  );
const moved = eventAt(
  {
    type: 'step-acting',
    by: 'step:promote-database',
    data: { step: 'promote-database', act: FAILOVER, noReturn: true },
  },
  70,
);

function state(operation: Operation, of: Config) {
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('no one was asked');
  return evaluateQuorum(createVotingContext(of, operation), round, timeAt(100));
}

describe('approvals across deployments', () => {
  test.each([
    ['an approver was taken out', without('bo')],
    ['one more approval is needed', oneMore],
    [
      'the requester does not count any more',
      deployed(({ approvals }) => Object.assign(approvals, { promote: { people: 2, requesterCounts: false } })),
    ],
    [
      'a whole person is gone',
      deployed(({ people, drills }) => {
        Reflect.deleteProperty(people, 'bo');
        drills.rota = ['ana', 'chen'];
      }),
    ],
  ])('an approval stays valid after a deployment in which %s', (_, today) => {
    expect(hasQuorum(today, decidedOperation())).toBe(true);
    expect(evaluateGate(today, decidedOperation(), 'promote-database', timeAt(100))).toEqual({ do: 'run' });
    expect(evaluateGate(today, decidedOperation(moved), 'switch-traffic', timeAt(200))).toEqual({ do: 'run' });
  });
  test('a deployment that lowers the quorum does not approve an earlier request', () => {
    const alone = foldEvents([...listRequestEvents(plan, facts, 'ana', TERMS), eventAt(decided, 60)]);
    const easier = deployed(({ approvals }) => Object.assign(approvals, { promote: { people: 1 } }));
    expect(hasQuorum(easier, alone)).toBe(false);
  });
});

describe('a deployment while a request awaits approval', () => {
  test('a pending request keeps the approval rule that it began with', () => {
    expect(getApprovalRule(asked()).people).toBe(2);
    expect(state(asked(castVote('bo', 'approve', 50, plan)), oneMore).state).toBe('approved');
    const easier = deployed(({ approvals }) => Object.assign(approvals, { promote: { people: 1 } }));
    expect(state(asked(), easier)).toMatchObject({ state: 'pending', missingCount: 1 });
  });
  test('a vote stops counting when a deployment removes that approver', () => {
    expect(state(asked(castVote('bo', 'approve', 50, plan)), without('bo'))).toMatchObject({
      state: 'pending',
      approverIds: ['ana'],
    });
    expect(state(asked(castVote('bo', 'approve', 50, plan)), without('ana'))).toMatchObject({
      state: 'pending',
      approverIds: ['bo'],
    });
    expect(canRequestCount(without('ana'), asked())).toBe(false);
  });
  test('ignores votes from approvers or Slack accounts that were added after the request', () => {
    const dee = deployed(({ people }) => Object.assign(people['dee'] ?? {}, { approver: true }));
    expect(state(asked(castVote('dee', 'approve', 50, plan)), dee)).toMatchObject({
      state: 'pending',
      approverIds: ['ana'],
    });
    const lent = deployed(({ people }) => {
      Object.assign(people['dee'] ?? {}, { slack: ['U0OTHER'] });
      Object.assign(people['bo'] ?? {}, { slack: ['U0BO', 'U0DEE'] });
    });
    const byDees = castVote('bo', 'approve', 50, plan);
    const data = { ...byDees.event.data, slackUser: 'U0DEE' };
    expect(state(asked({ ...byDees, event: { ...byDees.event, data } as NewEvent }), lent).state).toBe('pending');
  });
  test('the list of remaining approvers excludes anyone added or removed since the request', () => {
    const round = getCurrentRound(asked());
    const names = (of: Config) => round && formatRemainingApprovers(createVotingContext(of, asked()), round);
    expect(names(THEN)).toBe('Bo Larsen, Chen Wei');
    expect(names(without('bo'))).toBe('Chen Wei');
    expect(names(deployed(({ people }) => Object.assign(people['dee'] ?? {}, { approver: true })))).toBe(
      'Bo Larsen, Chen Wei',
    );
  });
});

describe('a button pressed after a deployment', () => {
  const press = (slackUser: string, choice: VoteRequest['choice'], nonce: string | undefined = NONCE): VoteRequest => ({
    slackUser,
    choice,
    round: 1,
    nonce,
    step: choice === 'retry' ? 'verify' : undefined,
    reason: 'because',
  });
  const judged = (of: Config, operation: Operation, request: VoteRequest) => {
    const judgement = evaluateVote(createVotingContext(of, operation), request, timeAt(100));
    return judgement.accepted ? 'accepted' : judgement.refusal.code;
  };
  const dee = deployed(({ people }) => Object.assign(people['dee'] ?? {}, { approver: true }));
  const paused = (...more: Parameters<typeof foldEvents>[0]) =>
    decidedOperation(
      ...more,
      eventAt(
        {
          type: 'step-paused',
          by: 'step:verify',
          data: { step: 'verify', why: 'no', deadline: timeAt(9_000), nonce: NONCE },
        },
        80,
      ),
    );

  test('a removed approver cannot approve or retry', () => {
    expect(judged(without('bo'), asked(), press('U0BO', 'approve'))).toBe('not-an-approver');
    expect(judged(without('bo'), asked(), press('U0CHEN', 'approve'))).toBe('accepted');
    expect(judged(without('bo'), paused(), press('U0BO', 'retry'))).toBe('not-an-approver');
  });
  test('an approver added after the request can only decline or abort', () => {
    expect(judged(dee, asked(), press('U0DEE', 'approve'))).toBe('approver-since');
    expect(judged(dee, paused(), press('U0DEE', 'retry'))).toBe('approver-since');
    expect(judged(dee, asked(), press('U0DEE', 'decline'))).toBe('accepted');
    expect(judged(dee, asked(), press('U0DEE', 'abort'))).toBe('accepted');
  });
  test('a removed approver can still retry a step after the point of no return', () => {
    expect(judged(without('bo'), paused(moved), press('U0BO', 'retry'))).toBe('accepted');
    const pressed = paused(moved).rounds[0]?.votes ?? [];
    expect(pressed).toHaveLength(1);
    const resumed = foldEvents(
      [
        ...listRequestEvents(plan, facts, 'ana', TERMS),
        eventAt(decided, 60),
        moved,
        eventAt(
          {
            type: 'step-paused',
            by: 'step:verify',
            data: { step: 'verify', why: 'no', deadline: timeAt(9_000), nonce: 'n' },
          },
          80,
        ),
      ],
      [castVote('bo', 'approve', 50, plan), castVote('bo', 'retry', 90, plan, { step: 'verify' })],
    );
    expect(evaluateGate(without('bo'), resumed, 'verify', timeAt(100)).do).toBe('resume');
  });
  test('a pending Retry is ignored once its approver is removed', () => {
    const pressed = foldEvents(
      [
        ...listRequestEvents(plan, facts, 'ana', TERMS),
        eventAt(decided, 60),
        eventAt(
          {
            type: 'step-paused',
            by: 'step:verify',
            data: { step: 'verify', why: 'no', deadline: timeAt(9_000), nonce: 'n' },
          },
          80,
        ),
      ],
      [castVote('bo', 'approve', 50, plan), castVote('chen', 'retry', 90, plan, { step: 'verify' })],
    );
    expect(evaluateGate(THEN, pressed, 'verify', timeAt(100)).do).toBe('resume');
    expect(evaluateGate(without('chen'), pressed, 'verify', timeAt(100)).do).toBe('wait');
  });
});

describe('the stored configuration of an operation', () => {
  const led = (target: string): Config =>
    buildTestConfig((raw) => {
      const { traffic } = raw.applications.shop as { traffic: { standby: object } };
      Object.assign(traffic.standby, { target });
    });
  const elsewhere = led('other-usw2.us-west-2.elb.amazonaws.com');

  test('steps use the configuration that was stored with the request', () => {
    expect(getApprovedApp(asked())).toEqual(getShop());
  });
  test('the plan’s hash covers the stored configuration', () => {
    const other = createTerms(elsewhere, 'promote', 'shop');
    const hashes = [TERMS, other, { ...TERMS, rule: { ...TERMS.rule, people: 3 } }, { ...TERMS, approvers: [] }].map(
      (terms: Terms) => hashPlan({ ...plan, terms: hashTerms(terms, hashText) }, hashText),
    );
    expect(new Set(hashes).size).toBe(4);
    expect(plan.terms).toBe(hashTerms(TERMS, hashText));
  });
  test('the stored configuration keeps its hash after a JSON round trip', () => {
    const stored = JSON.parse(JSON.stringify(TERMS)) as Terms;
    expect(areSameTerms(stored, TERMS)).toBe(true);
    expect(hashTerms(stored, hashText)).toBe(plan.terms);
  });
  test('the largest application’s stored configuration fits DynamoDB’s 400 KB item limit', () => {
    const app = getShop();
    const [service] = app.services;
    if (service === undefined) throw new Error('the example has a service');
    const services = Array.from({ length: 50 }, (_, index) => ({ ...service, name: `${'s'.repeat(28)}${index}` }));
    const side = { name: 'n'.repeat(64), group: 'g'.repeat(64), roleName: 'r'.repeat(64) };
    const workers = Array.from({ length: 50 }, (_, index) => {
      return { kind: 'schedule' as const, name: `${'w'.repeat(28)}${index}`, home: side, standby: side };
    });
    const alarms = Array.from({ length: 100 }, () => 'a'.repeat(255));
    const approvers = Array.from({ length: 50 }, (_, index) => ({
      id: `${'p'.repeat(28)}${index}`,
      slack: ['U0123456789', 'U1123456789'],
    }));
    const large: Terms = {
      ...TERMS,
      app: toStoredApp({ ...app, services, workers, verify: { ...app.verify, alarms } }),
      approvers,
    };
    expect(JSON.stringify(large).length).toBeLessThan(120_000);
    expect(JSON.stringify(TERMS).length).toBeLessThan(4_000);
  });
});
