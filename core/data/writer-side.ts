import type { DatabaseConfig } from '../base/config/schema.ts';
import type { CheckContext, ReadinessCheck } from '../checks/check.ts';
import { isStandbyClusterWriter } from './aurora-global/checks/cluster-divergence.ts';
import { isStandbyInstanceWriter } from './rds-replica/checks.ts';

const WRITER_TESTS: Readonly<Record<DatabaseConfig['kind'], (context: CheckContext) => Promise<boolean>>> = {
  'aurora-global': isStandbyClusterWriter,
  'rds-replica': isStandbyInstanceWriter,
  none: async () => false,
};

/** Returns whether the application writes in the standby. Asks RDS if the ledger is missing, as in doctor, or unclear. */
async function isWritingInStandby(context: CheckContext): Promise<boolean> {
  const { app, isIntendedInStandby, lastWriter } = context;
  if (isIntendedInStandby === true) return true;
  if (isIntendedInStandby === false && lastWriter?.side !== 'standby') return false;
  return WRITER_TESTS[app.database.kind](context);
}

/** Lets a check of services ask where the writer is. */
export const withWriterSide = (check: ReadinessCheck): ReadinessCheck => ({
  ...check,
  run: (context) => check.run({ ...context, isWritingInStandby: () => isWritingInStandby(context) }),
});
