import { describe, expect, test } from 'vitest';
import { createApplication } from '../../../sandbox/application/application.ts';
import { countRows, rowsIn, rowsMissing, rowsWritten } from '../../../sandbox/rehearsal/rows.ts';
import { force, sdkOf, shop } from '../../../simulator/aws/test/compute/aurora-world.ts';
import { HOME, HOME_ARN, MINUTE, SECOND, STANDBY, STANDBY_ARN } from '../../../simulator/aws/test/compute/world.ts';
import { seeded } from '../../../simulator/random.ts';

const CLUSTERS: Readonly<Record<string, string>> = { [HOME]: 'shop-home', [STANDBY]: 'shop-standby' };
const ARNS: Readonly<Record<string, string>> = { [HOME]: HOME_ARN, [STANDBY]: STANDBY_ARN };

/** Tasks in both regions that write to their own region's cluster, whichever takes writes. */
function opened() {
  const world = shop();
  const { rds, clock, environment } = world;
  const accepts = (region: string): boolean => rds.acceptsWrites(region, CLUSTERS[region] ?? '');
  const application = createApplication({
    environment,
    clock,
    random: seeded('rows'),
    regions: [HOME, STANDBY].map((region) => ({ region, loadBalancer: region, address: region, hostedZoneId: 'Z' })),
    servingTasks: () => 1,
    balancerAnswers: () => undefined,
    acceptsWrites: accepts,
    writerEndpointRegion: (region) => region,
  });
  const pass = async (duration_ms: number): Promise<void> => {
    for (let passed_ms = 0; passed_ms < duration_ms; passed_ms += SECOND) {
      application.touch();
      await world.pass(SECOND);
    }
    application.touch();
  };
  const lose = (serves: boolean): void => {
    environment.setServes(HOME, serves);
    application.touch();
  };
  const written = () => rowsWritten(application, (region) => ARNS[region] ?? '');
  const held = (region: string) => rds.rowsOf(region, CLUSTERS[region] ?? '') ?? [];
  return { world, pass, lose, written, held, sdk: sdkOf(world).rds };
}

describe('row tracking', () => {
  test('every row is tracked through a failover, writes to a recovered home, a rejoin and a failback', async () => {
    const { world, pass, lose, written, held, sdk } = opened();
    world.environment.fix('rds.rejoin', 30 * SECOND);
    world.rds.setLag_ms('shop', 2_000);
    await pass(5 * MINUTE);
    lose(false);
    await sdk(STANDBY).failoverGlobalCluster(force);
    await pass(10 * MINUTE);
    lose(true);
    await pass(MINUTE);
    // The rows that had not arrived, and those that home took before it knew of the new writer.
    expect(countRows(rowsMissing(written(), held(STANDBY)))).toBe(32_000);
    await pass(50 * MINUTE);
    const { DBClusterSnapshots } = await sdk(HOME).describeDBClusterSnapshots({ SnapshotType: 'automated' });
    const [snapshot] = DBClusterSnapshots ?? [];
    const rescued = world.rds.rowsOfSnapshot(HOME, snapshot?.DBClusterSnapshotIdentifier ?? '') ?? [];
    const lost = rowsMissing(written(), held(STANDBY));
    expect(countRows(lost)).toBe(32_000);
    expect(rowsMissing(lost, rescued)).toEqual([]);
    expect(countRows(rowsIn(lost, held(HOME)))).toBe(0);
    await sdk(STANDBY).switchoverGlobalCluster({
      GlobalClusterIdentifier: 'shop',
      TargetDbClusterIdentifier: HOME_ARN,
    });
    await pass(5 * MINUTE);
    expect(world.rds.writerOf('shop')).toBe(HOME_ARN);
    // Nothing of the survivor's is missing at home, and what diverged is in the snapshot alone.
    expect(rowsMissing(written(), held(HOME))).toEqual(lost);
    expect(countRows(rowsIn(written(), held(HOME)))).toBe(countRows(written()) - 32_000);
  });
});
