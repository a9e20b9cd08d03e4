import { vi } from 'vitest';
import { unknown } from '../../core/base/observed.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import { createStreamNames, type Stream } from '../../core/base/streams.ts';
import type { LedgerRecord, NewEvent } from '../../core/events/events.ts';
import { OPERATION_DEFINITIONS } from '../../core/flows/registry.ts';
import { createNextEvent, serializeEvent } from '../../core/ledger/chain.ts';
import { countExtensions, MAX_EXTENSIONS } from '../../core/operation/folds/extension.ts';
import { findUnsettledInterruption } from '../../core/operation/folds/interruption.ts';
import { getCurrentRound, type Operation } from '../../core/operation/operation.ts';
import { createTerms } from '../../core/plan/terms.ts';
import type { StepInput } from '../../core/runner/protocol.ts';
import { describeReadOnlyStep } from '../../core/runner/step-definition.ts';
import { PAGE_FORMATTERS } from '../../core/slack/messages/page.ts';
import { ownCapacity, ownReady, ownServed } from '../../core/steps/own/definition.ts';
import { foldUnlessUnchanged } from '../../lambdas/ledger/fold-cache.ts';
import type { Ledger } from '../../lambdas/ledger/ledger.ts';
import { handleCrash } from '../../lambdas/runner/after-crash.ts';
import type { PollDependencies } from '../../lambdas/runner/dependencies.ts';
import type { PagingDependencies } from '../../lambdas/runner/paging.ts';
import { pollStep } from '../../lambdas/runner/poll.ts';
import type { Decision, Step } from '../../lambdas/runner/step.ts';
import { awaitSync, decideSync } from '../../lambdas/steps/await-sync/step.ts';
import { deleteStale } from '../../lambdas/steps/delete-stale/step.ts';
import { earlyTraffic } from '../../lambdas/steps/early-traffic/step.ts';
import { fence } from '../../lambdas/steps/fence/step.ts';
import { isolate } from '../../lambdas/steps/isolate/step.ts';
import { liftFence } from '../../lambdas/steps/lift-fence/step.ts';
import { createOwnStep } from '../../lambdas/steps/own/step.ts';
import { preflight } from '../../lambdas/steps/preflight/step.ts';
import { prewarm } from '../../lambdas/steps/prewarm/step.ts';
import { promoteCaches } from '../../lambdas/steps/promote-caches/step.ts';
import { promoteDatabase } from '../../lambdas/steps/promote-database/step.ts';
import { readApproval } from '../../lambdas/steps/read-approval/step.ts';
import { recreateHome } from '../../lambdas/steps/recreate-home/step.ts';
import { requestApproval } from '../../lambdas/steps/request-approval/step.ts';
import { rescueSnapshot } from '../../lambdas/steps/rescue-snapshot/step.ts';
import { restartTasks } from '../../lambdas/steps/restart-tasks/step.ts';
import { scaleOut } from '../../lambdas/steps/scale-out/step.ts';
import { setSwitches } from '../../lambdas/steps/set-switches/step.ts';
import { snapshotStale } from '../../lambdas/steps/snapshot-stale/step.ts';
import { stopWrites } from '../../lambdas/steps/stop-writes/step.ts';
import { switchListener } from '../../lambdas/steps/switch-listener/step.ts';
import { switchTraffic } from '../../lambdas/steps/switch-traffic/step.ts';
import { switchWorkers } from '../../lambdas/steps/switch-workers/step.ts';
import { verify } from '../../lambdas/steps/verify/step.ts';
import { failed, ok, START_MS, world as simulated } from '../../simulator/stepfunctions/test/world.ts';
import { compileStateMachine } from '../../statemachines/compile.ts';
import { FAILOVER } from '../core/acts.ts';
import { buildPlanAndFacts, buildTestConfig, listRequestEvents, OPERATION_ID } from '../core/fixture.ts';
import { buildFailbackPlanAndFacts } from '../core/way-home.ts';
import { fakeAws } from '../lambdas/aws.ts';
import { ENVIRONMENT } from '../lambdas/memory-ledger.ts';
import { fakeNetwork, stubNetwork } from '../lambdas/web.ts';

/** The conditions of an operation for a whole day. */
export interface Day {
  /** The steps that do not come to their end, and what becomes of them. */
  readonly held: readonly StepId[];
  /**
   * They wait until their limit; AWS refuses at once; their function dies until it is paused, or always, of itself or because
   * Lambda takes no call; and the one that tells people dies, too.
   */
  readonly how: 'waits' | 'refused' | 'dies-once' | 'dies' | 'is-throttled' | 'all-dead';
  /** The delay of each Retry after a pause, and the number of Retries. If left out, no person is there. */
  readonly retry?: { readonly after_s: number; readonly times: number };
  /** Plays a failback, whose database follows after almost a day. If left out, it is a promote. */
  readonly isWayHome?: true;
  /**
   * Makes people take the longest allowed time for each of three rounds of the longest kind. If left out, they approve
   * at once.
   */
  readonly isAskedLong?: boolean;
}

const REAL = {
  'snapshot-stale': snapshotStale,
  'delete-stale': deleteStale,
  'recreate-home': recreateHome,
  'await-sync': awaitSync,
  'rescue-snapshot': rescueSnapshot,
  'lift-fence': liftFence,
  prewarm,
  preflight,
  fence,
  'promote-database': promoteDatabase,
  'scale-out': scaleOut,
  'early-traffic': earlyTraffic,
  'stop-writes': stopWrites,
  'switch-workers': switchWorkers,
  'restart-tasks': restartTasks,
  'switch-listener': switchListener,
  'promote-caches': promoteCaches,
  'set-switches': setSwitches,
  'switch-traffic': switchTraffic,
  verify,
  // With the longest `within_minutes`.
  'own-capacity': { ...createOwnStep(ownCapacity), getTimeLimit_s: () => 3_600 },
  'own-ready': { ...createOwnStep(ownReady), getTimeLimit_s: () => 3_600 },
  'own-served': { ...createOwnStep(ownServed), getTimeLimit_s: () => 3_600 },
  // With the longest experiment, which has started.
  isolate: { ...isolate, getTimeLimit_s: () => 2_820, atLimit: 'pause' },
} as const;
type RealId = keyof typeof REAL;
const isReal = (id: StepId): id is RealId => id in REAL;

const LONGEST_MINUTES = 120;
const SYNC_S = 23.5 * 3600;
const machineOf = (kind: 'promote' | 'failback'): object =>
  JSON.parse(JSON.stringify(compileStateMachine(OPERATION_DEFINITIONS[kind])).replaceAll('$' + '{Prefix}', 'muster'));

/**
 * Plays the compiled machine of an operation in Step Functions' simulator with the real runner over a ledger in memory; what
 * a step sees is made up. The execution's history is what is asked for.
 */
export async function play(day: Day) {
  const configured = buildTestConfig((raw) => {
    if (day.isAskedLong === true) {
      const { promote } = raw['approvals'] as Record<string, object>;
      Object.assign(promote ?? {}, { expires_minutes: LONGEST_MINUTES });
    }
  });
  const terms = createTerms(configured, day.isWayHome === true ? 'failback' : 'promote', 'shop');
  const from =
    day.isWayHome === true ? buildFailbackPlanAndFacts({}, terms.app, terms) : buildPlanAndFacts('lost', { terms });
  const streams = new Map<string, LedgerRecord[]>();
  const sfn = simulated(({ functionName, payload }) => invoke(functionName, payload as StepInput));
  const now_ms = (): number => sfn.clock.now_ms();
  const iso = (): string => new Date(now_ms()).toISOString();
  const put = (stream: Stream, event: NewEvent): LedgerRecord => {
    const before = streams.get(stream) ?? [];
    const next = createNextEvent(stream, before.at(-1), event, `id-${before.length + 1}`, iso());
    const record = { event: next, body: serializeEvent(next), mac: 'mac' };
    streams.set(stream, [...before, record]);
    return record;
  };
  const names = createStreamNames('us-west-2');
  const read = (stream: Stream): readonly LedgerRecord[] => streams.get(stream) ?? [];
  const ledger: Ledger = {
    ...names,
    read: async (stream) => read(stream),
    readAll: async (all) => all.map(read),
    readNewest: async (stream, count) => read(stream).slice(-count),
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    append: async (stream, decide) => {
      const event = await decide(read(stream));
      const appended = event === undefined ? undefined : put(stream, event);
      return { records: read(stream), appended };
    },
  };
  let folded: { readonly key: string; readonly operation: Operation } | undefined;
  const operation = (): Operation => {
    const key = [names.op(OPERATION_ID), names.vote(OPERATION_ID)].map((one) => read(one).length).join(' ');
    if (folded?.key === key) return folded.operation;
    const events = [names.op(OPERATION_ID), names.vote(OPERATION_ID), names.abort(OPERATION_ID)].map((one) =>
      read(one).map(({ event }) => event),
    );
    const found = foldUnlessUnchanged(OPERATION_ID, events[0] ?? [], events[1] ?? [], events[2] ?? []);
    if (found instanceof Error) throw found;
    if (found === undefined) throw new Error('nothing was drafted');
    folded = { key, operation: found };
    return found;
  };
  const world: PollDependencies & PagingDependencies = {
    config: configured,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: now_ms,
    createNonce: () => 'n0nce',
    pageFormatter: PAGE_FORMATTERS,
    getRandom: () => 0.5,
    sleep: (delay_ms) => new Promise((resolve) => void sfn.clock.after(delay_ms, () => resolve())),
  };

  // Drafted and requested; the machine asks. Behind the point of no return people are waited for without an end.
  for (const { event } of listRequestEvents(from.plan, from.facts, 'ana', terms).slice(0, 2))
    put(names.op(OPERATION_ID), event);
  put(names.abort(OPERATION_ID), {
    type: 'no-return',
    by: 'step:promote-database',
    data: { step: 'promote-database', act: FAILOVER, how: 'called' },
  });
  // Only SNS answers besides: no other service, and no resolver.
  fakeAws({ Publish: {}, SendTaskSuccess: (input: object) => sfn.call('SendTaskSuccess', input) });
  fakeNetwork.resolve = () => new Error('no resolver answers');
  stubNetwork();
  // What waits without the runner waits in the machine's time, too. A spy would keep each of the many calls.
  vi.stubGlobal('setTimeout', (run: () => void, delay_ms = 0) => sfn.clock.after(delay_ms, run));

  const isHeld = (id: StepId): boolean => day.held.includes(id);
  const madeUp = (id: RealId): Step<null, string> => {
    const real = REAL[id];
    return {
      definition: {
        ...real.definition,
        describe: ({ to }) => describeReadOnlyStep(to, 'whatever the application has'),
      },
      getTimeLimit_s: real.getTimeLimit_s,
      atLimit: real.atLimit,
      ...('pollInterval_s' in real ? { pollInterval_s: real.pollInterval_s } : {}),
      ...('pollsWhilePaused' in real ? { pollsWhilePaused: true } : {}),
      observe: async () => null,
      decide: (_, context): Decision<string> => {
        const asked = operation();
        if (id === 'await-sync' && context.elapsed_s < SYNC_S) return decideSync(unknown('it is copied'), context);
        const isApproved = asked.rounds.some(
          ({ askedAt, decision }) => askedAt > (context.state?.startedAt ?? '') && decision?.outcome === 'approved',
        );
        if (id === 'preflight' && day.isWayHome === true && !isApproved) {
          return { do: 'ask', why: 'home is ready', plan: asked.plan, facts: asked.facts, isRenewal: true };
        }
        if (id === 'preflight' && day.isAskedLong === true && asked.rounds.length < 3) {
          return { do: 'ask', why: 'the plan changed', plan: { ...asked.plan, maxLoss_s: 77 }, facts: asked.facts };
        }
        if (!isHeld(id)) return { do: 'done', outcome: 'done', detail: '' };
        return day.how === 'refused' ? { do: 'pause', why: 'AWS refuses it' } : { do: 'wait', why: 'it is under way' };
      },
      perform: async () => undefined,
    };
  };

  async function invoke(functionName: string, input: StepInput) {
    const isPaused = operation().steps.get(input.step)?.status === 'paused';
    const isDead =
      isHeld(input.step) &&
      (['dies', 'is-throttled', 'all-dead'].includes(day.how) || (day.how === 'dies-once' && !isPaused));
    if (functionName === 'muster-crashed') {
      return isDead && day.how === 'all-dead' ? failed('Runtime.ExitError') : ok(await handleCrash(input, world));
    }
    if (input.warm === true) return ok({ status: 'done', wait_s: 1 });
    if (isDead) {
      return failed(day.how === 'is-throttled' ? 'Lambda.TooManyRequestsException' : 'Runtime.ExitError');
    }
    if (input.step === 'request-approval') return ok(await requestApproval(input, world));
    if (input.step === 'read-approval') return ok(await readApproval(input, world));
    // Nothing comes after what is held.
    if (!isReal(input.step)) return ok({ status: 'stop', wait_s: 1 });
    return ok(await pollStep(madeUp(input.step), input, world));
  }

  // The people, whose turn comes every second.
  let pressed = 0;
  const press = (by: string, choice: 'approve' | 'extend' | 'retry', of: Operation, step?: StepId): void => {
    const round = getCurrentRound(of);
    put(names.vote(OPERATION_ID), {
      type: 'vote',
      by,
      data: {
        round: round?.round ?? 1,
        planHash: round?.planHash ?? '',
        identity: by,
        slackUser: `U0${by.toUpperCase()}`,
        choice,
        accepted: true,
        click: `click-${now_ms()}-${by}-${step ?? choice}`,
        ...(step === undefined ? {} : { step }),
      },
    });
  };
  const people = (): void => {
    const of = operation();
    const round = getCurrentRound(of);
    if (round !== undefined && round.decision === undefined) {
      const left_s = (Date.parse(round.deadline) - now_ms()) / 1000;
      const isApproved = round.votes.some(({ choice }) => choice === 'approve');
      // The first round goes by unanswered; the others are answered at their very end.
      const isLate = day.isAskedLong === true && (round.round === 1 || left_s > 90);
      if (!isLate && !isApproved) for (const one of ['bo', 'chen']) press(one, 'approve', of);
      if (isLate && countExtensions(round) < MAX_EXTENSIONS) press('bo', 'extend', of);
    }
    for (const { step, pause, status } of of.steps.values()) {
      const { retry } = day;
      if (retry === undefined || pause === undefined || status !== 'paused' || pressed >= retry.times) continue;
      if (now_ms() - Date.parse(pause.at) < retry.after_s * 1000) continue;
      pressed += 1;
      press('chen', 'retry', of, step);
    }
  };
  const everySecond = (): void => {
    people();
    sfn.clock.after(day.retry === undefined && day.isAskedLong !== true ? 30_000 : 5_000, everySecond);
  };
  everySecond();
  // The reconciler writes as seldom as it may, because each event costs this test time.
  const reconcile = (): void => {
    if (findUnsettledInterruption(operation(), new Date(now_ms() + 10_000).toISOString()) !== undefined)
      put(names.op(OPERATION_ID), { type: 'reconciler-ran', by: 'muster:reconciler', data: { observedAt: iso() } });
    sfn.clock.after(10_000, reconcile);
  };
  reconcile();

  const report = await sfn.settle(
    sfn.start(
      machineOf(from.plan.kind === 'failback' ? 'failback' : 'promote'),
      { operation: OPERATION_ID },
      OPERATION_ID,
    ),
    300_000_000,
  );
  const resumptions = operation().notes.filter(({ note }) => note.kind === 'pause-ended');
  return {
    report,
    resumptions,
    rounds: operation().rounds.length,
    pressed,
    lasted_s: ((report.stopped_ms ?? 0) - START_MS) / 1000,
  };
}
