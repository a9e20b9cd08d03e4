import { createHmac } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Refusal } from '../../../core/base/refusals.ts';
import type { Result } from '../../../core/base/result.ts';
import type { SlackAccount } from '../../../core/base/slack-account.ts';
import { createStreamNames } from '../../../core/base/streams.ts';
import type { SignedRequest } from '../../../core/slack/inbound.ts';
import {
  acquireLockOrFindHolder,
  ensureLockHolderExecution,
  findLockHolder,
} from '../../../lambdas/flows/operation-lock.ts';
import { type RequestInput, requestOperation } from '../../../lambdas/flows/request.ts';
import { loadOperation } from '../../../lambdas/ledger/ledger.ts';
import type { RequestContext } from '../../../lambdas/slack/context.ts';
import type { SlackFailure, SlackResult } from '../../../lambdas/slack/slack.ts';
import { buildTestConfig, listRequestEvents, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { FORCED_PROMOTE, operationEnded } from '../reconciler/operations.ts';

const environment = {
  ...ENVIRONMENT,
  secretIds: { signing: 's', botToken: 'b', selfTest: 't' },
  stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster',
};
const NOW_S = 1_800_000_000;
const SLACK_KEY = 'a-signing-secret-of-slack-000000';
const OWN_KEY = 'the-key-of-the-self-test-0000000';
const CONFIG = buildTestConfig();

/** Nothing that was believed before is believed here. */
let verifyRequest: typeof import('../../../lambdas/slack/context.ts').verifyRequest;
let identifyPerson: typeof import('../../../lambdas/slack/context.ts').identifyPerson;
let checkApproverGroup: typeof import('../../../lambdas/slack/context.ts').checkApproverGroup;
beforeEach(async () => {
  vi.resetModules();
  ({ verifyRequest, identifyPerson, checkApproverGroup } = await import('../../../lambdas/slack/context.ts'));
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe('a signed request', () => {
  const typed = (more: Readonly<Record<string, string>> = {}): string =>
    new URLSearchParams({
      command: '/dr',
      text: 'status shop',
      user_id: 'U0ANA',
      team_id: 'T0MUSTER1',
      api_app_id: 'A0MUSTER1',
      channel_id: 'C',
      trigger_id: '1.2',
      ...more,
    }).toString();
  const signed = (body: string, key = SLACK_KEY, at_s = NOW_S): SignedRequest => ({
    body,
    timestamp: String(at_s),
    signature: `v0=${createHmac('sha256', key).update(`v0:${at_s}:${body}`).digest('hex')}`,
  });
  const secrets: Readonly<Record<string, string>> = { s: SLACK_KEY, b: 'xoxb-token', t: OWN_KEY };
  const open = (
    request: SignedRequest,
    answer: FakeAwsAnswer = ({ SecretId }: { SecretId: string }) => ({ SecretString: secrets[SecretId] }),
  ) => {
    const calls = fakeAws({ GetSecretValue: answer });
    return verifyRequest(CONFIG, environment, request, NOW_S * 1000 + 999).then(
      ({ payload, selfTest }) => ({ payload, selfTest, why: undefined, calls }),
      (error: Error) => ({ payload: undefined, selfTest: undefined, why: error.message, calls }),
    );
  };
  const selfTest = typed({ user_id: 'self-test', text: 'self-test' });

  test('a request signed by Slack is accepted without reading the self-test key', async () => {
    const { payload, selfTest, calls } = await open(signed(typed()));
    expect([payload?.user, selfTest]).toEqual(['U0ANA', undefined]);
    expect(listInputs(calls, 'GetSecretValue')).toEqual([{ SecretId: 's' }, { SecretId: 'b' }]);
  });
  test.each<[string, SignedRequest, RegExp]>([
    ['by an unknown key', signed(typed(), 'another'), /not Slack’s, or too old/],
    ['by an empty key', signed(typed(), ''), /not Slack’s, or too old/],
    ['and changed afterwards', { ...signed(typed()), body: typed({ text: 'abort shop' }) }, /not Slack’s, or too old/],
    [
      'and cut short',
      { ...signed(typed()), signature: signed(typed()).signature.slice(0, -1) },
      /not Slack’s, or too old/,
    ],
    ['five minutes and a second ago', signed(typed(), SLACK_KEY, NOW_S - 301), /too old/],
    ['for another time', { ...signed(typed()), timestamp: String(NOW_S - 1) }, /too old/],
    ['without a time', { ...signed(typed()), timestamp: 'now' }, /too old/],
    ['for another app', signed(typed({ api_app_id: 'A0OTHER' })), /another app or team \(A0OTHER,/],
    ['for another team', signed(typed({ team_id: 'T0OTHER' })), /another app or team \(.*, T0OTHER\)/],
    ['in another form', signed('nonsense'), /does not know/],
    ['by the self-test, and asking for something else', signed(typed(), OWN_KEY), /no self-test/],
    ['by the self-test, in a person’s name', signed(typed({ text: 'self-test' }), OWN_KEY), /no self-test/],
  ])('rejects a request that was signed %s', async (_, request, why) => {
    const { payload, why: said } = await open(request);
    expect([payload, said]).toEqual([undefined, expect.stringMatching(why)]);
  });
  test('a self-test request is recognized only when signed with the self-test key', async () => {
    expect((await open(signed(selfTest, OWN_KEY))).selfTest).toMatchObject({ kind: 'start' });
    expect((await open(signed(selfTest))).selfTest).toBeUndefined();
  });
  test('a request signed five minutes ago is accepted', async () => {
    expect((await open(signed(typed(), SLACK_KEY, NOW_S - 300))).payload?.user).toBe('U0ANA');
  });
  test('request verification needs the signing secret but not the bot token', async () => {
    const without =
      (id: string): FakeAwsAnswer =>
      ({ SecretId }: { SecretId: string }) =>
        SecretId === id ? timeoutError() : { SecretString: secrets[SecretId] };
    expect((await open(signed(typed()), without('b'))).payload?.user).toBe('U0ANA');
    vi.resetModules();
    ({ verifyRequest } = await import('../../../lambdas/slack/context.ts'));
    expect((await open(signed(typed()), without('s'))).payload).toBeUndefined();
  });
});

describe('caller authorization', () => {
  const well: SlackAccount = {
    userId: 'U0BO',
    teamIds: ['T0MUSTER1'],
    isDeactivated: false,
    isBot: false,
    isGuest: false,
  };
  const down: SlackFailure = { kind: 'slack-down', why: 'HTTP 503' };
  const context = (info: () => SlackResult<SlackAccount>, group?: () => SlackResult<readonly string[]>) => {
    const slack = {
      readAccount: vi.fn(async () => info()),
      listUserGroupMembers: vi.fn(async () => group?.() ?? { ok: true, value: [] }),
    };
    const of = group === undefined ? CONFIG : { ...CONFIG, slack: { ...CONFIG.slack, approverGroup: 'S0GROUP' } };
    return {
      slack,
      context: { config: of, environment, slack, ledger: createStreamNames('us-west-2') } as unknown as RequestContext,
    };
  };
  const ok = <T>(value: T): SlackResult<T> => ({ ok: true, value });
  const codeOf = (said: Result<unknown, Refusal>): string => (said.ok ? 'may' : said.failure.code);

  test.each<[string, string, 'listed' | 'approver', SlackResult<SlackAccount>, string, number]>([
    ['an approver', 'U0BO', 'approver', ok(well), 'may', 1],
    ['a person who is no approver', 'U0DEE', 'approver', ok(well), 'not-an-approver', 0],
    ['a listed person when no approver is required', 'U0DEE', 'listed', ok(well), 'may', 1],
    ['an unlisted user', 'U0X', 'listed', ok(well), 'not-listed', 0],
    ['a guest', 'U0BO', 'approver', ok({ ...well, isGuest: true }), 'guest-or-bot', 1],
    ['a bot', 'U0BO', 'approver', ok({ ...well, isBot: true }), 'guest-or-bot', 1],
    ['an account that was closed', 'U0BO', 'approver', ok({ ...well, isDeactivated: true }), 'guest-or-bot', 1],
    ['an account of another team', 'U0BO', 'approver', ok({ ...well, teamIds: ['T0OTHER'] }), 'wrong-team', 1],
    [
      'an account that Slack does not confirm',
      'U0BO',
      'approver',
      { ok: false, failure: down },
      'person-unverified',
      1,
    ],
  ])('identifyPerson decides whether to authorize %s', async (_, user, role, info, expected, lookUps) => {
    const { slack, context: of } = context(() => info);
    expect(codeOf(await identifyPerson(of, user, role))).toBe(expected);
    expect(slack.readAccount).toHaveBeenCalledTimes(lookUps);
  });
  test('a successful identity check is cached for a minute, and a failed one is not', async () => {
    vi.useFakeTimers({ now: NOW_S * 1000, toFake: ['Date'] });
    let info: SlackResult<SlackAccount> = { ok: false, failure: down };
    const { slack, context: of } = context(() => info);
    const asked = async () => codeOf(await identifyPerson(of, 'U0BO', 'approver'));
    expect(await asked()).toBe('person-unverified');
    info = ok(well);
    expect([await asked(), await asked()]).toEqual(['may', 'may']);
    expect(slack.readAccount).toHaveBeenCalledTimes(2);
    vi.setSystemTime(NOW_S * 1000 + 60_000);
    info = ok({ ...well, isDeactivated: true });
    expect(await asked()).toBe('guest-or-bot');
  });
  test.each<[string, SlackResult<readonly string[]>, string]>([
    ['is a member', ok(['U0ANA', 'U0BO']), 'may'],
    ['is not a member', ok(['U0ANA']), 'not-in-group'],
    ['cannot be looked up because Slack is down', { ok: false, failure: down }, 'person-unverified'],
    [
      'cannot be looked up because of a rate limit',
      { ok: false, failure: { kind: 'rate-limited', retry_s: 30 } },
      'person-unverified',
    ],
    [
      'is in a group that is not there',
      { ok: false, failure: { kind: 'rejected', code: 'no_such_subteam', why: '' } },
      'person-unverified',
    ],
  ])('checks the Slack approver group when the user %s', async (_, members, expected) => {
    const { context: of } = context(
      () => ok(well),
      () => members,
    );
    expect((await checkApproverGroup(of, 'U0BO'))?.code ?? 'may').toBe(expected);
  });
  test('a new member of the group can vote at once, and a known member is not looked up again', async () => {
    let members: readonly string[] = ['U0ANA'];
    const { slack, context: of } = context(
      () => ok(well),
      () => ok(members),
    );
    expect((await checkApproverGroup(of, 'U0BO'))?.code).toBe('not-in-group');
    members = ['U0ANA', 'U0BO'];
    expect([await checkApproverGroup(of, 'U0BO'), await checkApproverGroup(of, 'U0BO')]).toEqual([
      undefined,
      undefined,
    ]);
    expect(slack.listUserGroupMembers).toHaveBeenCalledTimes(2);
  });
});

describe('the lock of an application', () => {
  const OTHER = 'promote-shop-20261120-2315-0000';
  const world = (at: Parameters<typeof createMemoryLedger>[0]['at'] = () => undefined) => {
    const ledger = createMemoryLedger({ now: () => timeAt(10), at });
    for (const { event } of listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts))
      ledger.put(ledger.op(OPERATION_ID), event);
    const context = { config: CONFIG, environment, ledger, slack: {} } as unknown as RequestContext;
    const held = (operation: string) =>
      ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
    const started = () =>
      (ledger.streams.get(ledger.app('shop')) ?? []).map(({ event }) =>
        event.type === 'operation-started' ? event.data.operation : '',
      );
    /** Requests a new draft, with no Slack in the world. */
    const request = async (id: string, change: Partial<RequestInput> = {}) => {
      const [first] = ledger.streams.get(ledger.op(id)) ?? [];
      if (first === undefined)
        for (const { event } of listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts).slice(0, 1))
          ledger.put(ledger.op(id), event);
      const draft = await loadOperation(ledger, id);
      if (draft === undefined) throw new Error('it is drafted');
      const input = { requester: 'ana', shownRevision: 0, region: 'us-west-2', reason: 'r', ...change };
      return requestOperation({ config: CONFIG, environment, ledger }, draft, input, Date.parse(timeAt(60)));
    };
    return { ledger, context, held, started, request };
  };
  test('acquiring an application’s lock is idempotent', async () => {
    const { context, started } = world();
    expect([
      await acquireLockOrFindHolder(context, 'shop', OPERATION_ID, 'ana'),
      await acquireLockOrFindHolder(context, 'shop', OPERATION_ID, 'ana'),
    ]).toEqual([undefined, undefined]);
    expect(started()).toEqual([OPERATION_ID]);
    expect((await findLockHolder(context, 'shop'))?.id).toBe(OPERATION_ID);
    expect(await findLockHolder(context, 'blog')).toBeUndefined();
  });
  test('an application’s lock cannot be acquired until the running operation ends', async () => {
    const { context, started, held, ledger } = world();
    held(OPERATION_ID);
    expect((await acquireLockOrFindHolder(context, 'shop', OTHER, 'bo'))?.id).toBe(OPERATION_ID);
    ledger.put(ledger.op(OPERATION_ID), operationEnded('declined', 100).event);
    expect(await findLockHolder(context, 'shop')).toBeUndefined();
    expect([await acquireLockOrFindHolder(context, 'shop', OTHER, 'bo'), started()]).toEqual([
      undefined,
      [OPERATION_ID, OTHER],
    ]);
  });
  test('a lock held by an operation that is not in the ledger counts as free', async () => {
    const { context, held } = world();
    held('promote-shop-20261120-2313-ffff');
    expect([
      await findLockHolder(context, 'shop'),
      await acquireLockOrFindHolder(context, 'shop', OPERATION_ID, 'ana'),
    ]).toEqual([undefined, undefined]);
  });
  test('the first of two concurrent requests gets the application’s lock', async () => {
    let isDone = false;
    const of = world((point) => {
      if (isDone || point !== 'append') return;
      isDone = true;
      of.held(OPERATION_ID);
    });
    expect((await acquireLockOrFindHolder(of.context, 'shop', OTHER, 'bo'))?.id).toBe(OPERATION_ID);
    expect([isDone, of.started()]).toEqual([true, [OPERATION_ID]]);
  });
  test('a request is locked and recorded before its execution starts', async () => {
    const { request, started, ledger } = world();
    ledger.streams.set(ledger.op(OPERATION_ID), (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).slice(0, 1));
    const order: unknown[] = [];
    fakeAws({
      StartExecution: () => {
        order.push(started(), (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).at(-1)?.event.type);
        return {};
      },
    });
    expect([await request(OPERATION_ID), await request(OPERATION_ID)]).toEqual([
      { kind: 'started' },
      { kind: 'started' },
    ]);
    expect(order.slice(0, 2)).toEqual([[OPERATION_ID], 'operation-requested']);
    expect((ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).map(({ event }) => event.type)).toEqual([
      'operation-drafted',
      'operation-requested',
    ]);
  });
  test('a request releases the lock and starts nothing if the plan changes concurrently', async () => {
    let isChanged = false;
    const { request, ledger, context } = world((point) => {
      if (isChanged || point !== 'append') return;
      isChanged = true;
      const choices = [
        { choice: 'proposed', plan: FORCED_PROMOTE.plan, planHash: 'another', facts: FORCED_PROMOTE.facts },
      ] as const;
      ledger.put(ledger.op(OTHER), { type: 'draft-seen-again', by: 'muster', data: { choices, isNews: true } });
    });
    const calls = fakeAws({ StartExecution: {} });
    expect(await request(OTHER)).toMatchObject({ kind: 'refused', refusal: { code: 'draft-gone' } });
    expect((await loadOperation(ledger, OTHER))?.request.requestedAt).toBeUndefined();
    expect([calls, await findLockHolder(context, 'shop')]).toEqual([[], undefined]);
  });
  test('a request is refused while another operation holds the lock', async () => {
    const { request, held } = world();
    held(OPERATION_ID);
    const calls = fakeAws({ StartExecution: {} });
    expect(await request(OTHER)).toMatchObject({
      kind: 'refused',
      refusal: { code: 'already-running' },
      lockHolderId: OPERATION_ID,
    });
    expect(calls).toEqual([]);
  });
  test('a request is refused if its execution has already ended', async () => {
    fakeAws({ StartExecution: clientError('ExecutionAlreadyExists'), DescribeExecution: { status: 'FAILED' } });
    expect(await world().request(OPERATION_ID)).toMatchObject({ kind: 'refused', refusal: { code: 'draft-gone' } });
  });
  test.each<[Partial<RequestInput>, object]>([
    [{ requester: 'bo' }, { refusal: { code: 'not-your-dialog' } }],
    [{ region: 'us-east-1' }, { field: 'region' }],
    [{ reason: ' ' }, { field: 'reason' }],
    [{ choice: 'detach' }, { refusal: { code: 'draft-gone' } }],
    [{ shownRevision: 1 }, { kind: 'unread' }],
    [{ override: undefined }, { kind: 'unread', locks: [{ reason: 'freeze' }] }],
    [{ override: { seq: 0, reason: 'home is gone' } }, { kind: 'unread' }],
    [{ override: { seq: 1, reason: '' } }, { field: 'override' }],
  ])('an invalid request with %j does not acquire the lock', async (change, expected) => {
    const { request, started, ledger } = world();
    ledger.put(ledger.lock('shop'), { type: 'lock-set', by: 'bo', data: { reason: 'freeze', command: 'c' } });
    const override = { seq: 1, reason: 'home is gone' };
    expect(await request(OTHER, { override, ...change })).toMatchObject(expected);
    expect(started()).toEqual([]);
    fakeAws({ StartExecution: {} });
    expect(await request(OTHER, { override })).toEqual({ kind: 'started' });
  });
  test('the lock holder’s execution is restarted only if its operation was requested', async () => {
    const { context, held } = world();
    held(OPERATION_ID);
    const calls = fakeAws({ StartExecution: {} });
    const holder = await findLockHolder(context, 'shop');
    if (holder === undefined) throw new Error('it is held');
    await ensureLockHolderExecution(context, { ...holder, request: { ...holder.request, requestedAt: undefined } });
    expect(calls).toEqual([]);
    await ensureLockHolderExecution(context, holder);
    expect(listInputs(calls, 'StartExecution')).toMatchObject([{ name: OPERATION_ID }]);
  });
});
