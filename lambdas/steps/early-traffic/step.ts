import type { GlobalClusterMembership } from '../../../core/aws/topology.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import { getStepData } from '../../../core/runner/step-data.ts';
import {
  earlyTraffic as definition,
  type EarlyTrafficData,
  hasMaintenancePage,
} from '../../../core/steps/early-traffic/definition.ts';
import {
  findEarlyTrafficBlocker,
  findUnmetEarlyTrafficCondition,
  hasAwsCancelledMove,
  isForcedMovePending,
} from '../../../core/steps/early-traffic/early.ts';
import { preflight } from '../../../core/steps/preflight/definition.ts';
import { createListenerClient } from '../../aws/listener.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import { hasHomeWrittenSince } from '../../plan/home-writes.ts';
import type { Decision, Step, StepChange, StepContext } from '../../runner/step.ts';
import type { SwitchChange } from '../../traffic/client.ts';
import { getTrafficClient } from '../../traffic/kinds.ts';
import {
  type EntrancesObservation,
  handleEntranceRefusal,
  observeFurtherRecords,
} from '../switch-traffic/entrances.ts';
import { getUserMove, toStepChange } from '../switch-traffic/move.ts';

export interface EarlyTrafficObservation extends Pick<EntrancesObservation, 'entrances'> {
  /** The global cluster's members. Read only once the writer's move has been called or observed. */
  readonly membership: GlobalClusterMembership | undefined;
  /** The changes that would move users to the standby. Empty if users are there. */
  readonly pendingChanges: readonly StepChange<SwitchChange>[];
  /** Why traffic cannot be switched to the standby. */
  readonly fault: string | undefined;
  /** True if home has written data since it became unreachable, so it may still be serving users. */
  readonly isHomeWriting?: boolean;
  /** True if the standby's load balancer shows the maintenance page. */
  readonly isMaintenancePageShown?: boolean;
}

/**
 * Routes users to the standby while Aurora is still moving the writer, as soon as that can lose no data
 * (core/steps/early-traffic/early.ts). The step then waits for Aurora to finish. It fails if Aurora cancels the move
 * and no forced move follows. The rollback (lambdas/steps/rollback.ts) then routes users home, as after an abort or a
 * crash. `switch-traffic` pins the health check (makes it always unhealthy) once the writer has moved.
 */
export const earlyTraffic: Step<EarlyTrafficObservation, SwitchChange, EarlyTrafficData> = {
  definition,
  getTimeLimit_s: () => 6 * 3600,
  atLimit: 'go-on',
  isShortcut: true,
  pollInterval_s: 1,
  observe: async (context, previous) => {
    const [membership, isMaintenancePageShown] = await Promise.all([
      observeMembersOnceMoving(context),
      isShowingMaintenancePage(context),
    ]);
    if (!shouldObserveTrafficSwitch(membership, isMaintenancePageShown, context)) return { membership, ...NO_CHANGES };
    const [switchState, isHomeWriting] = await Promise.all([
      observeTrafficSwitch(context, previous?.observation.entrances),
      isHomeStillWriting(context),
    ]);
    return { membership, ...switchState, isHomeWriting, isMaintenancePageShown };
  },
  decide: decideEarlyTraffic,
  handleRefusal: handleEntranceRefusal,
  perform: (change) => change.apply(),
};

/** Checks for writes at home again right before users move. The check in `preflight` was before the scale-out. */
async function isHomeStillWriting({ app, operation, state, now_ms }: StepContext): Promise<boolean> {
  const silentSince = getStepData(operation, preflight)?.silentSince ?? null;
  return !hasRoutedUsers({ state }) && silentSince !== null && (await hasHomeWrittenSince(silentSince, app, now_ms));
}

const NO_CHANGES: Omit<EarlyTrafficObservation, 'membership'> = { pendingChanges: [], fault: undefined };
/** How long a traffic change may take to become visible. The step rereads the switch for this long. */
const CHANGE_PROPAGATION_MS = 15_000;

/**
 * Route 53 accepts few calls a second for the whole account. So the step asks it only when something depends on the
 * answer.
 */
function shouldObserveTrafficSwitch(
  membership: GlobalClusterMembership | undefined,
  isMaintenancePageShown: boolean,
  context: StepContext,
): boolean {
  const { operation, state, now_ms } = context;
  // The step ends with the writer's move. A read that keeps failing must not hold up the steps after it.
  if (operation.steps.get('promote-database')?.status === 'done') return false;
  const routedAt = state?.acts.at(-1)?.at;
  if (routedAt === undefined) {
    return (
      findUnmetEarlyTrafficCondition(
        operation,
        getStepData(operation, preflight),
        membership,
        isMaintenancePageShown,
      ) === undefined
    );
  }
  return now_ms - Date.parse(routedAt) < CHANGE_PROPAGATION_MS;
}

const hasRoutedUsers = ({ state }: Pick<StepContext, 'state'>): boolean => (state?.acts.length ?? 0) > 0;

export function decideEarlyTraffic(
  observation: EarlyTrafficObservation,
  context: Pick<StepContext, 'operation' | 'state' | 'now_ms'>,
): Decision<SwitchChange, EarlyTrafficData> {
  const { operation, now_ms } = context;
  const { from, to } = operation.plan;
  const { awsServiceName: databaseService } = getMoveRules(operation.plan);
  const areUsersRouted = hasRoutedUsers(context);

  const promoteStep = operation.steps.get('promote-database');
  if (promoteStep?.status === 'done') {
    const detail = areUsersRouted
      ? `users moved to ${to} while ${databaseService} moved the writer`
      : 'the writer was there first';
    return { do: 'done', outcome: areUsersRouted ? 'done' : 'not-needed', detail, data: { led: areUsersRouted } };
  }

  const stillWritingReason =
    observation.isHomeWriting === true ? `${from} has written since it fell silent: it may serve users` : undefined;
  const blocker = areUsersRouted
    ? undefined
    : (stillWritingReason ??
      findEarlyTrafficBlocker(operation, getStepData(operation, preflight), observation.isMaintenancePageShown));
  if (blocker !== undefined) return { do: 'done', outcome: 'not-needed', detail: blocker, data: { led: false } };

  if (areUsersRouted && hasAwsCancelledMove(operation, observation.membership, now_ms)) {
    if (isForcedMovePending(operation))
      return { ...createWaitDecision('users stay there for the forced move'), waitsForStep: true };
    const detail = `${databaseService} gave the move up: ${from} is the writer, and users are sent to it again`;
    return { do: 'done', outcome: 'failed', detail, data: { led: false } };
  }

  // Users have been moved, and nothing is left to change. Keep waiting until Aurora has finished.
  if (areUsersRouted && observation.pendingChanges.length === 0) {
    // Once the writer stops moving, reload the ledger, where `promote-database` is about to record the result.
    const { failover, members = [] } = observation.membership ?? {};
    const isWriterMoving = failover !== undefined && !members.some(({ isWriter, region }) => isWriter && region === to);
    return {
      ...createWaitDecision(`users are sent there, and ${databaseService} still moves the writer`),
      ...(isWriterMoving ? {} : { waitsForStep: true }),
    };
  }

  if (observation.fault !== undefined) return createWaitDecision(observation.fault);
  const unmetCondition = findUnmetEarlyTrafficCondition(
    operation,
    getStepData(operation, preflight),
    observation.membership,
    observation.isMaintenancePageShown,
  );
  if (unmetCondition !== undefined) return { ...createWaitDecision(unmetCondition), waitsForStep: true };

  return observation.pendingChanges.length > 0
    ? { do: 'change', changes: observation.pendingChanges }
    : createWaitDecision('users are sent there already');
}

const createWaitDecision = (why: string) => ({ do: 'wait', why }) as const;

/** Checks for the maintenance page only until users are routed. After that, `switch-listener` replaces it. */
async function isShowingMaintenancePage({ app, operation, state }: StepContext): Promise<boolean> {
  if (app.listener === undefined || !hasMaintenancePage(operation.plan, app) || hasRoutedUsers({ state })) return false;
  const client = createListenerClient(operation.plan.to, getClientOptions(app, STANDARD_RETRY));
  const observation = await tryCall(client.observe(app.listener.arn));
  return observation.ok && observation.value.action?.Type === 'fixed-response';
}

async function observeMembersOnceMoving(context: StepContext): Promise<GlobalClusterMembership | undefined> {
  const { app, operation } = context;
  // Skip the RDS call until the writer's move has been called or observed, because its result cannot matter yet.
  const wasMoveCalled = (operation.steps.get('promote-database')?.acts.length ?? 0) > 0;
  if (operation.database === undefined && !wasMoveCalled) return undefined;
  const observation = await tryCall(
    getDatabaseClient(app).observeMembers(operation.plan.to, getClientOptions(app, STANDARD_RETRY)),
  );
  return observation.ok ? observation.value : undefined;
}

async function observeTrafficSwitch(
  context: StepContext,
  previous: EarlyTrafficObservation['entrances'],
): Promise<Omit<EarlyTrafficObservation, 'membership'>> {
  const { changes, fault } = await getTrafficClient(context.app).observeEarlySwitch(getUserMove(context));
  if (changes.length > 0 || fault !== undefined) return { pendingChanges: changes.map(toStepChange), fault };
  const entrances = await observeFurtherRecords(context, definition.id, previous);
  return { pendingChanges: entrances.flatMap(({ change }) => (change ? toStepChange(change) : [])), fault, entrances };
}
