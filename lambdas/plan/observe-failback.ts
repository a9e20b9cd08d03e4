import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { unknown } from '../../core/base/observed.ts';
import { listStores } from '../../core/data/stores.ts';
import { orientAppForMove } from '../../core/plan/direction.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { createBestEffortRetry } from '../base/clients.ts';
import { formatNoAnswer } from '../base/errors.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { observeStores } from '../data/stores.ts';
import { type ObservationLimits, PLAN_LIMITS } from './limits.ts';
import { observeAppDatabase, observeTopology } from './observe.ts';

/** Like `observeTopology`, plus what a failback needs: home's view of the database, and the stores' replication to home. */
export async function observeFailback(
  name: string,
  app: ApplicationConfig,
  limits: ObservationLimits = PLAN_LIMITS,
): Promise<Topology> {
  const { home_ms, total_ms } = limits;
  const timeoutFallback = unknown(`RDS in ${app.home} gave ${formatNoAnswer(home_ms)}`);
  const pendingHomeDatabase = observeAppDatabase(orientAppForMove(app, { from: app.standby }), Date.now(), {
    home_ms,
    standbyRetry: createBestEffortRetry(home_ms),
  });
  const now_ms = Date.now();
  const waitBudget = startWaitBudget(total_ms);
  const homeRetry = createBestEffortRetry(home_ms);
  const [topology, homeDatabase, homeStores] = await Promise.all([
    observeTopology(name, app, limits),
    withWaitBudget(waitBudget, pendingHomeDatabase, timeoutFallback),
    observeStores(listStores(app), app, { from: app.standby, to: app.home }, now_ms, {
      sourceTimeout_ms: home_ms,
      targetRetry: homeRetry,
      deadline_ms: now_ms + total_ms,
    }),
  ]);
  return {
    ...topology,
    ...(homeDatabase === undefined ? {} : { homeDatabase }),
    homeStores,
  };
}
