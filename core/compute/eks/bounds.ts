import type { CountObservation, CountSetEvent } from '../../drivers/protocol.ts';
import type { Autoscaler } from './objects.ts';

/**
 * Returns an autoscaler's effective bounds. At 0 replicas the autoscaler is inactive, so `min` is 0, and its configured
 * minimum is returned as `restingMin`.
 */
export function describeBounds(
  autoscaler: Autoscaler | undefined,
  desired: number,
): Pick<CountObservation, 'min' | 'max' | 'restingMin'> {
  if (autoscaler === undefined) return {};
  const { minReplicas: min, maxReplicas: max } = autoscaler.spec;
  return desired === 0 ? { min: 0, max, restingMin: Math.max(1, min) } : { min, max };
}

/**
 * Returns the bounds to write to an autoscaler, or undefined if nothing changes. Kubernetes rejects a bound of 0, and a
 * minimum above the maximum. A requested minimum of 0 keeps the current minimum, because changing it would make the
 * team's next server-side apply fail.
 */
export function planBounds(
  { spec }: Autoscaler,
  { min, max }: Pick<CountSetEvent, 'min' | 'max'>,
): { readonly minReplicas: number; readonly maxReplicas: number } | undefined {
  const maxReplicas = Math.max(1, max ?? spec.maxReplicas, min ?? 0);
  const minReplicas = Math.min(Math.max(1, min || spec.minReplicas), maxReplicas);
  return minReplicas === spec.minReplicas && maxReplicas === spec.maxReplicas
    ? undefined
    : { minReplicas, maxReplicas };
}
