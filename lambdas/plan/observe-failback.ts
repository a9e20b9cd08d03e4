import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { unknown } from '../../core/base/observed.ts';
import { listStores } from '../../core/data/stores.ts';
import { forDirection } from '../../core/plan/direction.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { bestEffort } from '../base/clients.ts';
import { startDeadline, withDeadline } from '../base/deadline.ts';
import { formatNoAnswer } from '../base/errors.ts';
import { observeStores } from '../data/stores.ts';
import { type ObservationLimits, PLAN_LIMITS } from './limits.ts';
import { observeAppDatabase, observeTopology } from './observe.ts';

/** Observes the same for a failback, and also the database as RDS in home describes it. */
export async function observeFailback(
  name: string,
  app: ApplicationConfig,
  limits: ObservationLimits = PLAN_LIMITS,
): Promise<Topology> {
  const { home_ms, all_ms } = limits;
  const timedOut = unknown(`RDS in ${app.home} gave ${formatNoAnswer(home_ms)}`);
  const homeDatabase = observeAppDatabase(forDirection(app, { from: app.standby }), Date.now(), {
    home_ms,
    standby: bestEffort(home_ms),
  });
  const now_ms = Date.now();
  const deadline = startDeadline(all_ms);
  const homeRetry = bestEffort(home_ms);
  const [topology, failbackDatabase, homeStores] = await Promise.all([
    observeTopology(name, app, limits),
    withDeadline(deadline, homeDatabase, timedOut),
    observeStores(listStores(app), app, { from: app.standby, to: app.home }, now_ms, {
      source_ms: home_ms,
      targetRetry: homeRetry,
      until_ms: now_ms + all_ms,
    }),
  ]);
  return {
    ...topology,
    ...(failbackDatabase === undefined ? {} : { homeDatabase: failbackDatabase }),
    homeStores,
  };
}
