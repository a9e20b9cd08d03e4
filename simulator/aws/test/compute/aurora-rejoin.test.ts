import { CloudWatch } from '@aws-sdk/client-cloudwatch';
import { describe, expect, it } from 'vitest';
import { createEndpoint } from '../../endpoint.ts';
import { clientOptions } from '../wire/sdk-client.ts';
import { force, refused, sdkOf, shop } from './aurora-world.ts';
import { ACCOUNT, HOME, HOME_ARN, HOUR, MINUTE, SECOND, STANDBY, STANDBY_ARN, type World } from './world.ts';

const toHome = { GlobalClusterIdentifier: 'shop', TargetDbClusterIdentifier: HOME_ARN };

function opened(seed?: string) {
  const world = shop(seed);
  const { rds } = sdkOf(world);
  const homeMember = async () => {
    const { GlobalClusters } = await rds(STANDBY).describeGlobalClusters({});
    return GlobalClusters?.[0]?.GlobalClusterMembers?.find((one) => one.DBClusterArn === HOME_ARN);
  };
  const rescue = async () => {
    const asked = { DBClusterIdentifier: 'shop-home', SnapshotType: 'automated' };
    return (await rds(HOME).describeDBClusterSnapshots(asked)).DBClusterSnapshots ?? [];
  };
  return { world, rds, homeMember, rescue };
}

/** Home is lost, the standby takes over, and home wakes an hour later. */
async function failedOver(opening: ReturnType<typeof opened>): Promise<void> {
  const { world, rds } = opening;
  await world.pass(10 * MINUTE);
  world.environment.setServes(HOME, false);
  await rds(STANDBY).failoverGlobalCluster(force);
  await world.pass(HOUR);
  world.environment.setServes(HOME, true);
}

/** Returns the newest lag in CloudWatch, in seconds, or undefined if there was no data point in ten minutes. */
async function lag_s(world: World, region = HOME, id = 'shop-home'): Promise<number | undefined> {
  const { clock, random } = world;
  const services = [world.cloudwatch.service];
  const endpoint = createEndpoint({ services, clock, random, accountId: ACCOUNT });
  const client = new CloudWatch(clientOptions((request, caller) => endpoint.handle(request, caller), region));
  const now_ms = clock.now_ms();
  const Dimensions = [{ Name: 'DBClusterIdentifier', Value: id }];
  const Metric = { Namespace: 'AWS/RDS', MetricName: 'AuroraGlobalDBReplicationLag', Dimensions };
  const { MetricDataResults } = await client.getMetricData({
    MetricDataQueries: [{ Id: 'lag', MetricStat: { Metric, Period: 60, Stat: 'Maximum' } }],
    StartTime: new Date(now_ms - 10 * MINUTE),
    EndTime: new Date(now_ms),
  });
  const value = MetricDataResults?.[0]?.Values?.[0];
  return value === undefined ? undefined : value / 1000;
}

describe('resynchronisation of the old primary', () => {
  it('a switchover to the old primary is rejected until it has resynchronised', async () => {
    const opening = opened();
    const { world, rds, homeMember } = opening;
    world.environment.fix('rds.resync', 9 * HOUR);
    await failedOver(opening);
    await world.pass(30 * MINUTE);
    const seen: number[] = [];
    for (let hour = 0; hour < 8; hour += 1) {
      await world.pass(HOUR);
      seen.push((await lag_s(world)) ?? -1);
      expect((await homeMember())?.SynchronizationStatus).toBe('pending-resync');
      expect(await refused(rds(STANDBY).switchoverGlobalCluster(toHome))).toBe('InvalidGlobalClusterStateFault');
    }
    expect(seen).toEqual([...seen].sort((a, b) => b - a));
    expect(seen[0]).toBeGreaterThan(7 * 3600);
    expect(seen.at(-1)).toBeGreaterThan(60);
    await world.pass(HOUR);
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
    expect(await lag_s(world)).toBe(0.12);
    expect(await refused(rds(STANDBY).switchoverGlobalCluster(toHome))).toBe('accepted');
    await world.pass(3 * MINUTE);
    expect(world.rds.writerOf('shop')).toBe(HOME_ARN);
  });

  it('resynchronisation pauses during a second outage and resumes afterwards', async () => {
    const opening = opened();
    const { world, homeMember } = opening;
    world.environment.fix('rds.resync', 4 * HOUR);
    await failedOver(opening);
    await world.pass(2 * HOUR + 10 * MINUTE);
    const before_s = (await lag_s(world)) ?? 0;
    world.environment.setServes(HOME, false);
    await world.pass(5 * HOUR);
    expect(await lag_s(world)).toBeUndefined();
    expect((await homeMember())?.SynchronizationStatus).toBe('pending-resync');
    world.environment.setServes(HOME, true);
    await world.pass(5 * MINUTE);
    expect(Math.abs(((await lag_s(world)) ?? 0) - before_s)).toBeLessThan(600);
    await world.pass(2 * HOUR);
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
  });

  it('the fault `copy-starts-over` restarts an interrupted resynchronisation', async () => {
    const opening = opened();
    const { world, homeMember } = opening;
    world.rds.faults.turnOn('copy-starts-over', {});
    world.environment.fix('rds.resync', 2 * HOUR);
    await failedOver(opening);
    await world.pass(HOUR + 50 * MINUTE);
    world.environment.setServes(HOME, false);
    world.environment.setServes(HOME, true);
    await world.pass(HOUR);
    expect((await homeMember())?.SynchronizationStatus).toBe('pending-resync');
    await world.pass(HOUR + 5 * MINUTE);
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
  });

  it('a resynchronising cluster can report PercentProgress instead of a lag', async () => {
    const opening = opened();
    const { world, rds } = opening;
    world.rds.showSync({ lag: false, percent: true });
    world.environment.fix('rds.resync', 2 * HOUR);
    await failedOver(opening);
    await world.pass(HOUR + 6 * MINUTE);
    expect(await lag_s(world)).toBeUndefined();
    const { DBClusters } = await rds(HOME).describeDBClusters({ DBClusterIdentifier: 'shop-home' });
    expect(Number(DBClusters?.[0]?.PercentProgress)).toBeGreaterThan(45);
    expect(Number(DBClusters?.[0]?.PercentProgress)).toBeLessThan(56);
    expect(DBClusters?.[0]?.Status).toBe('available');
  });

  it('a switchover waits for a rejoined cluster to catch up, and loses no data', async () => {
    const opening = opened();
    const { world, rds, homeMember } = opening;
    world.environment.fix('rds.catch-up', 2 * HOUR);
    world.environment.fix('rds.resync', 20 * MINUTE);
    await failedOver(opening);
    await world.pass(HOUR);
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
    const behind_s = (await lag_s(world)) ?? 0;
    expect(behind_s).toBeGreaterThan(3600);
    expect(world.rds.lagOf_ms(HOME, 'shop-home')).toBeGreaterThan(HOUR);
    // Aurora gives up before that, as things are: the standby takes writes again.
    await rds(STANDBY).switchoverGlobalCluster(toHome);
    await world.pass(45 * MINUTE);
    expect(world.rds.acceptingWrites()).toEqual([{ region: STANDBY, clusterId: 'shop-standby' }]);
    expect(world.rds.writerOf('shop')).toBe(STANDBY_ARN);
    world.environment.fix('rds.switchover-give-up', 6 * HOUR);
    await rds(STANDBY).switchoverGlobalCluster(toHome);
    await world.pass(10 * MINUTE);
    expect(world.rds.writerOf('shop')).toBe(STANDBY_ARN);
    const took_ms = await world.passUntil(() => world.rds.writerOf('shop') === HOME_ARN, 3 * HOUR);
    expect(took_ms).toBeGreaterThan((behind_s - 3600) * 500);
    const back = world.rds.writerChanges('shop').at(-1);
    expect(back?.replicatedUntil_ms).toBe(back?.at_ms);
    expect(back?.lost_ms).toBe(0);
  });
});

describe('Aurora’s snapshot of the old primary’s volume', () => {
  it('a late snapshot of the old volume does not delay resynchronisation', async () => {
    const opening = opened();
    const { world, homeMember, rescue } = opening;
    world.environment.fix('rds.rescue-snapshot-late', 5 * HOUR);
    await failedOver(opening);
    await world.pass(4 * HOUR);
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
    expect(await rescue()).toEqual([]);
    await world.pass(2 * HOUR);
    const [snapshot] = await rescue();
    expect(snapshot?.Status).toBe('available');
    const rows = world.rds.rowsOfSnapshot(HOME, snapshot?.DBClusterSnapshotIdentifier ?? '');
    expect(rows).toHaveLength(1);
    expect(rows?.[0]?.clusterArn).toBe(HOME_ARN);
    // Home woke at 1 h 10 min and was fenced again within a minute: nothing of the hours after is there.
    expect(rows?.[0]?.to_ms).toBeLessThan(world.clock.now_ms() - 5 * HOUR);
  });

  it.each(['rds.rescue-snapshot', 'rds.rescue-snapshot-late'])(
    'the old volume gets no snapshot when the duration %s is infinite',
    async (duration) => {
      const opening = opened();
      const { world, homeMember, rescue } = opening;
      world.environment.fix(duration, Number.POSITIVE_INFINITY);
      await failedOver(opening);
      await world.pass(30 * HOUR);
      expect(await rescue()).toEqual([]);
      expect((await homeMember())?.SynchronizationStatus).toBe('connected');
    },
  );

  it('a failed snapshot of the old volume cannot be copied, and resynchronisation still completes', async () => {
    const opening = opened();
    const { world, rds, homeMember, rescue } = opening;
    world.rds.faults.turnOn('snapshot-fails', { of: ['rescue'] });
    await failedOver(opening);
    await world.pass(2 * HOUR);
    const [snapshot] = await rescue();
    expect(snapshot?.Status).toBe('failed');
    const copy = {
      SourceDBClusterSnapshotIdentifier: snapshot?.DBClusterSnapshotIdentifier,
      TargetDBClusterSnapshotIdentifier: 'kept',
    };
    expect(await refused(rds(HOME).copyDBClusterSnapshot(copy))).toBe('InvalidDBClusterSnapshotStateFault');
    expect((await homeMember())?.SynchronizationStatus).toBe('connected');
  });

  it('the old volume’s snapshot expires with the backup retention period, while a manual copy remains', async () => {
    const opening = opened();
    const { world, rds, rescue } = opening;
    await rds(HOME).modifyDBCluster({ DBClusterIdentifier: 'shop-home', BackupRetentionPeriod: 2 });
    await failedOver(opening);
    await world.pass(HOUR);
    const [snapshot] = await rescue();
    const source = snapshot?.DBClusterSnapshotIdentifier ?? '';
    expect(await refused(rds(HOME).deleteDBClusterSnapshot({ DBClusterSnapshotIdentifier: source }))).toBe(
      'InvalidDBClusterSnapshotStateFault',
    );
    const target = { TargetDBClusterSnapshotIdentifier: 'kept', Tags: [{ Key: 'operation', Value: 'op-1' }] };
    const { DBClusterSnapshot: copy } = await rds(HOME).copyDBClusterSnapshot({
      SourceDBClusterSnapshotIdentifier: source,
      ...target,
    });
    expect([copy?.Status, copy?.PercentProgress, copy?.SnapshotType]).toEqual(['copying', 0, 'manual']);
    await world.pass(20 * MINUTE);
    await world.pass(48 * HOUR);
    expect(await rescue()).toEqual([]);
    expect(world.rds.rowsOfSnapshot(HOME, source)).toBeUndefined();
    const { DBClusterSnapshots } = await rds(HOME).describeDBClusterSnapshots({ DBClusterSnapshotIdentifier: 'kept' });
    expect(DBClusterSnapshots).toMatchObject([{ Status: 'available', PercentProgress: 100, TagList: target.Tags }]);
    expect(DBClusterSnapshots?.[0]?.SourceDBClusterSnapshotArn).toBe(
      `arn:aws:rds:${HOME}:${ACCOUNT}:cluster-snapshot:${source}`,
    );
    const arn = DBClusterSnapshots?.[0]?.DBClusterSnapshotArn;
    await rds(HOME).addTagsToResource({ ResourceName: arn, Tags: [{ Key: 'keep', Value: 'yes' }] });
    expect((await rds(HOME).listTagsForResource({ ResourceName: arn })).TagList).toEqual([
      ...target.Tags,
      { Key: 'keep', Value: 'yes' },
    ]);
    expect(world.rds.rowsOfSnapshot(HOME, 'kept')).toHaveLength(1);
  });
});

describe('row tracking', () => {
  const spans = (rows: ReturnType<World['rds']['rowsOf']>) =>
    rows?.map(({ clusterArn, to_ms }) => [clusterArn.split(':')[3], to_ms]);

  it('after the old primary rejoins, unreplicated rows exist only in its old volume’s snapshot', async () => {
    const opening = opened();
    const { world, rds, rescue } = opening;
    world.rds.setLag_ms('shop', 4_000);
    world.environment.fix('rds.rejoin', 45 * SECOND);
    await world.pass(10 * MINUTE);
    const lost_ms = world.clock.now_ms();
    world.environment.setServes(HOME, false);
    await rds(STANDBY).failoverGlobalCluster(force);
    await world.pass(HOUR);
    const woke_ms = world.clock.now_ms();
    world.environment.setServes(HOME, true);
    await world.pass(30 * SECOND);
    const now_ms = world.clock.now_ms();
    // Both take writes: home's volume has what it commits, and lacks what the standby commits.
    expect(spans(world.rds.rowsOf(HOME, 'shop-home'))).toEqual([[HOME, now_ms]]);
    expect(spans(world.rds.rowsOf(STANDBY, 'shop-standby'))).toEqual([
      [HOME, lost_ms - 4_000],
      [STANDBY, now_ms],
    ]);
    expect(world.rds.acceptingWrites()).toHaveLength(2);
    await world.pass(8 * MINUTE);
    // The new volume is still being copied, so it cannot be read.
    expect(world.rds.rowsOf(HOME, 'shop-home')).toEqual([]);
    await world.pass(HOUR);
    const [snapshot] = await rescue();
    const kept = world.rds.rowsOfSnapshot(HOME, snapshot?.DBClusterSnapshotIdentifier ?? '');
    expect(spans(kept)).toEqual([[HOME, woke_ms + 45 * SECOND]]);
    const lag_ms = world.rds.lagOf_ms(HOME, 'shop-home') ?? 0;
    expect(spans(world.rds.rowsOf(HOME, 'shop-home'))).toEqual([
      [HOME, lost_ms - 4_000],
      [STANDBY, world.clock.now_ms() - lag_ms],
    ]);
  });

  it('a secondary’s rows trail by the replication lag, and a snapshot’s rows end at its creation', async () => {
    const { world, rds } = opened();
    await world.pass(MINUTE);
    const taken_ms = world.clock.now_ms();
    await rds(HOME).createDBClusterSnapshot({
      DBClusterIdentifier: 'shop-home',
      DBClusterSnapshotIdentifier: 'Now',
    });
    await world.pass(10 * MINUTE);
    expect(spans(world.rds.rowsOfSnapshot(HOME, 'now'))).toEqual([[HOME, taken_ms]]);
    expect(spans(world.rds.rowsOf(STANDBY, 'shop-standby'))).toEqual([[HOME, world.clock.now_ms() - 120]]);
    expect(world.rds.rowsOf(STANDBY, 'missing')).toBeUndefined();
    expect(world.rds.rowsOfSnapshot(STANDBY, 'now')).toBeUndefined();
  });
});
