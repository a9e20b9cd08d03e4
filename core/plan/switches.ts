import { ROUTE_53_REGION } from '../aws/record-sets.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { type Observed, unknown } from '../base/observed.ts';
import type { DatabasePlanOrNone } from '../data/database-plan.ts';
import { hasDatabase, keepsOldWriterRunning, needsWritesStopped } from '../data/kinds.ts';
import { formatLostApiWarning } from '../drivers/route53-name.ts';
import { hasSwitches, listSwitchesOfKind } from '../drivers/switches.ts';

const LOSS_THROUGH_SWITCH: Observed<number> = unknown(
  'a switch lets the new region write to the old database until it has moved',
);

/** Returns why the tasks of the region that takes over may write to the old writer, or null if no switch lets them. */
export const findSwitchWriteRisk = (app: ApplicationConfig): string | null =>
  hasDatabase(app) && hasSwitches(app) ? 'a switch leads to the old writer until it has moved' : null;

/**
 * Returns the loss of a move that waits until the old writer is idle, or undefined if that proves enough. The fence stops only
 * the region that is left. Through a shared name, the other region may go on writing there.
 */
export const findLossThroughSwitch = (
  app: ApplicationConfig,
  plan: { readonly database: DatabasePlanOrNone },
): Observed<number> | undefined => (needsWritesStopped(plan) && hasSwitches(app) ? LOSS_THROUGH_SWITCH : undefined);

/** The same after Muster's own switchover, which a renewed plan adopts. */
export const findLossAfterSwitchover = (
  app: ApplicationConfig,
  plan: { readonly database: DatabasePlanOrNone },
): Observed<number> | undefined => (keepsOldWriterRunning(plan) && hasSwitches(app) ? LOSS_THROUGH_SWITCH : undefined);

/** Returns why Muster's own switchover may have lost writes, although it waited for the last one. */
export const findSwitchoverLossDoubt = ({
  plan,
  facts: { expectedLoss_s },
}: {
  readonly plan: { readonly database: DatabasePlanOrNone };
  readonly facts: { readonly expectedLoss_s: Observed<number> };
}): string | undefined =>
  !expectedLoss_s.known &&
  (needsWritesStopped(plan) || (plan.database.method === 'adopt' && keepsOldWriterRunning(plan)))
    ? expectedLoss_s.why
    : undefined;

export function listSwitchWarnings(
  app: ApplicationConfig,
  plan: { readonly from: string; readonly to: string; readonly database: DatabasePlanOrNone },
): readonly string[] {
  const { from, to } = plan;
  const [name] = listSwitchesOfKind(app, 'route53-name');
  return [
    ...(findLossThroughSwitch(app, plan) === undefined
      ? []
      : [
          `Writes that tasks in ${to} make through a switch may be lost. The switch leads to the old database until the writer has moved, and Muster stops only ${from}. It waits only for the writes until that stop.`,
        ]),
    ...(name !== undefined && from === ROUTE_53_REGION
      ? [`${formatLostApiWarning(name, from)}. One private zone for each region needs no switch.`]
      : []),
  ];
}
