import { describe, expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../cli/artifacts.ts';
import type { StepId } from '../../core/engine/steps.ts';
import { STEP_DEFINITIONS } from '../../core/operations/registry.ts';
import { CHEN, confirmRetry, press, runningOperation, STANDBY, watchFor } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../sandbox/rehearsal/scenarios.ts';
import { offers } from '../../sandbox/rehearsal/seen.ts';
import { isTrialCall } from '../../sandbox/world/harmless-calls.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { FaultPoint } from '../../simulator/aws/faults.ts';
import { getShopScenario } from './both-regions.ts';
import { rehearsed } from './rehearsed.ts';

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

const READS = /^(Describe|List|Get|Head|Query$|Scan$|BatchGet|Lookup|Test)/;
/** Muster's own storage and plumbing. */
const OWN = /^(dynamodb|kms|lambda|sfn|sts|secrets-manager|cloudwatch-logs)$/;

const stepIn = (name: string): StepId | undefined =>
  STEP_DEFINITIONS.find(({ id }) => name === `muster-step-${id}`)?.id;
const isChange = ({ service, action, input }: FaultPoint): boolean =>
  !READS.test(action) && !isTrialCall({ action, input }) && !OWN.test(service);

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
  return rehearsed({ scenario, seed: 'every-step', ...loaded, onStart });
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
