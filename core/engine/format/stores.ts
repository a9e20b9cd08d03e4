import type { StoreLoss } from '../../data/store.ts';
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

export const formatStoreLoss = ({ loss, rpo_s }: StoreLoss): string =>
  loss === 'none' ? 'none' : rpo_s === null ? 'not measured' : `at most ${formatDuration(Math.ceil(rpo_s))}`;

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

/** Returns a notice that unreplicated writes stay in the lost region, and which of them AWS delivers when it recovers. */
export const formatLateDeliveryNotice = (region: string, stores: readonly StoreLoss[] = []): string =>
  hasCopyFaults(stores)
    ? `AWS keeps these writes in ${region}. When it recovers, it delivers only those that were on their way: failed copies, and what no rule copies, stay there.`
    : `AWS keeps these writes in ${region} and delivers them when it recovers. A newer write in the new region wins.`;
