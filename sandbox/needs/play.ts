import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { getStepRules } from '../../core/base/step-rules.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import { readTruth } from '../explorer/truth/truth.ts';
import { attendOwnPauses } from '../rehearsal/own-pauses.ts';
import { START_MS, WARM_UP_MS } from '../rehearsal/rehearse.ts';
import type { Script } from '../rehearsal/scenario.ts';
import { lastOf } from '../rehearsal/scenarios/failback.ts';
import { rolesOf } from '../rehearsal/scenarios/own-team.ts';
import { failCalls } from '../world/api-faults.ts';
import type { Artifacts } from '../world/deployment.ts';
import { createWorld, type World } from '../world/world.ts';

export interface Target {
  readonly config: Config;
  readonly application: string;
  readonly artifacts: Artifacts;
  readonly seed: string;
}

/** The API of one service in one region. `service` is named as in a rehearsal's `calls`. */
export interface Endpoint {
  readonly service: string;
  readonly region: string;
}

interface Conditions {
  readonly silent?: Endpoint;
  /** Route 53's API answers although its region is the lost home. */
  readonly hasRoute53?: boolean;
}

export interface Trial {
  /** Users write in the standby, and people made no decision after their first approvals. */
  readonly isServed: boolean;
  readonly operation: Operation | undefined;
  readonly calls: World['calls'];
}

/** More than the time limits of the steps before users arrive, so a step that gives up and goes on is seen to. */
const LIMIT_MS = 45 * 60_000;
/** While people are asked, parallel steps may still bring users to the standby. */
const ASKED_LIMIT_MS = 6 * 60_000;
const SAMPLE_MS = 5_000;

/** Plays one forced promote after the loss of home. People request and approve it, and decide nothing else. */
export async function playTrial(target: Target, { silent, hasRoute53 }: Conditions): Promise<Trial> {
  const { config, application, artifacts, seed } = target;
  const clock = new VirtualClock(START_MS);
  const world = createWorld({ config, artifacts, clock, seed: `needs/${seed}` });
  const app = world.applications.find(({ name }) => name === application);
  if (app === undefined) throw new Error(`muster.yaml has no application ${application}`);
  const { home, standby } = app.config;
  const pass = (ms: number) => clock.run({ until: () => false, limit_ms: clock.now_ms() + ms });
  await pass(WARM_UP_MS);
  const firstCall = world.calls.length;
  world.lose(home);
  if (hasRoute53 && home === ROUTE_53_REGION) {
    world.rules.unshift(({ service }) => (service === 'route-53' ? { kind: 'answer', latency_ms: 150 } : undefined));
    world.route53.recover();
  }
  if (silent !== undefined) failCalls(world, { ...silent, how: 'hang' });
  let hasGivenUp = false;
  const giveUp = (): void => {
    hasGivenUp = true;
  };
  // A dialog that never opens is a result, like any other way in which people get nowhere.
  requestAndApprove(world, application, standby, giveUp).catch(giveUp);
  if (app.config.steps !== undefined) attendOwnPauses(world, {}).then(giveUp, giveUp);

  const until_ms = clock.now_ms() + LIMIT_MS;
  let isServed = false;
  for (let stuck_ms = 0; clock.now_ms() < until_ms && stuck_ms < ASKED_LIMIT_MS; ) {
    await pass(SAMPLE_MS);
    const operation = lastOf(world, 'promote');
    const { isWell, routedTo } = readTruth(world, app);
    isServed ||= operation !== undefined && isWell && routedTo === standby;
    // Only the trial without a fault has to go on: it lists the calls of all steps.
    if (isServed && (silent !== undefined || operation?.ended !== undefined)) break;
    stuck_ms = hasGivenUp || isStuck(operation) ? stuck_ms + SAMPLE_MS : 0;
  }
  world.endpoint.flush();
  return { isServed, operation: lastOf(world, 'promote'), calls: world.calls.slice(firstCall) };
}

const isStuck = (operation: Operation | undefined): boolean =>
  operation !== undefined &&
  (operation.ended !== undefined ||
    operation.rounds.length > 1 ||
    [...operation.steps.values()].some(
      ({ step, status }) => status === 'paused' && getStepRules(step).ownStepPoint === undefined,
    ));

async function requestAndApprove(world: World, application: string, region: string, leave: () => void): Promise<void> {
  const { requester, others, needed } = rolesOf(world.config, application);
  const random = world.random.split('script');
  const pause: Script['pause'] = (low_s, high_s) => world.clock.sleep(random.between(low_s, high_s) * 1000);
  const script: Script = { pause, leave, commandGiven: () => undefined };
  const asked = { command: 'promote', application, region, reason: 'home does not answer' } as const;
  await pause(60, 150);
  if (!(await requester.request(world, script, asked))) return;
  const isCounted = world.config.approvals.promote.requesterCounts && requester.isApprover;
  for (const person of others.slice(0, needed - (isCounted ? 1 : 0))) await person.approve(world, script, asked, true);
}
