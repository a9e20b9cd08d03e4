import type { RdsInstance } from '../../aws/rds-instance.ts';

type Storage = Pick<
  RdsInstance,
  'StorageType' | 'AllocatedStorage' | 'MaxAllocatedStorage' | 'Iops' | 'StorageThroughput'
>;

// The storage limits below apply to PostgreSQL, MySQL and MariaDB (RDS User Guide, "Amazon RDS DB instance storage").
const MAX_SIZE_GIB = 65_536;
/** The minimum ratio of IOPS to size for io1 and io2. It also applies to the storage autoscaling limit. */
const MIN_IOPS_PER_GIB = 0.5;
/**
 * The minimum IOPS and throughput of gp3 volumes of 400 GiB or more. Smaller volumes have fixed values, which RDS
 * reports but rejects as input.
 */
const LARGE_GP3 = { size_gib: 400, iops: 12_000, throughput_mibps: 500 };

/** Adds 10%. RDS requires an increased size, or an autoscaling limit, to be at least 10% above the current size. */
const addTenth = (size_gib: number): number => Math.ceil((size_gib * 11) / 10);

/**
 * Adjusts the old storage settings so that RDS accepts them for a replica of a writer with `writerSize_gib`. The caller
 * must omit the fields that are undefined.
 */
export function fitStorage(old: Storage, writerSize_gib = old.AllocatedStorage ?? 0): Storage {
  const { AllocatedStorage: oldSize_gib = 0, MaxAllocatedStorage: oldLimit_gib } = old;
  // Keep at least the old size if it exceeds the writer's, because the old IOPS may require that much storage.
  const ownSize_gib =
    oldSize_gib > writerSize_gib ? Math.min(MAX_SIZE_GIB, Math.max(oldSize_gib, addTenth(writerSize_gib))) : undefined;
  const size_gib = ownSize_gib ?? writerSize_gib;
  const canGrow = oldLimit_gib !== undefined && addTenth(size_gib) <= MAX_SIZE_GIB;
  const limit_gib = canGrow ? Math.max(oldLimit_gib, addTenth(size_gib)) : undefined;
  return {
    AllocatedStorage: ownSize_gib,
    MaxAllocatedStorage: limit_gib,
    Iops: undefined,
    StorageThroughput: undefined,
    ...fitSpeed(old, size_gib, limit_gib),
  };
}

function fitSpeed(
  { StorageType, Iops = 0, StorageThroughput = 0 }: Storage,
  size_gib: number,
  limit_gib = size_gib,
): Storage {
  if (StorageType === 'io1' || StorageType === 'io2')
    return { Iops: Math.max(Iops, Math.ceil(limit_gib * MIN_IOPS_PER_GIB)) };
  if (StorageType !== 'gp3' || size_gib < LARGE_GP3.size_gib) return {};
  return {
    Iops: Math.max(Iops, LARGE_GP3.iops),
    StorageThroughput: Math.max(StorageThroughput, LARGE_GP3.throughput_mibps),
  };
}
