import type { ClusterObserved } from '../aws/topology.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { Observed } from '../base/observed.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import { getOtherSide, type Side } from '../base/side.ts';
import { isDatabaseDown, isInstanceServing, mayWorkUnrepaired } from './database-state.ts';
import { formatDatabaseName } from './dispute.ts';
import { findNewestData, getDatabasesBySide, type NewestDataFacts } from './newest-data.ts';
import { isCopyUnfinished } from './unfinished-copy.ts';

/** Returns the status that shows a database as down, or undefined. Aurora may call a cluster available without a working instance. */
function findDownStatus({ status, instances }: ClusterObserved): string | undefined {
  if (isDatabaseDown(status)) return status;
  return instances.every((instance) => isDatabaseDown(instance.status)) ? instances[0]?.status : undefined;
}

/**
 * Returns a refusal if the database on `side` has the newest data and is down. A switchover needs that database, and a
 * rebuild would delete the only one that works. Undefined if the standby follows a failed home, which a promote can
 * leave. Pure.
 */
export function checkWriterRuns(
  app: ApplicationConfig,
  facts: NewestDataFacts & { readonly write?: Observed<{ readonly isAccepted: boolean }> | undefined },
  side: Side,
): Refusal | undefined {
  const { holder, proof } = findNewestData(app, facts);
  const otherSide = getOtherSide(side);
  const { [side]: writer, [otherSide]: other } = getDatabasesBySide(facts);
  const status = holder === side && writer?.known ? findDownStatus(writer.value) : undefined;
  if (status === undefined || (side === 'home' && proof === 'replication')) return undefined;
  const values = {
    writer: formatDatabaseName(app, side),
    other: formatDatabaseName(app, otherSide),
    status,
    wait: ['rebooting', 'starting'].includes(status) ? 'Wait for its restart first. ' : '',
  };
  if (mayWorkUnrepaired(status) && facts.write?.known && facts.write.value.isAccepted)
    return refuse('writer-needs-repair', values);
  if (proof !== 'replication') {
    const lack = `lacks the writes since the ${side === 'home' ? 'failback' : 'promote'}`;
    return refuse('only-writer-down', { ...values, lack: proof === 'only-one' ? 'is gone' : lack });
  }
  const isHomeUnusable =
    (facts.database?.known && isCopyUnfinished(facts.database.value, app.home)) ||
    (other?.known && (isDatabaseDown(other.value.status) || !other.value.instances.some(isInstanceServing)));
  return isHomeUnusable
    ? refuse('only-writer-down', { ...values, lack: 'is not ready to take over' })
    : refuse('switchover-needs-writer', values);
}
