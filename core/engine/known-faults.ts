import type { StoreCopyFaults } from '../data/store.ts';

/** What only home can tell of an application's buckets. The watch records it, so that it is known when home is lost. */
interface BucketCopyFaultEvents {
  /** Written when the list changes. It has only the buckets with a fault. */
  'copy-faults-observed': { readonly stores: readonly StoreCopyFaults[] };
}

declare module './ledger.ts' {
  interface EventData extends BucketCopyFaultEvents {}
}

/** The name of their stream beside the application's watch#. */
export const getCopyFaultsStreamName = (application: string): string => `${application}/buckets`;
