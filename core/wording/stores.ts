import type { ReplicationDirection, StoreLoss } from '../data/store.ts';
import { hasUnconfirmedStore } from '../data/stores.ts';
import { formatList, quoteForReport } from './block-kit.ts';
import { formatDuration } from './text.ts';

/** The most stores that a message names, so that a long list does not fill the message. */
const MAX_NAMED_STORES = 5;

const STORE_LABELS = { 'dynamodb-table': 'table', 's3-bucket': 'bucket' } as const satisfies Record<
  StoreLoss['kind'],
  string
>;

/** Returns a store's display name, such as `table carts`. */
export const formatStoreName = ({ kind, name }: Pick<StoreLoss, 'kind' | 'name'>): string =>
  `${STORE_LABELS[kind]} ${name}`;

export function formatStoreLoss(store: StoreLoss): string {
  if (store.loss === 'none') return formatNoLoss([store]);
  return store.rpo_s === null ? 'not measured' : `at most ${formatDuration(Math.ceil(store.rpo_s))}`;
}

/** Words a loss of zero. It is a plain `none` only if every store confirms it. */
export const formatNoLoss = (stores: readonly StoreLoss[] | undefined): string =>
  hasUnconfirmedStore(stores) ? 'none expected' : 'none';

/** Returns `none expected: orders was 1.4 s behind at 02:14 UTC` for the slowest unconfirmed table, or undefined. */
export function formatUnconfirmedLoss(stores: readonly StoreLoss[] = []): string | undefined {
  const [slowest] = stores
    .filter(({ isUnconfirmed }) => isUnconfirmed)
    .toSorted((a, b) => (b.lag?.lag_ms ?? 0) - (a.lag?.lag_ms ?? 0));
  if (slowest === undefined) return undefined;
  const { lag, name } = slowest;
  return lag === undefined
    ? `none expected: CloudWatch shows no recent write to ${name}`
    : `none expected: ${name} was ${formatDuration(lag.lag_ms / 1000)} behind at ${lag.at.slice(11, 16)} UTC`;
}

/**
 * Returns the stores that may lack writes after the move: `bucket shop-use1: at most 1 min 30 s`. Empty if none does.
 * `includesEvidence` adds how Muster knows that.
 */
export function formatStoreLosses(stores: readonly StoreLoss[] = [], includesEvidence = false): string {
  const lossyStores = stores.filter(({ loss }) => loss !== 'none');
  const items = lossyStores.map(
    (store) =>
      `${formatStoreName(store)}: ${formatStoreLoss(store)}${includesEvidence ? ` (${quoteForReport(store.how)})` : ''}`,
  );
  return formatList(items, MAX_NAMED_STORES);
}

/** A short form of `formatStoreLosses`. If more than `maxNamedCount` stores may lose writes, returns only their number. */
export function formatStoreLossesShort(stores: readonly StoreLoss[] = [], maxNamedCount = 2): string {
  const lossyStores = stores.filter(({ loss }) => loss !== 'none');
  if (lossyStores.length <= maxNamedCount) return formatStoreLosses(lossyStores);
  return `${lossyStores.length} store${lossyStores.length === 1 ? '' : 's'} may lose writes`;
}

/** Returns whether any store has replication faults. AWS will not deliver the affected writes, even after recovery. */
export const hasCopyFaults = (stores: readonly StoreLoss[] = []): boolean =>
  stores.some(({ faults }) => faults !== undefined);

type Move = ReplicationDirection & { readonly forced: boolean; readonly oneRegion?: readonly string[] | undefined };

export const mayLackWrites = (stores: readonly StoreLoss[] | undefined, kind: StoreLoss['kind']): boolean =>
  stores?.some((store) => store.kind === kind && store.loss !== 'none') === true;

/** Says once for all tables what becomes of their late writes. DynamoDB keeps the whole item that was written last. */
export function listLateTableNotices(
  { oneRegion, to }: Move,
  stores: readonly StoreLoss[] | undefined,
): readonly string[] {
  if (mayLackWrites(stores, 'dynamodb-table'))
    return [
      `Table writes that have not reached ${to} arrive when replication resumes. If the same item is written there first, the older write is lost for good.`,
    ];
  const mayBothWrite = oneRegion === undefined && hasUnconfirmedStore(stores);
  return mayBothWrite ? ['If both regions write one item during the move, the newer write wins.'] : [];
}

/** Says what becomes of the writes that tables and buckets had not replicated at the time of a move. */
export function listLateWriteNotices(move: Move, stores: readonly StoreLoss[] | undefined): readonly string[] {
  const bucketNotice = hasCopyFaults(stores)
    ? `AWS keeps these writes in ${move.from}. When it recovers, it delivers only those that were on their way: failed copies, and what no rule copies, stay there.`
    : `AWS keeps these writes in ${move.from} and delivers them when it recovers. A newer write in the new region wins.`;
  return [
    ...(move.forced && mayLackWrites(stores, 's3-bucket') ? [bucketNotice] : []),
    ...listLateTableNotices(move, stores),
  ];
}
