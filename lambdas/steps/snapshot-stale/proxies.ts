import { isStandbyRebuild } from '../../../core/data/rebuild.ts';
import type { StaleSnapshotData } from '../../../core/steps/snapshot-stale/definition.ts';
import { toFailureCause, tryCall } from '../../base/errors.ts';
import type { StepContext } from '../../runner/step.ts';
import { getTargetProxyClient } from '../proxies.ts';
import { readRecordedShape } from '../stale-home.ts';

export interface ProxiesToKeep {
  readonly names: readonly string[];
  /** An entry for `DatabaseShape.left` if the proxies could not be listed. */
  readonly left: readonly string[];
}

/** Returns the proxies of the database that is being replaced. People may have deleted it, or emptied a proxy, already. */
export async function listProxiesToKeep(context: StepContext): Promise<ProxiesToKeep> {
  const [listed, recorded] = await Promise.all([
    tryCall(getTargetProxyClient(context).list()),
    isStandbyRebuild(context.operation.plan) ? undefined : readRecordedShape(context),
  ]);
  const names = recorded?.proxies ?? [];
  if (listed.ok) return { names: [...listed.value, ...names], left: [] };
  const { code } = toFailureCause(listed.failure);
  return { names, left: [`its place behind any RDS Proxy (Muster could not list the proxies: ${code})`] };
}

export function withProxies(data: StaleSnapshotData, { left, names }: ProxiesToKeep): StaleSnapshotData {
  const proxies = [...new Set([...(data.proxies ?? []), ...names])];
  const shape = data.shape && { ...data.shape, left: [...new Set([...data.shape.left, ...left])] };
  return { ...data, shape, ...(proxies.length > 0 && { proxies }) };
}
