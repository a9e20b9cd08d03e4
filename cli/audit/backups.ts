import {
  paginateDescribeDBClusterSnapshots,
  paginateDescribeDBInstanceAutomatedBackups,
  paginateDescribeDBSnapshots,
  RDSClient,
} from '@aws-sdk/client-rds';
import { createCliClientConfig } from '../aws-account.ts';
import { readAllPages } from '../discover/account/reader.ts';
import type { Listing } from '../discover/search-result.ts';

export interface Backup {
  readonly databaseId: string | undefined;
  readonly time: Date | undefined;
  /** False if `time` may be that of the copying, so that the data may be older. */
  readonly isExact: boolean;
}

const HOUR_MS = 3_600_000;
/** Without a type, DescribeDBSnapshots promises only automated and manual snapshots, and not those of AWS Backup. */
const SNAPSHOT_FILTERS = [{}, { SnapshotType: 'awsbackup' }] as const;

/** Returns the usable snapshots and automated backups in a region. Never throws: backups do not change a verdict. */
export async function readBackups(region: string): Promise<Listing<Backup>> {
  const paging = { client: new RDSClient(createCliClientConfig(region)) };
  const results = await Promise.allSettled<Promise<readonly Backup[]>[]>([
    // A copy keeps OriginalSnapshotCreateTime, while SnapshotCreateTime changes (RDS API reference, DBSnapshot).
    ...SNAPSHOT_FILTERS.map((filter) =>
      readAllPages(paginateDescribeDBSnapshots(paging, { ...filter }), (page) =>
        page.DBSnapshots?.filter(({ Status }) => Status === 'available').map((snapshot) => ({
          databaseId: snapshot.DBInstanceIdentifier,
          time: snapshot.OriginalSnapshotCreateTime ?? snapshot.SnapshotCreateTime,
          isExact: snapshot.OriginalSnapshotCreateTime !== undefined,
        })),
      ),
    ),
    readAllPages(paginateDescribeDBClusterSnapshots(paging, {}), (page) =>
      page.DBClusterSnapshots?.filter(({ Status }) => Status === 'available').map((snapshot) => ({
        databaseId: snapshot.DBClusterIdentifier,
        time: snapshot.SnapshotCreateTime,
        isExact: false,
      })),
    ),
    readAllPages(paginateDescribeDBInstanceAutomatedBackups(paging, {}), (page) =>
      page.DBInstanceAutomatedBackups?.map((backup) => ({
        databaseId: backup.DBInstanceIdentifier,
        time: backup.RestoreWindow?.LatestTime,
        isExact: true,
      })),
    ),
  ]);
  return {
    items: results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])),
    isComplete: results.every(({ status }) => status === 'fulfilled'),
  };
}

export function describeNewestBackup(id: string, { items, isComplete }: Listing<Backup>): string {
  const [newest] = items
    .flatMap(({ databaseId, time, isExact }) =>
      databaseId === id && time ? { age_ms: Math.max(0, Date.now() - time.getTime()), isExact } : [],
    )
    .toSorted((a, b) => a.age_ms - b.age_ms);
  if (newest === undefined)
    return isComplete ? 'No backup of it was seen there' : 'Its backups there could not be read';
  return `The newest backup seen there is ${newest.isExact ? '' : 'at least '}${formatAge(newest.age_ms)} old`;
}

function formatAge(age_ms: number): string {
  const age_h = Math.floor(age_ms / HOUR_MS);
  if (age_h === 0) return `${Math.floor(age_ms / 60_000)} min`;
  return age_h < 72 ? `${age_h} h` : `${Math.floor(age_h / 24)} days`;
}
