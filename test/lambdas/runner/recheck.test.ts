import { expect, test, vi } from 'vitest';
import type { EventData } from '../../../core/events/events.ts';
import { formatPlainSummary } from '../../../core/slack/messages/root.ts';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER, PUT_FLAG } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  castVote,
  eventAt,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../core/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

const by = 'muster';
const step = 'scale-out';
const pause = (more: Partial<EventData['step-paused']>, at_s = 100) =>
  eventAt(
    { type: 'step-paused', by, data: { step, why: 'it failed', deadline: timeAt(9000), nonce: 'n', ...more } },
    at_s,
  );
const users = (canWrite: 'all' | 'none', at_s: number, region = HOME) =>
  eventAt(
    {
      type: 'users-observed',
      by,
      data: { at: timeAt(at_s), canWrite, regions: [region], routedTo: [region], writer: region },
    },
    at_s,
  );
const home = (verdict: 'lost' | 'impaired') => eventAt({ type: 'home-observed', by, data: { verdict, says: '' } }, 110);

const CRASH = pause({ endsWith: 'function' });
const TIMEOUT = pause({ endsWith: 'observation' });
const GATE = pause({ endsWith: 'observation', isGate: true });
const LOCK = eventAt({ type: 'application-locked', by: 'bo', data: { reason: 'by hand' } }, 105);
const NO_RETURN = eventAt(
  { type: 'step-acting', by, data: { step: 'promote-database', act: FAILOVER, noReturn: true } },
  90,
);
const SECOND_CRASH = [
  CRASH,
  eventAt({ type: 'step-noted', by, data: { step, note: { kind: 'pause-ended' } } }, 120),
  pause({ endsWith: 'function' }, 130),
];

interface Situation {
  readonly events: readonly (typeof CRASH)[];
  readonly at_s?: number;
  readonly checkAge_s?: number;
  readonly isPlanned?: true;
  readonly isAborted?: true;
  readonly isKmsDown?: true;
  readonly traits?: Partial<Step<null, null>>;
}

/** Polls a step once. People approved at second 60, and home is lost unless the move is planned. */
async function poll({ events, at_s = 300, checkAge_s = 0, isPlanned, isAborted, isKmsDown, traits }: Situation) {
  const { plan, facts } = buildPlanAndFacts(isPlanned ? 'healthy' : 'lost');
  const check = eventAt({ type: 'reconciler-ran', by, data: { observedAt: timeAt(at_s - checkAge_s) } }, at_s);
  const votes = [castVote('bo', 'approve', 59, plan), ...(isAborted ? [castVote('bo', 'abort', 110, plan)] : [])];
  const { world } = setUpLedger([...events, check], at_s, votes, listRequestEvents(plan, facts));
  if (isKmsDown) vi.spyOn(world.ledger, 'hasValidMac').mockRejectedValue(new Error('no answer'));
  const question = formatPlainSummary(await requireOperation(world, OPERATION_ID), world.config, timeAt(at_s));

  const perform = vi.fn(async () => undefined);
  const polled: Step<null, null> = {
    definition,
    getTimeLimit_s: () => 600,
    atLimit: 'pause',
    observe: async () => null,
    decide: () => ({ do: 'change', changes: [{ act: PUT_FLAG, action: null }] }),
    perform,
    ...traits,
  };
  const result = await runStep(polled, { operation: OPERATION_ID, step }, world);
  expect(perform).not.toHaveBeenCalled();
  return { result, question, state: (await requireOperation(world, OPERATION_ID)).steps.get(step) };
}

const decide = (decision: ReturnType<Step<null, null>['decide']>) => ({ decide: () => decision });
const finish = (outcome: 'done' | 'unconfirmed') =>
  ({ pollsWhilePaused: true, ...decide({ do: 'done', outcome, detail: '' }) }) as const;

test.each<[string, Situation]>([
  ['its function runs again', { events: [CRASH], at_s: 120 }],
  ['KMS answers again', { events: [pause({ endsWith: 'kms' })] }],
  ['the step could go on', { events: [TIMEOUT] }],
  [
    'it only waits for another step',
    { events: [TIMEOUT], traits: decide({ do: 'wait', why: '', waitsForStep: true }) },
  ],
  ['users have been down for 90 s', { isPlanned: true, events: [CRASH, users('none', 210)] }],
  ['users are in the target', { isPlanned: true, events: [NO_RETURN, CRASH, users('all', 210, STANDBY)] }],
  ['the approval has a fifth of its time left', { events: [CRASH], at_s: 1499 }],
  ['the approval is old, but the writer has moved', { events: [NO_RETURN, CRASH], at_s: 3000 }],
  ['the second pause has lasted 80 s', { events: SECOND_CRASH, at_s: 210 }],
  ['a crashed step would give up without a try', { events: [CRASH], traits: finish('unconfirmed') }],
])('a pause ends, with no consent and no call, if %s', async (_, situation) => {
  const { question, state } = await poll(situation);
  expect(state).toMatchObject({ status: 'running', resumedAt: undefined, retryCount: 0 });
  expect(question).toMatch(/Cause at 23:1\d UTC: it failed.*Muster goes on by itself.*\/dr lock shop/);
});

test.each<[string, Situation, string?]>([
  ['it is under 20 s old', { events: [CRASH], at_s: 119 }, '(until 23:44 UTC). To prevent that, press Abort'],
  ['it is the second, and under 80 s old', { events: SECOND_CRASH, at_s: 209 }],
  ['its obstacle cannot pass', { events: [pause({})] }, 'will not retry by itself.'],
  ['KMS still fails', { events: [pause({ endsWith: 'kms' })], isKmsDown: true }],
  ['the step would wait', { events: [TIMEOUT], traits: decide({ do: 'wait', why: '' }) }],
  ['the step would pause', { events: [TIMEOUT], traits: decide({ do: 'pause', why: '' }) }],
  ['someone has aborted', { events: [CRASH], isAborted: true }],
  ['someone has locked the application', { events: [CRASH, LOCK] }, 'because shop was locked'],
  ['the work is done after a lock', { events: [TIMEOUT, LOCK], traits: finish('done') }],
  ['home is lost at the gate after a lock', { isPlanned: true, events: [GATE, LOCK, home('lost')] }],
  ['the approval is nearly over', { events: [CRASH], at_s: 1800 }, 'the approval is too old'],
  ['a lost home answers', { events: [CRASH, home('impaired'), users('none', 110)] }, 'only if us-east-1 is lost again'],
  ['users are served', { isPlanned: true, events: [CRASH] }, 'only if it sees users down'],
  ['users have failed only briefly', { isPlanned: true, events: [CRASH, users('none', 211)] }],
  ['the outage is over', { isPlanned: true, events: [CRASH, users('none', 110), users('all', 290)] }],
  ['the reconciler has not checked home lately', { events: [CRASH], checkAge_s: 91 }],
  [
    'a crashed step would give up while users are served',
    { isPlanned: true, events: [CRASH], traits: finish('unconfirmed') },
  ],
])('a pause stays if %s', async (_, situation, outlook = '') => {
  const { question, state } = await poll(situation);
  expect(state?.status).toBe('paused');
  expect(question).toContain(outlook);
});

test('a lock that arrives during the observation keeps the pause', async () => {
  const observe: Step<null>['observe'] = ({ ledger }) =>
    ledger.append(ledger.op(OPERATION_ID), () => LOCK.event).then(() => null);
  expect((await poll({ events: [TIMEOUT], traits: { observe } })).state?.status).toBe('paused');
});

test('a paused gate probes the application only every 10 s', async () => {
  const traits = decide({ do: 'pause', why: '' });
  const { result } = await poll({ isPlanned: true, events: [users('none', 70), GATE], at_s: 170, traits });
  expect(result.wait_s).toBe(10);
});

test.each([
  ['what the step observed', {}, 'observation'],
  ['consent', { neverResumes: true }, undefined],
  ['a confirmation', { options: { isQuestion: true } }, undefined],
  ['a call that AWS cancelled', { cancelled: FAILOVER }, undefined],
] as const)('a pause for %s records whether it can pass', async (_, more, endsWith) => {
  const { state } = await poll({ events: [], traits: decide({ do: 'pause', why: '', ...more }) });
  expect([state?.status, state?.pause?.endsWith]).toEqual(['paused', endsWith]);
});
