import { toCanonicalJson } from '../../core/base/canonical.ts';
import { isApplicationDue } from '../../core/base/turns.ts';
import { findIntendedRegion } from '../../core/operation/intent.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { getRebuildClient } from '../data/kinds.ts';
import { createProxyClient } from '../data/proxies.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { isInFlight } from './in-flight.ts';

/** The hourly schedule avoids the full hour, when many other schedules run. */
const HOURLY = { every_minutes: 60, firstMinute: 55 };
const HOME_TIMEOUT_MS = 3_000;

/**
 * Records how home's database is set up while it exists. A failback that finds no database recreates it from this
 * record. Best effort: if home does not answer, the reconciler tries again an hour later.
 */
export async function recordDatabaseSetup(
  { name, app, operations }: ApplicationHistory,
  { config, ledger, now_ms }: ReconcilerDependencies,
): Promise<void> {
  if (!isApplicationDue(config, name, HOURLY, now_ms) || isInFlight(operations[0])) return;
  const options = getBestEffortOptions(app, HOME_TIMEOUT_MS);
  const client = getRebuildClient(app, options);
  const cluster = await client?.observeHome().catch(() => undefined);
  // A cluster that is being created or deleted does not have home's normal setup.
  if (cluster?.status !== 'available' || cluster.instances.length === 0) return;
  const listed = await createProxyClient(app, app.home, options)
    .list()
    .catch(() => undefined);
  const isAway = findIntendedRegion(operations) === app.standby;
  // Keep the last record while people may be deleting the database by hand. They remove its protection and instances
  // one by one, and the recreated database must have them all.
  const mayBeHalfDeleted = cluster.memberOf === undefined && isAway;
  await ledger.append(ledger.shape(name), (records) => {
    const lastEvent = records.at(-1)?.event;
    if (mayBeHalfDeleted && lastEvent !== undefined) return undefined;
    // A rebuilt replica has no proxies until the failback, so forget none while the application is away.
    const mustKeep = lastEvent?.type === 'database-shaped' && (isAway || listed === undefined);
    const proxies = [...new Set([...(listed ?? []), ...((mustKeep && lastEvent.data.shape.proxies) || [])])].toSorted();
    const shape = { ...cluster.shape, ...(proxies.length > 0 && { proxies }) };
    const isShapeUnchanged =
      lastEvent?.type === 'database-shaped' && toCanonicalJson(lastEvent.data.shape) === toCanonicalJson(shape);
    return isShapeUnchanged ? undefined : { type: 'database-shaped', by: 'muster:reconciler', data: { shape } };
  });
}
