import type { StoreCopyFaults } from '../data/store.ts';

/** Events about S3 replication faults, which can be read only in home. The watch records them for use when home is lost. */
interface BucketCopyFaultEvents {
  /** Lists the buckets that have a replication fault. Written when that list changes. */
  'copy-faults-observed': { readonly stores: readonly StoreCopyFaults[] };
}

declare module '../events/events.ts' {
  interface EventData extends BucketCopyFaultEvents {}
}

/** Returns the name of the stream for an application's bucket faults, which is separate from its main `watch#` stream. */
export const getCopyFaultsStreamName = (application: string): string => `${application}/buckets`;
