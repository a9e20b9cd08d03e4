import type { StoreObserved } from '../../core/aws/stores.ts';
import {
  createFailedCheck,
  createPassedCheck,
  createUnmeasuredCheck,
  type DrillStepCheck,
  type DrillStepCheckData,
  formatDrillStepChecks,
} from '../../core/base/check-results.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import { getStoreName } from '../../core/base/config/data-rules.ts';
import type { Observed } from '../../core/base/observed.ts';
import { evaluateStoreReplication } from '../../core/data/evaluate.ts';
import type { ReplicationDirection } from '../../core/data/store.ts';
import { listStoresOfKind } from '../../core/data/stores.ts';
import type { StepDefinition } from '../../core/runner/step-definition.ts';
import { formatStoreName } from '../../core/wording/stores.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { observeStores } from '../data/stores.ts';
import type { Step } from '../runner/step.ts';

/** A short timeout for calls to home, which may not answer. */
const HOME_TIMEOUT_MS = 3_000;
const OBSERVE_TIMEOUT_MS = 30_000;

type StoreObservations = readonly Observed<StoreObserved>[];

/**
 * Creates the drill step that checks all tables or all buckets. It relies on what AWS reports. A test write would prove
 * more, but a drill never writes to production data.
 */
export function createStoreCheckStep<Id extends 'check-tables' | 'check-buckets'>(
  definition: StepDefinition<Id, DrillStepCheckData>,
  kind: StoreConfig['kind'],
): Step<StoreObservations, never, DrillStepCheckData> {
  return {
    definition,
    getTimeLimit_s: () => 60,
    atLimit: 'go-on',
    observe: ({ app, now_ms }) =>
      observeStores(listStoresOfKind(app, kind), app, { from: app.home, to: app.standby }, now_ms, {
        sourceTimeout_ms: HOME_TIMEOUT_MS,
        targetRetry: STANDARD_RETRY,
        deadline_ms: now_ms + OBSERVE_TIMEOUT_MS,
      }),
    decide: (observations, { app }) => {
      const checks = listStoresOfKind(app, kind).map((store, index) =>
        checkStore(store, observations[index], { from: app.home, to: app.standby }),
      );
      return { do: 'done', outcome: 'done', detail: formatDrillStepChecks(checks), data: { checks } };
    },
    perform: async () => undefined,
  };
}

export function checkStore(
  store: StoreConfig,
  observation: Observed<StoreObserved> | undefined,
  direction: ReplicationDirection,
): DrillStepCheck {
  const name = `copy of ${formatStoreName({ kind: store.kind, name: getStoreName(store) })}`;
  if (observation?.known !== true) return createUnmeasuredCheck(name, observation?.why ?? 'Muster did not read it');
  const { follows, says } = evaluateStoreReplication(observation.value, direction);
  return follows === 'yes'
    ? createPassedCheck(name, says)
    : follows === 'no'
      ? createFailedCheck(name, says)
      : createUnmeasuredCheck(name, says);
}
