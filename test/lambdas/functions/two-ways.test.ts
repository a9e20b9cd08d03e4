import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createVotingContext, evaluateQuorum } from '../../../core/approvals/quorum.ts';
import type { EventData } from '../../../core/events/events.ts';
import { getCurrentRound } from '../../../core/operation/operation.ts';
import { createTerms } from '../../../core/plan/terms.ts';
import type { InboundRequest } from '../../../core/slack/inbound.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { encodeSubmissionForm } from '../../../lambdas/slack/encode-requests.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  listRequestEvents,
  NONCE,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import './handler-world.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { type Keys, playFunctions, playNetwork, signedBySlack, typed } from '../ways-in.ts';

const CHEN = 'arn:aws:iam::111122223333:user/chen';
const CONFIG = buildTestConfig((raw) => {
  Object.assign((raw['people'] as Record<string, object>)['chen'] ?? {}, { aws: [CHEN] });
});
Object.assign(globalThis, { MUSTER_CONFIG: CONFIG });

const { handler: approve } = await import('../../../lambdas/functions/approve.ts');
const { handler: api } = await import('../../../lambdas/functions/api.ts');

let ledger: MemoryLedger;
const keyOf = (id: string, arn: string) => ({ accessKeyId: id, secretAccessKey: `of ${id}`, arn });
const KEYS: Keys = {
  ANA: keyOf('ANA', CONFIG.people['ana']?.aws?.[0] ?? ''),
  BO: keyOf('BO', CONFIG.people['bo']?.aws?.[0] ?? ''),
  CHEN: keyOf('CHEN', CHEN),
  EVE: keyOf('EVE', 'arn:aws:iam::111122223333:user/eve'),
};

vi.useFakeTimers({ toFake: ['Date'] });
afterAll(() => void vi.useRealTimers());
afterEach(() => vi.restoreAllMocks());
beforeEach(() => {
  vi.setSystemTime(timeAt(60));
  const users = Object.values(CONFIG.people).flatMap(({ slack }) => slack);
  playNetwork(KEYS, CONFIG.slack.team_id, users, ['U0CHEN']);
  ledger = createMemoryLedger({ now: () => new Date().toISOString() });
  playFunctions((inbound: InboundRequest) => approve(inbound), ledger);
  const terms = createTerms(CONFIG, 'promote', 'shop');
  const { plan, facts } = buildPlanAndFacts('lost', { terms });
  // Dee may ask and not approve: two others are needed.
  for (const { event } of listRequestEvents(plan, facts, 'dee', terms)) ledger.put(ledger.op(OPERATION_ID), event);
});

const ANSWERS = { 'To confirm': 'us-west-2', 'Type yes': 'yes' };
const byTerminal = (who: string, text = `approve ${OPERATION_ID}`) => typed(api, KEYS, who, text, ANSWERS);

function bySlack(user: string) {
  const metadata = JSON.stringify({ kind: 'approve', operation: OPERATION_ID, round: 1, nonce: NONCE });
  const submitted = { viewId: `V-${user}`, callbackId: 'confirm', metadata, values: { region: 'us-west-2' } };
  const sender = { user, team: CONFIG.slack.team_id, appId: CONFIG.slack.app_id };
  return approve({ kind: 'submission', signed: signedBySlack(encodeSubmissionForm(submitted, sender)) });
}

async function state() {
  const world: StepDependencies = {
    config: CONFIG,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: Date.now,
    createNonce: () => 'n',
  };
  const operation = await requireOperation(world, OPERATION_ID);
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('people are asked');
  return evaluateQuorum(createVotingContext(CONFIG, operation), round, timeAt(100));
}

const votes = (): EventData['vote'][] =>
  (ledger.streams.get(ledger.vote(OPERATION_ID)) ?? []).flatMap(({ event }) =>
    event.type === 'vote' ? [event.data] : [],
  );
const accepted = () => votes().filter((vote) => vote.accepted);

describe('approvals by Slack and by the command line', () => {
  test('a Slack approval and a CLI approval together reach the quorum', async () => {
    expect(await bySlack('U0ANA')).toBeNull();
    expect(await state()).toMatchObject({ state: 'pending', approverIds: ['ana'] });
    const answer = await byTerminal('BO');
    expect(answer).toMatchObject({ status: 0, said: expect.any(String) });
    expect(await state()).toMatchObject({ state: 'approved', by: ['ana', 'bo'] });
  });

  test('one person who approves in Slack and the CLI counts once', async () => {
    expect(await bySlack('U0ANA')).toBeNull();
    expect(await byTerminal('ANA')).toMatchObject({
      status: 1,
      said: expect.stringMatching(refusalOf('already-voted')),
    });
    expect(await bySlack('U0ANA2')).toMatchObject({ response_action: expect.anything() });
    expect(await state()).toMatchObject({ state: 'pending', approverIds: ['ana'], missingCount: 1 });
  });

  test('simultaneous Slack and CLI approvals count once per person', async () => {
    await Promise.all([bySlack('U0ANA'), byTerminal('ANA')]);
    expect(accepted()).toHaveLength(1);
    expect(await state()).toMatchObject({ state: 'pending', approverIds: ['ana'] });
    await Promise.all([bySlack('U0ANA2'), byTerminal('BO')]);
    expect(accepted().map(({ identity }) => identity)).toEqual(['ana', 'bo']);
    expect(await state()).toMatchObject({ state: 'approved' });
  });
});

describe('votes from the CLI', () => {
  test('a replayed CLI request adds no vote', async () => {
    const { sent } = await byTerminal('BO');
    const before = votes();
    const userArn = KEYS['BO']?.arn;
    for (const body of sent) await api({ body, requestContext: { authorizer: { iam: { userArn: userArn ?? '' } } } });
    expect(votes()).toEqual(before);
    expect(before).toMatchObject([{ identity: 'bo', slackUser: userArn, accepted: true }]);
  });

  test('a CLI caller cannot vote under another person’s identity', async () => {
    const { sent } = await byTerminal('BO');
    const eve = await api({
      body: sent[0] ?? '',
      requestContext: { authorizer: { iam: { userArn: KEYS['EVE']?.arn ?? '' } } },
    });
    expect(eve.statusCode).toBe(403);
    // A request that Eve signs under Ana’s name is Eve’s.
    const posed = { ...KEYS, EVE: { ...keyOf('EVE', ''), arn: KEYS['ANA']?.arn ?? '' } };
    expect(await typed(api, posed, 'EVE', `approve ${OPERATION_ID}`, ANSWERS)).toMatchObject({ status: 1 });
    expect(votes().map(({ identity }) => identity)).toEqual(['bo']);
  });

  test('the CLI refuses votes from Slack guests and unlisted people', async () => {
    expect(await byTerminal('CHEN')).toMatchObject({
      status: 1,
      said: expect.stringMatching(refusalOf('guest-or-bot')),
    });
    expect(await byTerminal('EVE')).toMatchObject({ status: 1, said: expect.stringContaining('user/eve') });
    expect(votes()).toEqual([]);
  });

  test('one decline from the CLI rejects the request and records the reason', async () => {
    expect(await byTerminal('BO', `decline ${OPERATION_ID} home is back`)).toMatchObject({ status: 0 });
    expect(await state()).toEqual({ state: 'declined', by: ['bo'], reason: 'home is back' });
  });

  test.each(['retry', 'skip'])('the CLI’s `%s` shows why the step paused and requires confirmation', async (choice) => {
    const paused = { step: 'scale-out', why: 'the tasks do not start', deadline: timeAt(9_000), nonce: NONCE };
    ledger.put(ledger.op(OPERATION_ID), { type: 'step-paused', by: 'step:scale-out', data: paused } as never);
    const left = await typed(api, KEYS, 'BO', `${choice} ${OPERATION_ID}`);
    expect(left).toMatchObject({ status: 1, said: expect.stringContaining('tasks') });
    expect(votes()).toEqual([]);
    expect(await typed(api, KEYS, 'BO', `${choice} ${OPERATION_ID}`, { ...ANSWERS, Why: 'they run' })).toMatchObject({
      status: 0,
    });
    expect(accepted()).toMatchObject([{ choice, step: 'scale-out', identity: 'bo' }]);
  });
});
