import { findSnapshotProblem, getStaleSnapshotName, type SnapshotObserved } from '../../../core/aws/snapshots.ts';
import { listRetakenSnapshots } from '../../../core/steps/delete-stale/kept-snapshot.ts';
import { digest } from '../../base/digest.ts';
import type { ClusterDetails, RebuildCall } from '../../data/database-client.ts';
import type { Decision, StepContext } from '../../engine/runner/step.ts';
import { requireRebuildClient } from '../stale-home.ts';

type Context = Pick<StepContext, 'configuredApp' | 'operation' | 'state'>;

/** Takes another snapshot, because clients may have written since the last one. */
export function retakeSnapshot(home: ClusterDetails, context: Context): Decision<RebuildCall> {
  const { operation } = context;
  const count = listRetakenSnapshots(operation).length;
  const name = getStaleSnapshotName(requireRebuildClient(context).name, `${operation.id}-again`, count, digest);
  return takeSnapshot(name, home, context);
}

/** Sees a retaken snapshot through. Returns undefined if there is none, or once it is available. */
export function decideUnfinishedRetake(
  home: ClusterDetails,
  snapshot: SnapshotObserved | undefined,
  context: Context,
): Decision<RebuildCall> | undefined {
  const retaken = listRetakenSnapshots(context.operation).at(-1);
  if (retaken === undefined) return undefined;
  if (snapshot?.id !== retaken.snapshot) return takeSnapshot(retaken.snapshot, home, context);
  const problem = findSnapshotProblem(snapshot, home, context.operation);
  if (problem !== undefined) {
    return (context.state?.resumedAt ?? '') > retaken.at
      ? retakeSnapshot(home, context)
      : { do: 'pause', why: `${problem}. Retry takes one of another name` };
  }
  return snapshot.status === 'available'
    ? undefined
    : { do: 'wait', why: `clients may have written after the last snapshot: ${snapshot.id} is ${snapshot.status}` };
}

function takeSnapshot(name: string, home: ClusterDetails, context: Context): Decision<RebuildCall> {
  if (home.status !== 'available') return { do: 'wait', why: `${home.arn} is ${home.status}: no snapshot is taken` };
  const act = { kind: 'take-snapshot', snapshot: name, cluster: home.arn } as const;
  const apply = (): Promise<void> => requireRebuildClient(context).takeSnapshot(name, context.operation.id);
  return { do: 'change', changes: [{ action: { act, apply }, act }] };
}
