import { APPLICATION_CHANGING_KINDS } from '../../base/kinds.ts';
import { formatCountNouns } from '../../compute/kinds.ts';
import type { PersonLock } from '../../engine/ledger.ts';
import type { Operation } from '../../engine/operation.ts';
import { getApprovedApp } from '../../engine/terms.ts';
import { formatRunningOperation } from './deploys.ts';

export interface DeployState {
  readonly application: string;
  /** The newest operation. Undefined if there never was one. */
  readonly newestOperation: Operation | undefined;
  readonly fenceHolder: Operation | undefined;
  readonly locks: readonly PersonLock[];
}

export interface DeployBlocker {
  readonly application: string;
  readonly because: 'operation' | 'fence' | 'lock';
  /** Why the deploy is blocked, and what will unblock it. */
  readonly why: string;
}

export function listDeployBlockers(
  { application, newestOperation, fenceHolder, locks }: DeployState,
  getPersonName: (id: string) => string,
): readonly DeployBlocker[] {
  const isApplicationChanging =
    newestOperation !== undefined &&
    newestOperation.ended === undefined &&
    APPLICATION_CHANGING_KINDS.includes(newestOperation.plan.kind);
  return [
    ...(isApplicationChanging
      ? [{ because: 'operation', why: `${formatRunningOperation(newestOperation)}: wait until it has ended` } as const]
      : []),
    // A fence blocks deploys, because a deploy would start tasks in the fenced region.
    ...(fenceHolder === undefined
      ? []
      : [
          {
            because: 'fence',
            why: `its home ${fenceHolder.plan.from} is fenced since ${fenceHolder.id}, and a deployment would start ${formatCountNouns(getApprovedApp(fenceHolder))} there: wait until it follows again, or end the fence with /dr unfence ${application}`,
          } as const,
        ]),
    ...locks.map(
      ({ by, at, reason }) =>
        ({
          because: 'lock',
          why: `${getPersonName(by)} locked it at ${at.slice(0, 16).replace('T', ' ')} UTC (${reason}): wait for /dr unlock ${application}`,
        }) as const,
    ),
  ].map((blocker) => ({ application, ...blocker }));
}
