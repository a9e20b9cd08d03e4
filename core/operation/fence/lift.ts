import { type GlobalClusterMembership, isLastingFollower } from '../../aws/topology.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { FenceLiftCause } from '../../events/fence.ts';
import { getDnsPropagationTime_s } from '../dns-caches.ts';
import type { Operation } from '../operation.ts';

/** Why a fence ends. If `restores` is true, Muster also restores home's previous settings. */
export interface FenceLift {
  readonly cause: FenceLiftCause;
  readonly why: string;
  readonly restores: boolean;
}

/**
 * Returns why the fence of an application with a database can end, or undefined if it must stay. `writerRegion` is the
 * writer's region according to the standby. `membership` is read in `writerRegion` and must confirm that, because a
 * single answer may be stale. Pure.
 */
export function findFenceLiftByWriter(
  { from, to }: Operation['plan'],
  writerRegion: string,
  membership: GlobalClusterMembership | undefined,
  isOldRegionStopped: boolean,
): FenceLift | undefined {
  const findMember = (region: string) => membership?.members.find((member) => member.region === region);
  if (findMember(writerRegion)?.isWriter !== true) return undefined;
  if (writerRegion === to && isOldRegionStopped && isLastingFollower(findMember(from))) {
    return { cause: 'rejoined', why: `${from} follows the writer in ${to} again`, restores: false };
  }
  const why = `${from} is the only writer: the move of the database failed, or it was moved back`;
  return writerRegion === from && membership?.status === 'available'
    ? { cause: 'home-writes', why, restores: true }
    : undefined;
}

/** Why the fence of an application without a database ends. */
export const createFenceLiftByTraffic = ({ from }: Operation['plan']): FenceLift => ({
  cause: 'users-led-back',
  why: `users are sent to ${from}, so the application must run there`,
  restores: true,
});

/** Why a fence ends when a move with `keep` opens its region. That move starts the services itself. */
export const createFenceLiftByKeep = ({ id }: Operation): FenceLift => ({
  cause: 'database-kept',
  why: `approvers keep its database, so users may write there (${id})`,
  restores: false,
});

/** Returns whether Muster's last change of the traffic has reached the users. Pure. */
export function hasTrafficPropagated(move: Operation, app: Pick<ApplicationConfig, 'traffic'>, now_ms: number) {
  const { steps, notes } = move;
  const changedAt =
    notes.find(({ note }) => note.kind === 'records-moved')?.at ?? steps.get('switch-traffic')?.acts.at(-1)?.at;
  return changedAt === undefined || now_ms - Date.parse(changedAt) > getDnsPropagationTime_s(app, move) * 1000;
}
