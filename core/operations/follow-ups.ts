import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { mayDeleteDatabase, mayMove } from '../base/mode.ts';
import { formatCountNouns } from '../compute/kinds.ts';
import { getMoveRules, leavesOldWriter } from '../data/kinds.ts';
import { formatList } from '../engine/format/block-kit.ts';
import { findFenceHolder, findIntentHolder, isBackHomeWithoutFailback } from '../engine/intent.ts';
import type { LedgerEvent } from '../engine/ledger.ts';
import type { Operation } from '../engine/operation.ts';
import type { RescueSnapshot } from '../engine/report.ts';
import { getApprovedApp } from '../engine/terms.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { formatRequestCommand } from '../plan/requests.ts';
import { hasNothingToFence, staysRunningWhenLeft } from '../plan/without-services.ts';
import { isOpenForUsers } from '../steps/fence/stranded-users.ts';
import {
  findFencedTimeBeforeUnreachable,
  findUnreadServices,
  isStopLeftToPeople,
  lacksConfirmedFence,
  listDoubledWorkers,
} from '../steps/fence/verdict.ts';
import { hasNoStandby } from '../steps/report/failback-summary.ts';
import { findRescueSnapshot } from '../steps/report/rescue.ts';
import { lacksConfirmedPin } from '../steps/switch-traffic/moved.ts';
import { getTrafficMove } from '../traffic/kinds.ts';
import { findSkippedWork, formatSkippedWork, type SkippedWork } from './skipped-work.ts';

/** What a move may leave to do, most dangerous first. People type these words to dismiss one. */
const FOLLOW_UP_KINDS = ['fence', 'skipped', 'code', 'snapshot', 'pin', 'standby'] as const;

/** `operation` is the move that left it, and `region` the one that this move left. */
export type FollowUp =
  | (Pick<RescueSnapshot, 'operation' | 'region'> & {
      readonly kind: Exclude<(typeof FOLLOW_UP_KINDS)[number], 'snapshot'>;
      /** What people run to end it. Left out if a command of Muster does. */
      readonly commands?: readonly string[];
      /** With `standby`: the database in the region is stale, and this command rebuilds it. */
      readonly reprotectCommand?: string;
      /** With `standby`: that is the standby's database, after a failback. */
      readonly isStandbyStale?: true;
      /** With `fence`: when the region was seen stopped, if it has fallen silent since. UTC, ISO 8601. */
      readonly stoppedAt?: string;
      /** With `fence`: the region answers, but not for these services. */
      readonly unread?: string;
      /** With `fence`: sentences about what only people can stop there. */
      readonly manualStops?: readonly string[];
      /** With `fence`: muster.yaml names no service that Muster could stop. */
      readonly isLeftToPeople?: boolean;
      /** With `fence`: what Muster stops there, such as `pods`. */
      readonly countNouns?: string;
      /** With `fence`: the application may run in both regions, and only these workers must stop. */
      readonly workers?: readonly string[];
      /** With `standby`: the database in the region is still a writer of its own. */
      readonly hasOldWriter?: boolean;
      /** With `fence`: Muster lets the region serve its last users. */
      readonly isOpenForUsers?: true;
      /** With `fence` and `pin`: the deployed mode lets Muster do nothing about it. */
      readonly isAbandoned?: true;
      /** With `standby`: `database.mayDelete` is false. */
      readonly isDeletedByPeople?: true;
      /** With `skipped`: what is still open. */
      readonly says?: string;
    } & SkippedWork)
  | (RescueSnapshot & { readonly kind: 'snapshot' });

declare module '../engine/ledger.ts' {
  interface EventData {
    /** lock#: a person has taken an entry off the list. `command` is Slack's id, because Slack may deliver it twice. */
    'follow-up-dismissed': Pick<FollowUp, 'kind' | 'operation'> & { readonly command: string };
  }
}

/**
 * Returns what is left to do after an application's ended operations. An entry ends with the reconciler's observation
 * that it is done, or with its dismissal in `lockEvents`. `deployedApp` limits what it says that Muster will do. Pure.
 */
export function listFollowUps(
  newestFirst: readonly Operation[],
  lockEvents: readonly LedgerEvent[] = [],
  deployedApp?: ApplicationConfig,
): readonly FollowUp[] {
  const endedOperations = newestFirst.filter((operation) => operation.ended !== undefined);
  const [intentHolder, fenceHolder] = [findIntentHolder(endedOperations), findFenceHolder(newestFirst)];
  const listFollowUpIfOpen = (
    kind: Exclude<FollowUp['kind'], 'snapshot'>,
    operation: Operation | undefined,
    isOpen: (operation: Operation) => boolean,
  ) =>
    operation?.ended !== undefined && isOpen(operation)
      ? [{ kind, operation: operation.id, region: operation.plan.from }]
      : [];
  const standbyCommands = intentHolder === undefined ? [] : getMoveRules(intentHolder.plan).standbyCommands;
  const stoppedAt = fenceHolder && findFencedTimeBeforeUnreachable(fenceHolder);
  const unread = fenceHolder && findUnreadServices(fenceHolder);
  const manualStops = fenceHolder === undefined ? [] : listManualStops(fenceHolder);
  const app = fenceHolder && getApprovedApp(fenceHolder);
  const isLeftToPeople = fenceHolder !== undefined && isStopLeftToPeople(fenceHolder) && !staysRunningWhenLeft(app);
  const workers = app !== undefined && staysRunningWhenLeft(app) ? app.workers.map(({ name }) => name) : [];
  const says = (intentHolder && formatSkippedWork(intentHolder)) ?? '';
  const followUps: readonly FollowUp[] = [
    ...listFollowUpIfOpen(
      'fence',
      fenceHolder,
      (move) => isLeftToPeople || ((lacksConfirmedFence(move) || !mayMove(deployedApp)) && !hasNothingToFence(app)),
    ).map((entry) => ({
      ...entry,
      ...(stoppedAt !== undefined && { stoppedAt }),
      ...(unread !== undefined && { unread }),
      ...(manualStops.length > 0 && { manualStops }),
      countNouns: formatCountNouns(app),
      ...(isLeftToPeople && { isLeftToPeople }),
      ...(workers.length > 0 && { workers }),
      ...(fenceHolder && isOpenForUsers(fenceHolder) && { isOpenForUsers: true as const }),
    })),
    ...listFollowUpIfOpen('skipped', intentHolder, () => says !== '').map((entry) => ({
      ...entry,
      says,
      ...(intentHolder && findSkippedWork(intentHolder)),
    })),
    ...listFollowUpIfOpen('code', intentHolder, isInfrastructureCodeOutdated),
    ...listSnapshotFollowUps(endedOperations),
    ...listFollowUpIfOpen(
      'pin',
      intentHolder,
      (operation) => getTrafficMove(operation.plan)?.needsPin === true && lacksConfirmedPin(operation),
    ),
    ...listFollowUpIfOpen('standby', intentHolder, hasNoStandby).map((entry) => ({
      ...entry,
      ...(intentHolder && describeStaleDatabase(intentHolder)),
      ...(standbyCommands.length > 0 && { commands: standbyCommands }),
      ...(intentHolder?.plan.forced && leavesOldWriter(intentHolder.plan) && { hasOldWriter: true }),
    })),
  ];
  const dismissals = lockEvents.flatMap((event) => (event.type === 'follow-up-dismissed' ? [event.data] : []));
  return followUps
    .filter(({ kind, operation }) => !dismissals.some((entry) => entry.kind === kind && entry.operation === operation))
    .map((followUp) => (deployedApp === undefined ? followUp : limitToRights(followUp, deployedApp)));
}

function limitToRights(followUp: FollowUp, app: ApplicationConfig): FollowUp {
  if (followUp.kind === 'standby') return mayDeleteDatabase(app) ? followUp : { ...followUp, isDeletedByPeople: true };
  if (mayMove(app)) return followUp;
  if (followUp.kind === 'snapshot') return { ...followUp, isAtRisk: true };
  return followUp.kind === 'fence' || followUp.kind === 'pin' ? { ...followUp, isAbandoned: true } : followUp;
}

function listManualStops(move: Operation): readonly string[] {
  const { home, notes, plan } = move;
  const workers = listDoubledWorkers(move);
  const isRestarted = home.fence?.fence === 'draining' && notes.some(({ note }) => note.kind === 'set-back');
  return [
    ...(workers.length === 0
      ? []
      : [
          `Stop ${formatList(workers, 4)} in ${plan.from}: ${workers.length === 1 ? 'this worker' : 'these workers'} may run in both regions.`,
        ]),
    ...(isRestarted ? [`Pause the tool that undoes the move: ${plan.from} is not stopped.`] : []),
  ];
}

function describeStaleDatabase({ application, plan }: Operation) {
  if (getMoveRules(plan).oldDatabaseAfterMove !== 'stale') return undefined;
  return {
    reprotectCommand: formatRequestCommand('reprotect', application),
    ...(!isMoveFromHome(plan) && { isStandbyStale: true as const }),
  };
}

/** The code describes the application at home. A failback checks that it does so again, unless people skip that. */
const isInfrastructureCodeOutdated = (operation: Operation): boolean =>
  KIND_TRAITS[operation.plan.kind].sides.to === 'standby'
    ? !isBackHomeWithoutFailback(operation)
    : ['skipped', 'unconfirmed'].includes(operation.steps.get('restore-infrastructure-code')?.outcome ?? '');

/** A failback's report carries the entry of the promote before it, which may be many operations ago by then. */
function listSnapshotFollowUps(newestFirst: readonly Operation[]): readonly FollowUp[] {
  const reportedSnapshots = newestFirst.flatMap(({ ended }) => ended?.report?.rescue ?? []);
  const recentSnapshots = newestFirst.flatMap(
    (recentOperation) =>
      findRescueSnapshot(
        recentOperation,
        reportedSnapshots.find(({ operation }) => operation === recentOperation.id)?.snapshot ?? null,
      ) ?? [],
  );
  const olderSnapshots = reportedSnapshots.filter(({ operation }) => newestFirst.every(({ id }) => id !== operation));
  return [...recentSnapshots, ...olderSnapshots].map((rescue) => ({ kind: 'snapshot', ...rescue }));
}

/** A rebuild deletes a database. That is safe only while the other one is seen to have the newest data. */
export function withoutRebuildAdvice(followUp: FollowUp): FollowUp {
  if (followUp.kind !== 'standby') return followUp;
  const { kind, operation, region } = followUp;
  return { kind, operation, region };
}

/** A message stays in Slack after the newest data has moved. So only a view that observes both databases prints a deletion. */
export const withoutDeletionCommands = (followUp: FollowUp): FollowUp =>
  followUp.kind === 'standby' ? { ...followUp, commands: [] } : followUp;
