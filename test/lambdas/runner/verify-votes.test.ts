import { expect, test } from 'vitest';
import type { Stream } from '../../../core/base/streams.ts';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { getStreamHead, serializeEvent } from '../../../core/ledger/chain.ts';
import { promoteDatabase as definition } from '../../../core/steps/promote-database/definition.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { recordRoundIfDecided } from '../../../lambdas/runner/round.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step, StepChange } from '../../../lambdas/runner/step.ts';
import { FAILOVER, PUT_FLAG } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';

const from = buildPlanAndFacts();
const APPROVED = 'approval-decided';
const CHANGES: readonly StepChange<string>[] = [{ action: 'x', act: FAILOVER, noReturn: true }];

/** A step with one call to make; what it called. */
function mover(changes = CHANGES) {
  const called: string[] = [];
  const step: Step<null, string> = {
    definition,
    getTimeLimit_s: () => 3600,
    atLimit: 'pause',
    observe: async () => null,
    decide: () => (called.length > 0 ? { do: 'wait', why: 'it moves' } : { do: 'change', changes }),
    perform: async (action) => {
      called.push(action);
    },
  };
  return { step, called };
}

interface Setting {
  readonly requester?: string;
  readonly votes?: readonly NewEvent[];
  readonly isGenuine?: (record: LedgerRecord) => Promise<boolean>;
}

/** Asked, voted on and decided by the runner itself, 60 s after the draft. */
async function decided({ votes = [castVote('bo', 'approve', 59, from.plan).event], isGenuine }: Setting = {}) {
  let seconds = 0;
  const now = (): string => timeAt(seconds);
  const ledger = createMemoryLedger({ now, ...(isGenuine === undefined ? {} : { isGenuine }) });
  for (const { event } of listRequestEvents(from.plan, from.facts)) ledger.put(ledger.op(OPERATION_ID), event);
  for (const event of votes) ledger.put(ledger.vote(OPERATION_ID), event);
  const world = {
    config: buildTestConfig(),
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: () => Date.parse(now()),
    createNonce: () => 'n0nce',
  } satisfies StepDependencies;
  seconds = 60;
  const run = async (at_s: number, of = mover()) => {
    seconds = at_s;
    const before = ledger.streams.get(ledger.op(OPERATION_ID))?.length ?? 0;
    const result = await runStep(of.step, { operation: OPERATION_ID, step: definition.id }, world);
    const said = (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).slice(before).map(({ event }) => event);
    const paused = said.flatMap((event) => (event.type === 'step-paused' ? [event.data.why] : []));
    return { result, called: of.called, said: said.map(({ type }) => type), paused };
  };
  return { ledger, world, run };
}

const of = (ledger: MemoryLedger, stream: Stream): readonly LedgerRecord[] => ledger.streams.get(stream) ?? [];

/** As an attacker with write access to the table, but without the key. */
function rewrite(ledger: MemoryLedger, stream: Stream, seq: number, change: (event: LedgerRecord['event']) => object) {
  const records = of(ledger, stream).map((record) => {
    if (record.event.seq !== seq) return record;
    const event = { ...record.event, ...change(record.event) } as LedgerRecord['event'];
    return { event, body: serializeEvent(event), mac: record.mac };
  });
  ledger.streams.set(stream, records);
}

test('an irreversible call is made if every vote of the quorum was signed', async () => {
  const { run } = await decided();
  const { called, said } = await run(70);
  expect(called).toEqual(['x']);
  expect(said).toEqual([APPROVED, 'step-started', 'step-acting', 'step-accepted']);
});

test('a forged vote pauses the step before any irreversible call', async () => {
  const { ledger, run } = await decided({ votes: [] });
  ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 59, from.plan).event, 'of a forger');
  const { called, said, paused } = await run(70);
  expect(called).toEqual([]);
  expect(said).toEqual([APPROVED, 'step-started', 'step-paused']);
  expect(paused[0]).toMatch(/vote#us-west-2#.*event 1.*npx --no-install muster ledger verify/);
  expect(of(ledger, ledger.abort(OPERATION_ID))).toEqual([]);
});

test.each([
  ['signed', undefined, 'done'],
  ['forged', 'of a forger', 'stop'],
])('a step that the ledger shows as done still verifies a %s vote', async (_, key, status) => {
  const { ledger, run } = await decided({ votes: [] });
  ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 59, from.plan).event, key);
  const data = { step: definition.id, outcome: 'done', detail: '' } as const;
  ledger.put(ledger.op(OPERATION_ID), { type: 'step-done', by: 'muster', data }, key);
  const { step, called } = mover();
  expect((await run(70, { step: { ...step, needsVerifiedVotes: true }, called })).result.status).toBe(status);
});

test('Retry pauses the step again while a vote is still forged', async () => {
  const { ledger, run } = await decided({ votes: [] });
  ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 59, from.plan).event, 'of a forger');
  await run(70);
  ledger.put(ledger.vote(OPERATION_ID), castVote('chen', 'retry', 80, from.plan, { step: 'promote-database' }).event);
  expect((await run(81)).said).toEqual(['step-resumed']);
  const again = await run(82);
  expect([again.called, again.said]).toEqual([[], ['step-paused']]);
});

test.each<[string, (ledger: MemoryLedger) => void, RegExp]>([
  [
    'who asked, whose request is one of the votes',
    (ledger) =>
      rewrite(ledger, ledger.op(OPERATION_ID), 1, ({ data }) => ({
        data: { ...data, requester: 'chen', requesterSlack: 'U0CHEN' },
      })),
    /op#us-west-2#.*event 1/,
  ],
  [
    'whose vote it was',
    (ledger) =>
      rewrite(ledger, ledger.vote(OPERATION_ID), 1, ({ data }) => ({
        data: { ...data, identity: 'chen', slackUser: 'U0CHEN' },
      })),
    /vote#us-west-2#.*event 1/,
  ],
  [
    'the head of the votes in the decision',
    (ledger) =>
      rewrite(ledger, ledger.op(OPERATION_ID), 4, ({ data }) => ({ data: { ...data, votes: { seq: 0, mac: '' } } })),
    /op#us-west-2#.*event 4/,
  ],
  [
    'the end of the votes, cut off',
    (ledger) => ledger.streams.set(ledger.vote(OPERATION_ID), of(ledger, ledger.vote(OPERATION_ID)).slice(0, -1)),
    /vote 3.*round 1/,
  ],
  [
    'a vote in the middle, cut out',
    (ledger) => ledger.streams.set(ledger.vote(OPERATION_ID), of(ledger, ledger.vote(OPERATION_ID)).toSpliced(1, 1)),
    /event 2/,
  ],
])('a record that was altered after signing blocks the irreversible call: %s', async (_, change, says) => {
  const refused = (seconds: number) => castVote('bo', 'retry', seconds, from.plan, { accepted: false }).event;
  const votes = [castVote('bo', 'approve', 58, from.plan).event, refused(59), refused(60)];
  const { ledger, world, run } = await decided({ votes });
  const { loadOperation } = await import('../../../lambdas/ledger/ledger.ts');
  const operation = await loadOperation(ledger, OPERATION_ID);
  if (operation === undefined) throw new Error('nothing was drafted');
  await recordRoundIfDecided(world, operation);
  change(ledger);
  const { called, paused } = await run(70);
  expect(called).toEqual([]);
  expect(paused[0]).toMatch(says);
});

test('a step pauses and names the missing permission when KMS denies VerifyMac', async () => {
  const denied = Object.assign(new Error('not authorized'), {
    name: 'AccessDeniedException',
    $metadata: { httpStatusCode: 400, attempts: 1 },
  });
  const { run } = await decided({ isGenuine: () => Promise.reject(denied) });
  const { called, paused } = await run(70);
  expect(called).toEqual([]);
  expect(paused[0]).toMatch(/AccessDenied.*kms:VerifyMac/);
});

test('a step pauses after KMS has been unresponsive for a minute', async () => {
  const silent = Object.assign(new Error('no answer'), { name: 'TimeoutError' });
  const { run } = await decided({ isGenuine: () => Promise.reject(silent) });
  const first = await run(70);
  expect([first.result.status, first.said]).toEqual(['again', [APPROVED, 'step-started', 'step-noted']]);
  expect((await run(100)).said).toEqual([]);
  const last = await run(131);
  expect([last.said, last.called]).toEqual([['step-paused'], []]);
});

test('a change that can be undone needs no answer from KMS', async () => {
  let asked = 0;
  const { run } = await decided({
    isGenuine: async () => {
      asked += 1;
      return true;
    },
  });
  const { called } = await run(70, mover([{ action: 'y', act: PUT_FLAG }]));
  expect([called, asked]).toEqual([['y'], 0]);
});

test('the decision names the newest vote, so that a truncated vote stream is detected', async () => {
  const { ledger, run } = await decided();
  await run(70);
  const event = of(ledger, ledger.op(OPERATION_ID)).find(({ event: { type } }) => type === APPROVED)?.event;
  expect(event?.data).toMatchObject({
    decision: 'approved',
    votes: getStreamHead(of(ledger, ledger.vote(OPERATION_ID))),
  });
  expect(of(ledger, ledger.vote(OPERATION_ID))).toHaveLength(1);
});
