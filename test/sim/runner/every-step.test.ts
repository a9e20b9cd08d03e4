import { describe, expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import { STEP_DEFINITIONS } from '../../../core/flows/registry.ts';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { formatPlainSummary } from '../../../core/slack/messages/root.ts';
import { CHEN, confirmRetry, press, runningOperation, STANDBY, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { offers } from '../../../sandbox/rehearsal/seen.ts';
import { denyCall, isRead, isReadOfStep } from '../../../sandbox/world/denied-reads.ts';
import { isTrialCall } from '../../../sandbox/world/harmless-calls.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { getShopScenario } from '../both-regions.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

/**
 * What holds for every step of the registry, without a test of its own. A new step is covered as soon as one of these
 * runs reaches it, and the last test names a step that none reaches.
 */
const ALL = [...PROMOTE_SCENARIOS, ...FAILBACK_SCENARIOS, ...DRILL_SCENARIOS];
const named = (name: string): Scenario => {
  const found = ALL.find((one) => one.name === name);
  if (found === undefined) throw new Error(`there is no scenario ${name}`);
  return found;
};

const rehearsal = named('rehearsal');
const RUNS: readonly Scenario[] = [
  // A promote of an application that has every part.
  named('workers'),
  // It ends early.
  named('declined'),
  // A failback that deletes home's database and makes it again.
  named('after-detach'),
  named('unfenced-by-two'),
  getShopScenario(await loadConfigOrExample(), 'standby-recovers'),
  {
    ...rehearsal,
    name: 'rehearsal and self-test',
    people: async (world, script) => {
      await rehearsal.people(world, script);
      await watchFor(world, 'the end of the rehearsal', () => runningOperation(world) === undefined);
      await world.lambda.invoke(STANDBY, 'muster-self-test', {});
    },
  },
];

/** A rehearsal reports what a promote would meet: a check that could not change what it must is a failed one. */
const endOf = ({ name, kind }: Scenario, mishap = '') => {
  if (kind === 'drill' && mishap.includes('refused')) return 'failed';
  return name === 'declined' ? 'declined' : 'succeeded';
};

/** Muster's own storage and plumbing. */
const OWN = /^(dynamodb|kms|lambda|sfn|sts|secrets-manager|cloudwatch-logs)$/;

const stepIn = (name: string): StepId | undefined =>
  STEP_DEFINITIONS.find(({ id }) => name === `muster-step-${id}`)?.id;
const isChange = (call: FaultPoint): boolean => !isRead(call) && !isTrialCall(call) && !OWN.test(call.service);

/** Returns the step that makes this call, the first time that it makes one of this kind. */
function firstOf(isMeant: (at: FaultPoint) => boolean, hit: Set<string>) {
  return (at: FaultPoint): StepId | undefined => {
    const step = stepIn(at.caller.name);
    if (step === undefined || hit.has(step) || !isMeant(at)) return undefined;
    hit.add(step);
    return step;
  };
}

const REFUSED = {
  kind: 'error',
  code: 'AccessDenied',
  message: 'not authorized to perform this',
  status: 403,
} as const;

function dies(world: World, first: ReturnType<typeof firstOf>): void {
  world.onEffect.push((at) => {
    const step = first(at);
    if (step !== undefined) world.lambda.find(STANDBY, `muster-step-${step}`)?.crash();
  });
}

/** What happens to each step once in a run. `hit` gets the steps that it happened to. */
const MISHAPS: Readonly<Record<string, (world: World, hit: Set<string>) => void>> = {
  'dies after its effect': (world, hit) => dies(world, firstOf(isChange, hit)),
  'dies after its first entry in the ledger': (world, hit) =>
    dies(
      world,
      firstOf(({ action }) => action === 'PutItem', hit),
    ),
  'is refused by AWS': (world, hit) => {
    const first = firstOf(isChange, hit);
    world.rules.push((at) => (first(at) === undefined ? undefined : { ...REFUSED, latency_ms: 50 }));
  },
  'gets no answer from AWS': (world, hit) => {
    const first = firstOf(isChange, hit);
    world.rules.push((at) => (first(at) === undefined ? undefined : { kind: 'hang', latency_ms: 50 }));
  },
};

/** Calls each step again once it is done, and returns what the second calls changed. */
function callTwice(world: World, called: Set<string>): readonly string[] {
  const changed: string[] = [];
  const again = new Set<string>();
  world.onEffect.push((at) => {
    if (again.has(at.caller.name) && isChange(at)) changed.push(`${at.caller.name} ${at.action}`);
  });
  const once = world.lambda.invoke.bind(world.lambda);
  Object.assign(world.lambda, {
    invoke: async (...call: Parameters<typeof once>) => {
      const [, name] = call;
      const first = await once(...call);
      const step = stepIn(name);
      if (step === undefined || first.functionError !== undefined) return first;
      const { warm, token } = Object(call[2]);
      // With a task token, the answer is the approvers' and not that of the function.
      if (warm === true || (token === undefined && JSON.parse(first.payload).status !== 'done')) return first;
      called.add(step);
      again.add(name);
      const second = await once(...call);
      again.delete(name);
      expect([step, second.payload]).toEqual([step, first.payload]);
      return second;
    },
  });
  return changed;
}

/** A third person presses Retry whenever a step asks. */
async function retryWhenAsked(world: World): Promise<void> {
  const isPaused = () => [...(runningOperation(world)?.steps.values() ?? [])].some((step) => step.status === 'paused');
  for (;;) {
    await world.clock.sleep(20_000);
    if (!isPaused()) continue;
    const message = await world.person(CHEN).waitForMessage(offers('retry'), { timeout_s: 300 });
    await press(world, CHEN, message, 'retry');
    await confirmRetry(world.person(CHEN));
  }
}

async function play(scenario: Scenario, onStart: (world: World) => void) {
  const loaded = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  return rehearseOrThrow({ scenario, seed: 'every-step', ...loaded, onStart });
}

const reached = new Set<string>();

describe('step idempotence', () => {
  test.each(RUNS)('invoking each step a second time changes nothing: $name', async (scenario) => {
    let changed: readonly string[] = [];
    const { result } = await play(scenario, (world) => {
      changed = callTwice(world, reached);
    });
    expect(changed).toEqual([]);
    expect(result.outcome).toBe(endOf(scenario));
  });

  test('the scenarios cover every registered step', () => {
    expect(STEP_DEFINITIONS.map(({ id }) => id).filter((id) => !reached.has(id))).toEqual([]);
  });
});

describe.each(Object.entries(MISHAPS))('operations in which each step once %s', (mishap, befall) => {
  test.each(RUNS)('$name reaches its expected outcome despite one fault in each step', async (scenario) => {
    const hit = new Set<string>();
    const { result } = await play(scenario, (world) => {
      befall(world, hit);
      void retryWhenAsked(world).catch(() => undefined);
    });
    expect([...hit]).not.toEqual([]);
    expect(result.outcome).toBe(endOf(scenario, mishap));
  });
});

interface Denial {
  /** True if the step still ran one minute into its denial. */
  wasWaiting?: boolean;
  /** What a terminal showed at that time. */
  summary?: string;
  /** The step's state at the end of its denial. */
  state?: StepState | undefined;
  isOver?: true;
}

/** Denies each step all reads, from its first one until a little after it must have asked people. */
function denyReads(world: World, kind: Operation['plan']['kind'], denials: Map<StepId, Denial>): void {
  const follow = async (id: string, step: StepId, denial: Denial): Promise<void> => {
    await world.clock.sleep(60_000);
    const operation = world.operation(id);
    const state = operation?.steps.get(step);
    if (operation !== undefined && state?.status !== 'done' && state?.progress?.failedRead?.isBlocking) {
      denial.wasWaiting = true;
      denial.summary = formatPlainSummary(operation, world.config, new Date(world.clock.now_ms()).toISOString());
    }
    await world.clock.sleep(80_000);
    denial.state = world.operation(id)?.steps.get(step);
    denial.isOver = true;
  };
  world.rules.push((call) => {
    const step = isReadOfStep(call) ? stepIn(call.caller.name) : undefined;
    const operation = step && runningOperation(world);
    if (step === undefined || operation?.plan.kind !== kind) return undefined;
    const denial = denials.get(step) ?? {};
    if (!denials.has(step)) void follow(operation.id, step, denial);
    denials.set(step, denial);
    return denial.isOver ? undefined : denyCall(call);
  });
}

describe('operations in which AWS denies the reads of each step', () => {
  test.each([
    ['workers', 'promote', 'succeeded', ['promote-database', 'scale-out', 'switch-traffic']],
    ['after-detach', 'failback', 'succeeded', ['snapshot-stale', 'delete-stale', 'recreate-home', 'await-sync']],
    ['rehearsal', 'drill', 'failed', []],
  ] as const)('%s shows each denial, and ends without Retry', async (name, kind, outcome, mustStall) => {
    const denials = new Map<StepId, Denial>();
    const { result } = await play(named(name), (world) => denyReads(world, kind, denials));
    const waiting = [...denials].filter(([, { wasWaiting }]) => wasWaiting);
    expect(waiting).not.toEqual([]);
    for (const [step, { summary }] of waiting) {
      expect(summary, step).toMatch(/AWS denied ([\w-]+:\w+ with an explicit deny|S3 HeadObject)/);
      expect(summary, step).not.toContain('No action is needed');
    }
    const open = [...denials.values()].flatMap(({ state }) => (state && state.status !== 'done' ? state : []));
    expect(open.filter(({ pause, progress }) => !pause?.refusedCall && !progress?.failedRead)).toEqual([]);
    const stalled = open.filter(({ pause }) => pause?.cause === 'stalled').map(({ step }) => step);
    expect(stalled).toEqual(kind === 'drill' ? [] : expect.arrayContaining([...mustStall]));
    expect(result.outcome).toBe(outcome);
  });

  test.each([
    [
      'home',
      'global-writer-endpoint',
      // If `preflight` learns that home cannot be stopped, it rightly asks for a new approval of the larger loss.
      ({ caller, region, service }: FaultPoint) =>
        stepIn(caller.name) !== 'preflight' && region !== STANDBY && service !== 'route-53',
    ],
    [
      'early-traffic’s switch',
      'page-while-moving',
      ({ caller, service }: FaultPoint) =>
        stepIn(caller.name) === 'early-traffic' && ['s3', 'route-53'].includes(service),
    ],
  ])('a promote does not wait for denied reads of %s', async (_, name, isDenied) => {
    let [denialCount, wasPaused] = [0, false];
    const { result } = await play(named(name), (world) => {
      world.onLedger.push(() => {
        wasPaused ||= [...(runningOperation(world)?.steps.values() ?? [])].some(({ pause }) => pause !== undefined);
      });
      world.rules.unshift((call) => {
        if (!isReadOfStep(call) || !isDenied(call)) return undefined;
        denialCount += 1;
        return denyCall(call);
      });
    });
    expect(denialCount).toBeGreaterThan(0);
    expect([wasPaused, result.outcome]).toEqual([false, 'succeeded']);
  });
});
