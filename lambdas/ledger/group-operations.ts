import type { GroupRequest } from '../../core/events/group-request.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { type Ledger, loadOperations } from './ledger.ts';
import { readNewestOperationId } from './recent-operations.ts';

/** Returns a group's operations in member order. A member that could not be requested is a draft or ended as refused. */
export async function loadGroupOperations(ledger: Ledger, { members }: GroupRequest): Promise<readonly Operation[]> {
  const ids = members.map(({ operation }) => operation);
  return (await loadOperations(ledger, ids)).filter((operation) => operation !== undefined);
}

export async function loadNewestOperations(
  ledger: Ledger,
  applications: readonly string[],
): Promise<readonly Operation[]> {
  const ids = await Promise.all(applications.map((name) => readNewestOperationId(ledger, name)));
  const existingIds = ids.filter((id) => id !== undefined);
  return (await loadOperations(ledger, existingIds)).filter((operation) => operation !== undefined);
}
