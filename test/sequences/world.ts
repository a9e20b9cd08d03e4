import type { Config } from '../../core/base/config/schema.ts';
import type { Stream } from '../../core/base/streams.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import type { HomeVerdict } from '../../core/plan/placement/home.ts';

export const NEVER = Number.POSITIVE_INFINITY;
/** A little over 15 s, so that every second poll falls just inside the step's slot for a retry. */
const TICK_S = 15.01;
export const TICKS_PER_MINUTE = 4;
const DRAIN_S = 30;

/** How a try of the call ends. `effect` and `late-effect` return an error, but move the writer. A crash is Muster's. */
export type Answer = 'ok' | '5xx' | 'busy' | 'denied' | 'effect' | 'late-effect' | 'crash' | 'crash-effect';

/** What is really the case, whatever Muster believes. Times are seconds since the plan. */
export interface World {
  readonly config: Config;
  readonly isReplica: boolean;
  /** A MySQL replica reports whole seconds, and no lag while it cannot reach its source. */
  readonly isMySql?: true;
  /** False if DNS has moved the users by itself. */
  readonly doUsersStayHome: boolean;
  /** The step `fence` stops a worker service, but only the reconciler stops a scheduled job before the move. */
  readonly worker?: 'service' | 'job';
  /** True if a healthy home serves users despite its fence, because muster.yaml lacks a service. */
  readonly doesFenceLeak?: true;
  readonly streams: Map<Stream, readonly LedgerRecord[]>;
  /** Receives a line for each event and try. */
  readonly trace?: ((line: string) => void) | undefined;
  /** The start's name, and the events since. */
  path: readonly string[];

  now_s: number;
  tick: number;
  /** Each append takes a millisecond, so that the events of a tick keep their order. */
  appendsInTick: number;

  /** How home looks from the standby. */
  home: HomeVerdict;
  /** True if home looks lost, but goes on writing. */
  isCut: boolean;
  hasReturned: boolean;
  homeApis: 'ok' | 'silent' | 'refusing';
  tasksStopAt_s: number;
  jobStopsAt_s: number;
  wroteUntil_s: number;
  /** `wroteUntil_s` at the reconciler's last run. */
  wroteUntilLastCheck_s: number;
  /** True if home answered and wrote at that run. */
  wasActiveAtLastCheck?: boolean;
  /** True if home has written while it looked lost, and the reconciler has not seen it answer since. */
  hasWrittenInSilence?: boolean;
  /** True if home refused the fence at the last run in which it answered. */
  hasRefusedFence?: boolean;

  isReplicating: boolean;
  replicatedUntil_s: number;
  metric: 'ok' | 'stopped' | 'unreadable';
  /** Newest first. */
  lagPoints: readonly { readonly at_s: number; readonly lag_s: number }[];

  answer: Answer;
  /** Replaces `answer` for one try. */
  nextAnswer?: Answer | undefined;
  triedAt_s: number;
  /** When the writer begins to move, and how the try that moves it ended. */
  effect?: {
    readonly at_s: number;
    readonly answer: Answer;
    readonly canLose: boolean;
    readonly wasExcessive: boolean;
    readonly wasHomeWriting: boolean;
  };
  stepAwayUntil_s: number;

  /** The limit in the request that was approved last. Null if it has none. */
  approvedLoss_s: number | null;
  approvedAt_s: number;
  isAbortRequested: boolean;
  end?: 'moved' | 'aborted' | 'failed' | undefined;
}

/** All other members are replaced and never changed, so the copy can share them. */
export const forkWorld = (world: World): World => ({ ...world, streams: new Map(world.streams) });

export const hasMoveBegun = ({ effect, now_s }: World): boolean => now_s >= (effect?.at_s ?? NEVER);
export const areTasksRunning = ({ now_s, tasksStopAt_s }: World): boolean => now_s < tasksStopAt_s;
export const isJobRunning = ({ jobStopsAt_s, now_s, worker }: World): boolean =>
  worker === 'job' && now_s < jobStopsAt_s;
export const areHomeApisSilent = ({ home, homeApis }: World): boolean => home === 'lost' || homeApis === 'silent';
const isHomeAlive = ({ home, isCut }: World): boolean => home !== 'lost' || isCut;

export const areUsersServed = (world: World): boolean =>
  world.home === 'healthy' && world.doUsersStayHome && (areTasksRunning(world) || world.doesFenceLeak === true);

export const isHomeWriting = (world: World): boolean =>
  isHomeAlive(world) &&
  (areUsersServed(world) ||
    isJobRunning(world) ||
    (areTasksRunning(world) && (world.doUsersStayHome || world.worker === 'service')));

/** How long users of a home that no one can stop go on writing there after the call. */
const UNSTOPPED_WRITES_S = 120;

/** Returns the span of home's writes that a forced call would lose now. */
export function getLoss_s(world: World, wroteUntil_s = world.wroteUntil_s): number {
  const isUnstoppable = world.homeApis === 'silent' && world.home !== 'lost' && isHomeWriting(world);
  return Math.max(0, wroteUntil_s - world.replicatedUntil_s) + (isUnstoppable ? UNSTOPPED_WRITES_S : 0);
}

export function stopTasks(world: World): void {
  world.tasksStopAt_s = Math.min(world.tasksStopAt_s, world.now_s + DRAIN_S);
}

/** Lets one tick pass, in which home writes and replicates. */
export function advanceWorld(world: World): void {
  world.now_s += TICK_S;
  world.tick += 1;
  world.appendsInTick = 0;
  if (hasMoveBegun(world)) return;

  const isReplicating = world.isReplicating && world.home !== 'lost';
  if (isHomeWriting(world)) world.wroteUntil_s = world.now_s;
  if (isHomeWriting(world) && world.home === 'lost') world.hasWrittenInSilence = true;
  if (isReplicating) world.replicatedUntil_s = world.now_s;

  // Aurora's metric ends with its replication. That of a PostgreSQL replica goes on, and grows.
  const isPublishing = world.metric !== 'stopped' && (isReplicating || world.isReplica);
  if (!isPublishing || world.tick % TICKS_PER_MINUTE !== 0) return;

  const lag_s = world.now_s - world.replicatedUntil_s + 0.2;
  const mySqlLag_s = world.home === 'lost' ? 0 : Math.floor(lag_s);
  const point = { at_s: world.now_s, lag_s: world.isMySql ? mySqlLag_s : lag_s };
  world.lagPoints = [point, ...world.lagPoints.slice(0, 30)];
}
