import type { ApplicationConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import { mayMove } from '../base/mode.ts';
import type { Side } from '../base/side.ts';
import { formatCount } from '../base/units.ts';
import { formatFindingId, hasIdPrefix } from '../checks/finding-ids.ts';
import { hasIdleWriteCheck } from './idle-write.ts';

export type QueuePair = Readonly<Record<Side, string>>;

/** A pair of queues with jobs in the standby. `count` is absent if SQS did not answer. */
export interface StandbyJobs extends QueuePair {
  readonly count?: number;
}

/** Returns the pairs whose standby queue must be empty before a move that can wait. */
export function listIdleQueues(app: ApplicationConfig): readonly QueuePair[] {
  const { accept = [], leaveOut = [] } = app.readiness ?? {};
  if (!mayMove(app) || servesBoth(app) || leaveOut.some(({ check }) => check === 'stream-workers')) return [];
  return (app.queues ?? []).filter(({ home }) => accept.every(({ name }) => name !== home));
}

/** Names no command, because people may paste it days later, when the queue has the users' jobs. The console shows their number. */
const PURGE_ADVICE = 'purge the queue in the SQS console, but never after a promote';

const formatTestWriteNote = (app: ApplicationConfig): string =>
  app.verify.writeUrl !== undefined && hasIdleWriteCheck(app)
    ? ' Muster may be the sender: its test write goes to the standby too, so jobs return until verify.writeUrl makes none.'
    : '';

/** Returns the finding about jobs that wait in a standby at rest. */
export const describeStandbyJobs = (app: ApplicationConfig, pair: QueuePair): { what: string; fix: string } => ({
  what: `jobs wait in the queue ${pair.standby} in ${app.standby}, and a move would run them, even if home has run the same ones`,
  fix: `look at them, because users may have sent some.${formatTestWriteNote(app)} If they may run, add ${pair.home} to readiness.accept. If not, turn off what sends them, and ${PURGE_ADVICE}`,
});

/** Returns what a drill's result says of the jobs that it has left. */
export function formatDrillJobs(region: string, jobs: StandbyJobs): string {
  const queue = `the queue ${jobs.standby} in ${region}`;
  const state =
    jobs.count === undefined
      ? `The drill may have left jobs in ${queue}, which Muster could not read.`
      : `The drill has left ${queue} with ${formatCount(jobs.count, 'job', 'jobs')}.`;
  return `${state} Muster refuses a planned move while jobs wait there, because it would run them. If they may run, add ${jobs.home} to \`readiness.accept\`. If no user has sent any, ${PURGE_ADVICE}.`;
}

export const CROSSED_PREFIX = formatFindingId({ kind: 'unsafe-move', subject: 'crossed/' });

/** The id names the file's entry, so that a correction counts at once. `readiness.accept` does not end its refusal of a move. */
export const formatCrossedId = ({ home, standby }: QueuePair): string => `${CROSSED_PREFIX}${home}/${standby}/`;

/** Returns whether a finding is about a crossed entry that muster.yaml no longer has. */
export const isUncrossedSince = (finding: { readonly id: string }, { queues = [] }: ApplicationConfig): boolean =>
  hasIdPrefix(finding, [CROSSED_PREFIX]) && !hasIdPrefix(finding, queues.map(formatCrossedId));
