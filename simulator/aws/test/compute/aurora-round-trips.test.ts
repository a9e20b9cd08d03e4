import { describe, expect, it } from 'vitest';
import { seeded } from '../../../random.ts';
import { sdkOf, shop } from './aurora-world.ts';
import { HOME, HOME_ARN, HOUR, MINUTE, STANDBY, STANDBY_ARN } from './world.ts';

/** A region, with the cluster in it and the region on the other side. */
const SIDES = {
  [HOME]: { arn: HOME_ARN, id: 'shop-home', other: STANDBY },
  [STANDBY]: { arn: STANDBY_ARN, id: 'shop-standby', other: HOME },
} as const;
type Side = keyof typeof SIDES;

/**
 * Moves of every kind, there and back again, with regions lost at any time: what a volume says that it holds must follow
 * from the moves alone.
 */
async function plays(seed: string): Promise<void> {
  const world = shop(seed);
  const { rds } = sdkOf(world);
  const random = seeded(`round trips/${seed}`);
  const writer = (): Side => (world.rds.writerOf('shop') === HOME_ARN ? HOME : STANDBY);
  const connected = async (): Promise<boolean> => {
    const { GlobalClusters } = await rds(writer()).describeGlobalClusters({});
    return (
      GlobalClusters?.[0]?.GlobalClusterMembers?.every((one) => one.SynchronizationStatus === 'connected') === true
    );
  };
  for (let move = 0; move < 6; move += 1) {
    await world.pass(random.between(MINUTE, 20 * MINUTE));
    const from = writer();
    const to = SIDES[from].other;
    const target = { GlobalClusterIdentifier: 'shop', TargetDbClusterIdentifier: SIDES[to].arn };
    const forced = random.next() < 0.5;
    const lost = forced && random.next() < 0.7;
    if (lost) world.environment.setServes(from, false);
    if (forced) await rds(to).failoverGlobalCluster({ ...target, AllowDataLoss: true });
    else await rds(from).switchoverGlobalCluster(target);
    await world.pass(10 * MINUTE);
    expect(writer()).toBe(to);
    if (lost) world.environment.setServes(from, true);
    // Lost again while it is copied, perhaps.
    await world.pass(random.between(MINUTE, 30 * MINUTE));
    if (forced && random.next() < 0.5) {
      world.environment.setServes(from, false);
      await world.pass(HOUR);
      world.environment.setServes(from, true);
    }
    for (let waited = 0; waited < 6 && !(await connected()); waited += 1) await world.pass(HOUR);
    expect(await connected()).toBe(true);
    expectConsistent(world.rds, to);
  }
}

function expectConsistent(rds: ReturnType<typeof shop>['rds'], writer: Side): void {
  const own = rds.rowsOf(writer, SIDES[writer].id) ?? [];
  const follower = SIDES[writer].other;
  const copied = rds.rowsOf(follower, SIDES[follower].id) ?? [];
  // In order and without overlap: each row has been committed once.
  for (const [index, span] of own.entries()) {
    expect(span.from_ms).toBeLessThan(span.to_ms);
    expect(span.from_ms).toBeGreaterThanOrEqual(own[index - 1]?.to_ms ?? span.from_ms);
  }
  expect(own.at(-1)?.clusterArn).toBe(SIDES[writer].arn);
  // The follower has what the writer has, but for the lag.
  expect(copied.slice(0, -1)).toEqual(own.slice(0, copied.length - 1));
  const behind_ms = (own.at(-1)?.to_ms ?? 0) - (copied.at(-1)?.to_ms ?? 0);
  expect(behind_ms).toBe(rds.lagOf_ms(follower, SIDES[follower].id));
  // Only the rows that each change of writer left behind are missing.
  for (const { at_ms, replicatedUntil_ms, how } of rds.writerChanges('shop')) {
    if (how === 'switchover') expect(replicatedUntil_ms).toBe(at_ms);
    const within = own.some((one) => one.from_ms < at_ms && one.to_ms > replicatedUntil_ms);
    expect(within).toBe(false);
  }
  expect(rds.acceptingWrites()).toHaveLength(1);
}

describe('round trips', () => {
  it.each(Array.from({ length: 25 }, (_, index) => `seed ${index}`))(
    'cluster volumes stay consistent after moving the writer back and forth (%s)',
    plays,
  );
});
