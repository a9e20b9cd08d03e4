import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type ArcTraffic, reverseArcTraffic } from '../../../core/traffic/arc/rules.ts';
import { tryCall } from '../../base/errors.ts';
import { isRetryableRefusal } from '../../base/retryable.ts';
import {
  createBlockedSwitchState,
  createPendingSwitchState,
  DONE_SWITCH_STATE,
  type SwitchState,
  type TrafficClient,
} from '../client.ts';
import { previewWithUnchangedSets } from '../preview.ts';
import { areControlsSetToStandby, setControlsToStandby } from './controls.ts';

export const createArcClient = (traffic: ArcTraffic, app: ApplicationConfig): TrafficClient => ({
  observe: () => observeControls(traffic, app),
  observeEarlySwitch: () => observeControls(traffic, app),
  routeHome: () => setControlsToStandby({ ...app, home: app.standby }, reverseArcTraffic(traffic)),
  preview: async (sets, move) => previewWithUnchangedSets(sets, traffic, move),
  readBack: () => undefined,
  reversalDetector: null,
  pin: null,
  observeDeferredChanges: null,
});

/**
 * How long to retry a conflict. It is short because users are waiting, and a safety rule's permanent refusal may have
 * the same error as a temporary conflict.
 */
const CONFLICT_RETRY_WINDOW_S = 45;

async function observeControls(traffic: ArcTraffic, app: ApplicationConfig): Promise<SwitchState> {
  const routedResult = await tryCall(areControlsSetToStandby(app, traffic));
  if (!routedResult.ok) {
    const { text } = routedResult.failure;
    return createBlockedSwitchState(
      `no endpoint of the routing control cluster answers well (${text}): check it in the console`,
    );
  }
  if (routedResult.value) return DONE_SWITCH_STATE;
  const { home, standby } = traffic.controls;
  return createPendingSwitchState({
    act: { kind: 'set-routing-controls', on: standby, off: home },
    change: { resource: { kind: 'routing-control', name: standby }, region: 'global', before: 'Off', after: 'On' },
    apply: () => setControlsToStandby(app, traffic),
    explainRefusal: (failure, elapsed_s) =>
      isRetryableRefusal(failure) && elapsed_s < CONFLICT_RETRY_WINDOW_S
        ? undefined
        : `AWS did not change the routing controls (${failure.text})`,
  });
}
