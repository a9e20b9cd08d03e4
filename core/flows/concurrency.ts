import type { Config } from '../base/config/schema.ts';
import { LEASE_TABLE_NAME } from '../base/names.ts';
import type { FunctionSpec } from './functions.ts';

const MAX_LAMBDA_TIMEOUT_S = 900;

/**
 * Returns whether the function needs a lease to run one invocation at a time, because reserved concurrency is turned
 * off.
 */
export const needsLease = (spec: FunctionSpec, { deployment }: Pick<Config, 'deployment'>): boolean =>
  !deployment.reserveConcurrency && spec.reservedConcurrency === 1;

/** Adapts a function's spec to `deployment.reserveConcurrency`. If that is off, a lease replaces a reservation of 1. */
export function applyConcurrencySetting(spec: FunctionSpec, config: Pick<Config, 'deployment'>): FunctionSpec {
  if (config.deployment.reserveConcurrency) return spec;
  const { reservedConcurrency: _reserved, ...unreservedSpec } = spec;
  if (!needsLease(spec, config)) return unreservedSpec;
  // Extend the timeout, so that an invocation can wait out another's lease and still do its own work
  // (lambdas/base/lease.ts).
  const leaseWait_s = Math.min(spec.timeout_s, MAX_LAMBDA_TIMEOUT_S - spec.timeout_s);
  return {
    ...unreservedSpec,
    timeout_s: spec.timeout_s + leaseWait_s,
    environment: {
      ...spec.environment,
      MUSTER_LEASE_TABLE: LEASE_TABLE_NAME,
      MUSTER_LEASE_WAIT_S: String(leaseWait_s),
    },
  };
}
