import { describe, expect, it } from 'vitest';
import { createWorld, HOME, MINUTE, SECOND, seedShop, type World } from './world.ts';

describe('the DatabaseConnections metric', () => {
  async function counted(world: World, dimensions: Readonly<Record<string, string>>): Promise<(number | undefined)[]> {
    const now_ms = world.clock.now_ms();
    const { Datapoints } = await world.ask<{ Datapoints: { Maximum?: number }[] }>(
      world.cloudwatch.service,
      'GetMetricStatistics',
      HOME,
      {
        Namespace: 'AWS/RDS',
        MetricName: 'DatabaseConnections',
        Dimensions: Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
        StartTime: new Date(now_ms - 5 * MINUTE),
        EndTime: new Date(now_ms),
        Period: 60,
        Statistics: ['Maximum'],
      },
    );
    return Datapoints.map((one) => one.Maximum);
  }

  it('DatabaseConnections is published a minute late, per cluster, role and instance', async () => {
    const world = createWorld();
    seedShop(world);
    world.rds.setClients(HOME, 'shop-home', 'tasks', 20);
    world.rds.setClients(HOME, 'shop-home', 'ana', 1);
    await world.pass(10 * MINUTE + 30 * SECOND);
    expect(await counted(world, { DBClusterIdentifier: 'shop-home' })).toEqual([21, 21, 21, 21]);
    expect(await counted(world, { DBClusterIdentifier: 'shop-home', Role: 'WRITER' })).toEqual([21, 21, 21, 21]);
    expect(await counted(world, { DBClusterIdentifier: 'shop-home', Role: 'READER' })).toEqual([0, 0, 0, 0]);
    expect(await counted(world, { DBInstanceIdentifier: 'shop-home-1' })).toEqual([21, 21, 21, 21]);
    world.rds.setClients(HOME, 'shop-home', 'tasks', 0);
    await world.pass(2 * MINUTE);
    expect(await counted(world, { DBClusterIdentifier: 'shop-home' })).toEqual([21, 21, 21, 1]);
  });

  it('DatabaseConnections is zero for an idle cluster, and has no data points during an outage', async () => {
    const world = createWorld();
    seedShop(world);
    const cluster = { DBClusterIdentifier: 'shop-home' };
    await world.pass(10 * MINUTE + 30 * SECOND);
    expect(await counted(world, cluster)).toEqual([0, 0, 0, 0]);
    world.rds.showConnections(HOME, 'shop-home', false);
    await world.pass(10 * MINUTE);
    expect(await counted(world, cluster)).toEqual([]);
    world.rds.showConnections(HOME, 'shop-home', true);
    world.environment.setServes(HOME, false);
    await world.pass(10 * MINUTE);
    expect(await counted(world, cluster)).toEqual([]);
    world.environment.setServes(HOME, true);
    await world.pass(10 * MINUTE);
    expect(await counted(world, cluster)).toEqual([0, 0, 0, 0]);
  });
});
