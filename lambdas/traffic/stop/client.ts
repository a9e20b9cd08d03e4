import { isSameAct } from '../../../core/aws/acts.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatFlagUri, isSameResource } from '../../../core/base/resources.ts';
import { getHealthCheckSettleTime_s, type StopTraffic } from '../../../core/traffic/stop/pair.ts';
import { tryCall } from '../../base/errors.ts';
import {
  createBlockedSwitchState,
  createPendingSwitchState,
  DONE_SWITCH_STATE,
  type SwitchChange,
  type SwitchProgress,
  type SwitchState,
  type TrafficClient,
  type TrafficReader,
  type UserMove,
} from '../client.ts';
import { previewWithUnchangedSets } from '../preview.ts';
import { deleteFlag, isFlagSet, setFlag } from './flag.ts';
import {
  countCheckersSeeingFlag,
  isHealthCheckPinned,
  pinHealthCheck,
  readHealthCheckMode,
  unpinHealthCheck,
} from './pin.ts';

/** The pin is only mentioned in the step's result, so reading it must not delay that. */
const SHORT_PIN_TIMEOUT_MS = 1_000;
/** Checkers and resolvers usually follow the flag within two minutes. */
const USERS_OVERDUE_S = 150;

export function createStopClient(traffic: StopTraffic, app: ApplicationConfig): TrafficClient {
  const { flag, healthCheckId } = traffic;
  const flagUri = formatFlagUri(flag);
  const flagResource = { kind: 'flag', name: flagUri } as const;
  const healthCheckResource = { kind: 'health-check', name: healthCheckId } as const;
  // The flag is in the standby's bucket, for both directions.
  const hasFlag = ({ configuredApp }: UserMove): Promise<boolean> => isFlagSet(app, configuredApp.standby, flag);

  const planPutFlag = ({ configuredApp: { standby: region }, operationId }: UserMove): SwitchState =>
    createPendingSwitchState({
      act: { kind: 'put-flag', flag: flagUri },
      change: { resource: flagResource, region, before: 'absent', after: 'present' },
      apply: () => setFlag(app, region, flag, operationId),
    });

  async function observeMoveAway(move: UserMove, progress: SwitchProgress): Promise<SwitchState> {
    // The step waits for the resolvers' answers. It need not read a flag every second that stood a moment ago.
    if (!progress.wasSetAtLastPoll && !(await hasFlag(move))) return planPutFlag(move);
    const pinChange: SwitchChange = {
      act: { kind: 'pin-health-check', healthCheck: healthCheckId },
      change: { resource: healthCheckResource, region: 'global', before: 'watching', after: 'pinned' },
      isBestEffort: true,
      // A control plane that does not answer must not delay the step. If users were moved early, no other step waits for
      // it, and the reconciler sets the pin later.
      apply: async () => {
        await tryCall(
          pinHealthCheck(app, healthCheckId, progress.wereUsersRoutedEarly ? SHORT_PIN_TIMEOUT_MS : undefined),
        );
      },
    };
    // The pin is read only after users have arrived, because a silent control plane would delay each check of the resolvers.
    // Users who are overdue may be held at home by the check itself.
    const wasPinTried = progress.attemptedActs.some((act) => isSameAct(act, pinChange.act));
    const haveUsersArrived = wasPinTried && (await progress.haveUsersArrived());
    const areUsersOverdue = !haveUsersArrived && (progress.getTimeSinceChangeFrom_s('watching') ?? 0) > USERS_OVERDUE_S;
    const modeResult =
      haveUsersArrived || areUsersOverdue
        ? await tryCall(readHealthCheckMode(app, healthCheckId, SHORT_PIN_TIMEOUT_MS))
        : undefined;
    if (modeResult?.ok && modeResult.value === 'pinned')
      return { ...DONE_SWITCH_STATE, detailSuffix: '; the health check is pinned' };
    if (areUsersOverdue && modeResult?.ok && modeResult.value === 'held-home') {
      return createBlockedSwitchState(
        `the health check is disabled and not inverted, as force-home.sh leaves it, so it holds users at home. To let them go, run aws route53 update-health-check --health-check-id ${healthCheckId} --disabled --inverted`,
      );
    }
    return { ...DONE_SWITCH_STATE, changes: [pinChange], detailSuffix: '; the health check is not pinned yet' };
  }

  /**
   * Flag and pin go only when the writer is home, because AWS does not document what a health check shows first when it
   * is enabled again (docs/internals/decisions/moves.md, "Failback").
   */
  async function observeMoveHome(move: UserMove, progress: SwitchProgress): Promise<SwitchState> {
    const region = move.configuredApp.standby;
    const [isFlagPresent, mode] = await Promise.all([hasFlag(move), readHealthCheckMode(app, healthCheckId)]);
    const removeFlagChange: SwitchChange = {
      act: { kind: 'remove-flag', flag: flagUri },
      change: { resource: flagResource, region, before: 'present', after: 'absent' },
      apply: () => deleteFlag(app, region, flag),
    };
    const unpinChange: SwitchChange = {
      act: { kind: 'unpin-health-check', healthCheck: healthCheckId },
      change: { resource: healthCheckResource, region: 'global', before: mode, after: 'watching' },
      apply: () => unpinHealthCheck(app, healthCheckId),
    };
    const changes = [...(isFlagPresent ? [removeFlagChange] : []), ...(mode === 'watching' ? [] : [unpinChange])];
    // A disabled check may keep its last result, and then leads users to the standby once more.
    const isSettling =
      (progress.getTimeSinceChangeFrom_s('held-home') ?? Number.POSITIVE_INFINITY) <
      getHealthCheckSettleTime_s(traffic);
    return {
      isSet: changes.length === 0,
      changes,
      isSettling,
      detailSuffix: '; the health check watches the flag again',
    };
  }

  return {
    observe: (move, progress) =>
      move.isReturningHome ? observeMoveHome(move, progress) : observeMoveAway(move, progress),
    observeEarlySwitch: async (move) => ((await hasFlag(move)) ? DONE_SWITCH_STATE : planPutFlag(move)),
    routeHome: () => deleteFlag(app, app.standby, flag),
    preview: async (sets, move) => {
      const preview = previewWithUnchangedSets(sets, traffic, move);
      return { ...preview, isFailoverAutomatic: preview.isFailoverAutomatic && !move.isReturningHome };
    },
    readBack: ({ resource, region }, timeout_ms) => {
      if (isSameResource(resource, healthCheckResource)) return readHealthCheckMode(app, healthCheckId, timeout_ms);
      if (!isSameResource(resource, flagResource)) return undefined;
      return isFlagSet(app, region, flag).then((isFlagPresent) => (isFlagPresent ? 'present' : 'absent'));
    },
    reversalDetector: {
      subject: 'the flag',
      findReversal: async (move) => {
        if ((await hasFlag(move)) !== move.isReturningHome) return undefined;
        return `the flag ${flagUri} ${move.isReturningHome ? 'is there again: users will leave' : 'is gone: users will return'}`;
      },
    },
    pin: { isSet: () => isHealthCheckPinned(app, healthCheckId), set: () => pinHealthCheck(app, healthCheckId) },
    observeDeferredChanges: null,
  };
}

export const createStopReader = ({ flag, healthCheckId }: StopTraffic, app: ApplicationConfig): TrafficReader => ({
  areUsersHeldInStandby: () => isFlagSet(app, app.standby, flag),
  healthCheck: {
    readMode: (timeout_ms) => readHealthCheckMode(app, healthCheckId, timeout_ms),
    countCheckers: (timeout_ms) => countCheckersSeeingFlag(app, healthCheckId, timeout_ms),
  },
});
