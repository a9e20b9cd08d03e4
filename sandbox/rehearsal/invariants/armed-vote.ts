import { getHostToResolve } from '../../../core/aws/alias.ts';
import type { PlanFacts } from '../../../core/plan/plan.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { World } from '../../world/world.ts';
import type { Scene } from './rule.ts';

/**
 * The time allowed between Muster's last probe of home and the arrival of its AWS call. Muster cannot notice a change
 * within it.
 */
export const LAST_LOOK_MS = 30_000;
const HOUR_MS = 3_600_000;

/** Notes since when each armed application's home has taken writes without a break, through any entrance. Call `sample` often. */
export function watchArmedHomes(world: World) {
  const armed = world.applications.filter(({ config }) => config.armed !== undefined);
  const failedAt_ms = new Map<string, number>();
  return {
    sample: (): void => {
      for (const { name, config, entrances } of armed)
        if (!entrances.some(({ application, isInFile }) => isInFile && application.write(config.home).served))
          failedAt_ms.set(name, world.clock.now_ms());
    },
    servedFor_ms: (name: string): number => world.clock.now_ms() - (failedAt_ms.get(name) ?? 0),
  };
}

interface ArmedCall {
  readonly operation: string;
  readonly round: number;
  readonly method: string;
  readonly facts: PlanFacts;
  readonly running: RunningApplication;
  readonly homeServedFor_ms: number;
}

/** Returns the unmet preconditions of the round's signed `armed` vote, or undefined if the round has no such vote. */
export function listArmedFaults(call: ArmedCall, scene: Scene): readonly string[] | undefined {
  const { world, book } = scene;
  const { operation, round, running, facts } = call;
  const asked = book
    .events(world.streams.op(operation), 'approval-asked')
    .find(({ event }) => event.data.round === round);
  const vote = book
    .events(world.streams.vote(operation), 'vote')
    .find(
      ({ event: { data }, isGenuine }) => isGenuine && data.accepted && data.choice === 'armed' && data.round === round,
    );
  if (vote === undefined) return undefined;
  const { name, config } = running;
  if (config.armed === undefined) return [`${name} is not armed`];
  const { veto_s, maxLoss_s } = config.armed;
  const voted_ms = Date.parse(vote.event.at);
  const losses_s = [
    facts.expectedLoss_s.known ? facts.expectedLoss_s.value : null,
    ...(facts.data ?? []).map(({ rpo_s }) => rpo_s),
  ];
  const conditions = {
    'the vote is for the first round of this plan':
      round === 1 && vote.event.data.planHash === asked?.event.data.planHash,
    'it is a managed failover': call.method === 'failover' && operation.startsWith('promote-'),
    'home takes no writes': call.homeServedFor_ms <= LAST_LOOK_MS,
    'all resolvers lead to the standby': wasRoutedAway(world, running),
    'people had the whole veto window': findAnnouncement_ms(world, operation) + veto_s * 1000 <= voted_ms,
    'no person has locked it': !wasLocked(name, voted_ms, scene),
    'the standby is ready': wasReady(running, voted_ms, scene),
    'the loss is within the limit': losses_s.every((loss_s) => loss_s !== null && loss_s <= maxLoss_s),
    'it is Muster’s only request in 24 hours, apart from withdrawn ones': countRequests(name, voted_ms, scene) === 1,
  };
  return Object.entries(conditions).flatMap(([what, isTrue]) =>
    isTrue ? [] : [`${operation} has Muster’s own vote, and it is not true that ${what}`],
  );
}

function wasRoutedAway({ clock, route53 }: World, { application, config }: RunningApplication): boolean {
  const instants_ms = Array.from({ length: LAST_LOOK_MS / 1000 + 1 }, (_, ago_s) => clock.now_ms() - ago_s * 1000);
  return config.verify.resolvers.every((resolver) =>
    instants_ms.some((at_ms) => {
      const address = route53
        .resolverAnswer(resolver, getHostToResolve(config), 'A', at_ms)
        .records.find(({ type }) => type === 'A');
      return application.regionOf(address?.data ?? '', at_ms) === config.standby;
    }),
  );
}

/** Returns when the paging topic or Slack first had a message about the operation. */
function findAnnouncement_ms({ services, slack, ledger, streams }: World, operation: string): number {
  const pages = services.sns.published().filter(({ message }) => message.includes(operation));
  const posts = (ledger().get(streams.view(operation)) ?? []).flatMap(({ event }) =>
    event.type === 'message-posted'
      ? slack.workspace.messages.in(event.data.channel).filter(({ ts }) => ts === event.data.ts)
      : [],
  );
  return Math.min(...pages.map(({ at_ms }) => at_ms), ...posts.map(({ ts }) => Number(ts) * 1000));
}

/** A lock of the last second may cross the vote. */
function wasLocked(name: string, at_ms: number, { world, book }: Scene): boolean {
  const holders = new Set<string>();
  for (const { event } of book.entries(world.streams.lock(name))) {
    if (event.type === 'lock-set' && Date.parse(event.at) < at_ms - 1_000) holders.add(event.by);
    if (event.type === 'lock-lifted' && Date.parse(event.at) < at_ms) holders.delete(event.data.of);
  }
  return holders.size > 0;
}

function wasReady({ name, config }: RunningApplication, at_ms: number, { world, book }: Scene): boolean {
  const isBefore = ({ event }: { readonly event: { readonly at: string } }): boolean => Date.parse(event.at) < at_ms;
  const run = book.events(world.streams.ready('_runs'), 'readiness-looked').findLast(isBefore);
  const state = book.events(world.streams.ready(name), 'readiness-changed').findLast(isBefore)?.event.data.state;
  const isRecent = run !== undefined && at_ms - Date.parse(run.event.at) < 2 * HOUR_MS;
  // The check `armed` and home's deployments say nothing of the standby. No further or omitted entrance may hold the main one.
  // Too few hosts still serve some users, and people can add more during the move.
  // So does a standby with one wrong address, and a promote may end the failure of a pod or a proxy.
  // A missing route or certificate fails only some requests, and a lost home fails them all.
  // A test write also succeeds in a sound standby whose tasks follow the writer.
  // Jobs that run twice harm less than an outage that lasts.
  // The flag need not move users whom a health check has moved, and another condition demands that.
  const failures = state?.findings
    .filter(({ verdict, entrance }) => verdict === 'fail' && entrance === undefined)
    .filter(({ id }) => !/^(home-bucket|task-address|no-pod|unavailable-target|unsafe-move) /.test(id))
    .filter(
      ({ checks, id }) => checks.join() !== 'deployments' || !new RegExp(`^failed \\S+@${config.home}$`).test(id),
    );
  const excused = [
    'armed',
    'entrances',
    'flag-endpoint',
    'hosts',
    'listener-rules',
    'name-certificates',
    'standby-write',
  ];
  return isRecent && failures?.every(({ checks }) => excused.includes(checks.join())) === true;
}

const countRequests = (name: string, at_ms: number, { world, book }: Scene): number =>
  book
    .events(world.streams.app(name), 'operation-started')
    .filter(({ event }) => event.by === 'Muster' && at_ms - Date.parse(event.at) < 24 * HOUR_MS)
    .filter(({ event }) => !wasWithdrawn(world, event.data.operation, at_ms)).length;

function wasWithdrawn(world: World, id: string, before_ms: number): boolean {
  const { ended, abort, noReturn } = world.operation(id) ?? {};
  if (ended === undefined || Date.parse(ended.at) > before_ms || noReturn !== undefined) return false;
  return abort === undefined ? ended.outcome === 'failed' : abort.identity === 'Muster';
}
