import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { findWriterRegion, isStandalone } from '../../../core/data/database-state.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { Note } from '../../../core/events/notes.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { formatDuration } from '../../../core/wording/text.ts';
import type { StepContext } from '../../runner/step.ts';
import { findNewestCall, wasFailoverObserved } from './calls.ts';

type Context = Pick<StepContext, 'operation' | 'state' | 'now_ms' | 'responseCache'>;

/** How often the step records that it still sees RDS. After 20 minutes it does so less often, to bound the ledger. */
const RECORD_INTERVAL_S = 20;
/** The least time that a failover takes, and that it takes with the old writer's rebuild (docs/internals/aws-checks.md). */
const [MIN_FAILOVER_S, MIN_FAILOVER_AND_REBUILD_S] = [60, 180];

/**
 * Records whether a failover by hand can have replaced Muster's switchover unseen. Only the gap before the writer's
 * arrival counts, because a failover in an earlier gap would have moved the writer then.
 */
export function listSwitchoverEvents(observation: DatabaseObserved, context: Context): readonly NewEvent[] {
  const note = findSwitchoverNote(observation, context);
  return note ? [{ type: 'step-noted', by: 'step:promote-database', data: { step: 'promote-database', note } }] : [];
}

function findSwitchoverNote(observation: DatabaseObserved, context: Context): Note | undefined {
  const { operation, now_ms, responseCache } = context;
  const { from, to } = operation.plan;
  const call = findNewestCall(context, 'switchover');
  if (call === undefined || !getMoveRules(operation.plan).maySnapshotLostWrites) return undefined;
  if (operation.database?.writer === to || isStandalone(observation)) return undefined;
  if (wasFailoverObserved(observation, context) || findNewestCall(context, 'failover')?.acceptedAt) return undefined;

  const seenTimes = operation.notes.flatMap(({ note }) => (note.kind === 'switchover-seen' ? note.at : []));
  const lastSeenAt = [call.acceptedAt ?? call.at, ...seenTimes].sort().at(-1);
  if (findWriterRegion(observation, to) !== to) {
    const isDue = secondsSince(lastSeenAt, now_ms) >= Math.max(RECORD_INTERVAL_S, secondsSince(call.at, now_ms) / 60);
    const isFresh = responseCache?.hasReusedSince(now_ms) !== true;
    return isDue && isFresh ? { kind: 'switchover-seen', at: new Date(now_ms).toISOString() } : undefined;
  }

  // The poll began at `now_ms`, but RDS may have answered much later.
  const gap_s = secondsSince(lastSeenAt, Math.max(now_ms, responseCache?.lastResponseAt_ms ?? 0));
  const isFollowing = observation.members.some((one) => one.region === from && one.synchronization === 'connected');
  const isStillShown = observation.failover?.dataLossAllowed === false;
  if (isStillShown || gap_s < (isFollowing ? MIN_FAILOVER_AND_REBUILD_S : MIN_FAILOVER_S)) return undefined;

  // Names only the day, because messages reformat every time.
  const words = `Muster could not see RDS for ${formatDuration(Math.round(gap_s))}, which may hide a failover by hand. Look for one: aws rds describe-events --region ${to} --start-time ${call.at.slice(0, 10)}`;
  return { kind: 'switchover-unobserved', words };
}
