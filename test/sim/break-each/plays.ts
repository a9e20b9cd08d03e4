import type { LoadedDeployment } from '../../../cli/artifacts.ts';
import { getHostToResolve } from '../../../core/aws/alias.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { firstServedWrite } from '../../../sandbox/application/user.ts';
import type { Allowance } from '../../../sandbox/rehearsal/invariants/rule.ts';
import { capacityIsUp } from '../../../sandbox/rehearsal/measure.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { playWorld } from '../world.ts';
import type { Case } from './cases.ts';
import { breakDependency } from './sabotage.ts';

const ROLE_MANIFEST: Allowance = {
  rule: 'words-for-people',
  says: /^JSON: [^{]* Fix: `?aws eks create-access-entry [^`]* create rolebinding [^{]*$/,
  why: 'the command that lets Muster into a cluster contains a Role, and people copy it as it is',
};

/** Plays a story in a world of its own. */
export function inWorld<T>(
  deployment: LoadedDeployment & { readonly isWatched?: true },
  broken: Case | undefined,
  tell: (world: World) => Promise<T>,
): Promise<T> {
  return playWorld(
    { ...deployment, start_ms: Date.parse('2026-11-20T02:00:00Z') },
    (world) => {
      if (broken !== undefined) breakDependency(world, broken);
      return tell(world);
    },
    [ROLE_MANIFEST],
  );
}

export async function waitUntil({ clock }: World, holds: () => boolean, limit_s: number): Promise<boolean> {
  for (let waited_s = 0; waited_s < limit_s && !holds(); waited_s += 2) await clock.sleep(2_000);
  return holds();
}

export const findOperation = (world: World, kind: string): Operation | undefined =>
  world
    .operationIds()
    .map(world.operation)
    .findLast((operation) => operation?.plan.kind === kind);

export async function loseHome(world: World): Promise<void> {
  await world.clock.sleep(10_000);
  for (const { config } of world.applications) world.lose(config.home);
  await world.clock.sleep(60_000);
}

/** Two people promote, and press Retry once. Returns the seconds until users write, capacity is up and workers have moved. */
export async function promote(world: World, limit_s: number): Promise<number | undefined> {
  const {
    clock,
    applications: [running],
  } = world;
  if (running === undefined) throw new Error('the world has no application');
  const { name, config: app, application } = running;
  const start_ms = clock.now_ms();
  const script = { pause: () => clock.sleep(5_000), commandGiven: () => undefined, leave: () => undefined };
  // People who get nowhere give up. Only what users meet is judged.
  teamOf(world.config)
    .move(world, script, { command: 'promote', application: name, region: app.standby, reason: 'a test' })
    .catch(() => undefined);
  const user = { application, host: getHostToResolve(app), resolve: world.route53.resolverAnswer };
  const countStartedWorkers = (): number =>
    new Set(
      world.calls.flatMap(({ action, region, outcome }) =>
        region === app.standby && outcome === 'ok' && WORKER_ACTIONS.includes(action) ? action : [],
      ),
    ).size;
  const isServed = (): boolean =>
    app.verify.resolvers.every((resolver) =>
      firstServedWrite(user, { resolver, after_ms: clock.now_ms(), until_ms: clock.now_ms() }),
    ) &&
    capacityIsUp(running) &&
    countStartedWorkers() === app.workers.length;
  return (await waitUntil(world, isServed, limit_s)) ? (clock.now_ms() - start_ms) / 1000 : undefined;
}

/** The files have at most one worker of each kind. */
const WORKER_ACTIONS = ['EnableRule', 'UpdateSchedule', 'UpdateEventSourceMapping'];

/** Runs the hourly and the daily checks once. Returns each warning that people get of them, without a drill. */
export async function liveQuietDay(world: World): Promise<readonly string[]> {
  const { clock, lambda, deployment, config } = world;
  await clock.sleep(30_000);
  for (const name of ['self-test', 'readiness']) lambda.deliver(deployment.region, `muster-${name}`, {});
  await clock.sleep(150_000);
  const terminal = new TerminalUser(world, config.people['ana']?.aws?.[0] ?? '');
  const asked = terminal.type('status shop', { json: true }).then(({ out }) => JSON.parse(out).applications[0]);
  const status = await Promise.race([asked.catch(() => undefined), clock.sleep(60_000)]);
  const state = world.ledger().get(world.streams.ready('shop'))?.at(-1)?.event;
  return [
    ...(status?.state === 'ready' && !status.unread ? [] : [`status: ${status?.says ?? 'no answer'}`]),
    ...(state?.type === 'readiness-changed' ? state.data.state.findings : []).flatMap(({ verdict, what }) =>
      verdict === 'warn' ? [] : `readiness: ${what}`,
    ),
    ...(findOperation(world, 'self-test')?.ended?.outcome === 'succeeded' ? [] : ['the self-test has not passed']),
  ];
}
