import { beforeEach, describe, expect, test } from 'vitest';
import type { EventData, NewEvent } from '../../../../core/events/events.ts';
import { COMMANDS } from '../../../../core/slack/commands.ts';
import { loadGroupVoteModal } from '../../../../lambdas/groups/vote.ts';
import { handleLock } from '../../../../lambdas/slack/commands/lock.ts';
import { submitPlan } from '../../../../lambdas/slack/commands/submit-plan.ts';
import { handleUnlock } from '../../../../lambdas/slack/commands/unlock.ts';
import type { RequestContext } from '../../../../lambdas/slack/context.ts';
import type { SubmissionPayload } from '../../../../lambdas/slack/slack-payloads.ts';
import { refusalOf } from '../../../../sandbox/rehearsal/refused.ts';
import { buildTestConfig, listRequestEvents, NONCE, OPERATION_ID, timeAt } from '../../../core/fixture.ts';
import { fakeAws, listInputs } from '../../aws.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../../memory-ledger.ts';
import { FORCED_PROMOTE, operationEnded } from '../../reconciler/operations.ts';

const CONFIG = buildTestConfig();
const spec = COMMANDS.find(({ name }) => name === 'promote');
if (spec === undefined) throw new Error('there is the command promote');

let now_s = 60;
let ledger: MemoryLedger;
/** Messages to the channel, and to the person who used the command. */
let channel: string[];
let told: string[];
beforeEach(() => {
  now_s = 60;
  ledger = createMemoryLedger({ now: () => timeAt(now_s) });
  [channel, told] = [[], []];
  for (const { event } of listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts))
    if (event.type === 'operation-drafted')
      ledger.put(ledger.op(OPERATION_ID), { ...event, data: { ...event.data, nonce: NONCE } });
});

const slack = {
  readAccount: async (userId: string) => ({
    ok: true,
    value: { userId, teamIds: ['T0MUSTER1'], isDeactivated: false, isBot: false, isGuest: false },
  }),
  postMessage: async (_: string, { text }: { text: string }) => {
    channel.push(text);
    return { ok: true, value: { channel: 'C', ts: '1' } };
  },
  respond: async (_: string, text: string) => {
    told.push(text);
    return { ok: true, value: null };
  },
};
const context = () =>
  ({
    config: CONFIG,
    environment: { ...ENVIRONMENT, stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster' },
    ledger,
    slack,
  }) as unknown as RequestContext;
const by = (id: string, triggerId: string) =>
  ({ payload: { kind: 'command', triggerId, responseUrl: '' }, person: { id } }) as unknown as Parameters<
    typeof handleLock
  >[2];

const locks = (id: string, reason: string, triggerId = `${id}/${reason}`) =>
  handleLock(context(), { name: 'lock', application: 'shop', reason }, by(id, triggerId));
let commands = 0;
const unlocks = (id: string, personName = '', triggerId = `unlock/${commands++}`) =>
  handleUnlock(context(), { name: 'unlock', application: 'shop', personName }, by(id, triggerId));

/** Ana submits the dialog of the promote. */
async function submits(values: object = {}) {
  const calls = fakeAws({ StartExecution: {} });
  const payload = {
    kind: 'submission',
    user: 'U0ANA',
    ids: { operation: OPERATION_ID, draftNonce: NONCE, shown: 0 },
    values: { region: 'us-west-2', reason: 'home is gone', ...values },
  } as unknown as SubmissionPayload;
  const answer = await submitPlan(context(), spec as never, payload, Date.parse(timeAt(now_s)), loadGroupVoteModal);
  return { answer, started: listInputs(calls, 'StartExecution').length };
}
const eventsOf = (stream: Parameters<MemoryLedger['read']>[0]) =>
  (ledger.streams.get(stream) ?? []).map(({ event }) => event as NewEvent);
const overrideOf = (): EventData['operation-requested']['override'] =>
  eventsOf(ledger.op(OPERATION_ID)).flatMap((event) =>
    event.type === 'operation-requested' ? [event.data.override] : [],
  )[0];

describe('a lock', () => {
  test('a lock set while the request dialog is open requires an override reason', async () => {
    await locks('bo', 'the zone is being moved');
    const first = await submits();
    expect([first.answer, first.started]).toMatchObject([{ response_action: 'update' }, 0]);
    expect(JSON.stringify(first.answer)).toMatch(/the zone is being moved.*"block_id":"override-1"/);
    expect(await submits({ 'override-1': '  ' })).toMatchObject({
      answer: {
        response_action: 'errors',
        errors: { 'override-1': expect.stringMatching(refusalOf('reason-missing')) },
      },
      started: 0,
    });
    await locks('chen', 'freeze');
    expect((await submits({ 'override-1': 'users are down' })).answer).toMatchObject({ response_action: 'update' });
    expect(await submits({ 'override-2': 'users are down' })).toEqual({ answer: null, started: 1 });
    expect(overrideOf()).toMatchObject({ reason: 'users are down', locks: [{ by: 'bo' }, { by: 'chen' }] });
    // Slack delivers the request twice: the first one stands.
    await locks('dee', 'late');
    expect(await submits()).toEqual({ answer: null, started: 1 });
  });

  test('a removed lock does not affect a request', async () => {
    await locks('bo', 'freeze');
    await unlocks('bo');
    expect(await submits()).toEqual({ answer: null, started: 1 });
    expect(overrideOf()).toBeUndefined();
  });

  test('locking during an operation tells the lock’s owner how to abort it', async () => {
    await submits();
    await locks('bo', 'freeze');
    expect(eventsOf(ledger.op(OPERATION_ID)).at(-1)).toMatchObject({
      type: 'application-locked',
      by: 'bo',
      data: { reason: 'freeze' },
    });
    expect(told.join()).toMatch(new RegExp(`${OPERATION_ID}.*/dr abort shop`));
  });

  test('locking after an operation has ended does not mention that operation', async () => {
    await submits();
    ledger.put(ledger.op(OPERATION_ID), operationEnded('declined', 90).event);
    await locks('bo', 'freeze');
    expect(eventsOf(ledger.op(OPERATION_ID)).at(-1)?.type).toBe('operation-ended');
    expect(told.join()).not.toContain(OPERATION_ID);
  });

  test('ledger order decides a race between a lock and a request', async () => {
    let between: (() => void) | undefined = () => {
      between = undefined;
      ledger.put(ledger.lock('shop'), { type: 'lock-set', by: 'bo', data: { reason: 'freeze', command: 'c' } });
    };
    const { streams } = ledger;
    ledger = createMemoryLedger({
      now: () => timeAt(now_s),
      streams,
      at: (point) => (point === 'append' ? between?.() : undefined),
    });
    expect(await submits()).toMatchObject({ answer: { response_action: 'update' }, started: 0 });
    expect(eventsOf(ledger.lock('shop')).map(({ type }) => type)).toEqual(['lock-set']);
    // The request arrives between the read and the write of the lock.
    between = () => {
      between = undefined;
      ledger.put(ledger.lock('shop'), {
        type: 'lock-passed',
        by: 'ana',
        data: { operation: OPERATION_ID, override: null },
      });
    };
    await locks('chen', 'patches');
    expect(told.at(-1)).toMatch(new RegExp(OPERATION_ID));
  });
});

describe('/dr lock and /dr unlock', () => {
  test('lock and unlock are announced once, even if Slack delivers the command twice', async () => {
    await locks('bo', 'x'.repeat(4_000), 't1');
    await locks('bo', 'x'.repeat(4_000), 't1');
    await unlocks('bo', '', 't2');
    await unlocks('bo', '', 't2');
    expect(channel).toHaveLength(2);
    expect(channel[0]?.length).toBeLessThan(1_500);
    expect(eventsOf(ledger.lock('shop'))).toMatchObject([
      { data: { reason: 'x'.repeat(4_000) } },
      { data: { of: 'bo' } },
    ]);
  });

  test('removing someone else’s lock requires naming its owner', async () => {
    await locks('bo', 'freeze');
    await unlocks('ana');
    expect(told.at(-1)).toMatch(refusalOf('lock-of-others', { application: 'shop', who: 'Bo Larsen (bo)' }));
    await unlocks('ana', 'bo');
    expect(channel.at(-1)).toMatch(/<@U0BO>.*Ana Souza.*Bo Larsen/);
    await unlocks('ana', 'bo');
    expect(told.at(-1)).toMatch(refusalOf('not-locked', { application: 'shop' }));
    expect(eventsOf(ledger.lock('shop'))).toHaveLength(2);
  });

  test('`/dr lock` requires a reason', async () => {
    await locks('bo', '');
    expect([told.join(), eventsOf(ledger.lock('shop'))]).toEqual([
      expect.stringMatching(refusalOf('reason-missing')),
      [],
    ]);
  });
});
