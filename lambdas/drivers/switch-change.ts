import type { PendingChange } from '../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { formatLeadsTo, type SwitchObserved } from '../../core/drivers/switch-state.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import type { ClientOptions } from '../base/clients.ts';
import type { SwitchDriver } from './switch-driver.ts';

/** Long enough for a team's function to cold-start and try several endpoints. The step does its own retries. */
const STEP_CALL_TIMEOUT_MS = 10_000;

export const getSwitchStepOptions = (app: ApplicationConfig): ClientOptions =>
  getBestEffortOptions(app, STEP_CALL_TIMEOUT_MS);

/** Returns the change that makes a `SwitchDriver` point to `app.standby`, the move's target even in a failback. */
export const createSwitchChange = (
  driver: SwitchDriver,
  name: string,
  observation: SwitchObserved,
  app: ApplicationConfig,
): PendingChange => ({
  act: { kind: 'set-switch', name, to: app.standby },
  change: {
    resource: { kind: 'switch', name },
    region: 'global',
    before: observation.setting ?? formatLeadsTo(observation),
    after: app.standby,
    ...(servesBoth(app) && observation.dials && { dialsBefore: observation.dials }),
  },
  apply: () => driver.set({ from: app.home, to: app.standby }, getSwitchStepOptions(app)),
});

const REPEAT_SET_EVERY_S = 30;
const REPEAT_SET_FOR_S = 6;

/**
 * Returns whether a step should wait instead of setting a switch again. An accepted change may take minutes to show,
 * but a call may also have been lost. The ledger records only the time of the first call, so the step retries during
 * the first 6 s of every 30 s since then.
 */
export const isSetStillPending = (sinceFirstSet_s: number | undefined): boolean =>
  sinceFirstSet_s !== undefined && sinceFirstSet_s % REPEAT_SET_EVERY_S >= REPEAT_SET_FOR_S;
