import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { type PendingChecks, warn } from './finding.ts';

export function startReprotectChecks(area: string, { database }: ApplicationConfig): PendingChecks {
  if (database.kind !== 'rds-replica' || database.replaceStandby === true) return [];
  const problem = {
    what: `Muster may not replace ${database.standby}`,
    means: 'after each failback there is no standby until people replace it by hand',
    todo: 'set database.replaceStandby: true in muster.yaml, so that /dr reprotect does it',
  };
  return [Promise.resolve([warn(area, problem)])];
}
