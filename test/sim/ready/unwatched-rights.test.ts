import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { buildConfig, buildSeedChanges, type Setup } from '../../../sandbox/explorer/settings/settings.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { listNeeds } from '../../infra/recorded-calls.ts';
import { listStreamEvents, START_MS, setStage } from '../world.ts';

test.each<Setup>([
  { ec2: true, traffic: 'arc', listener: 'page', drillHost: true, switches: 'name', workers: 'all' },
  { driver: 'eks', trafficDriver: 'accelerator', replica: 'postgres' },
  { driver: 'function', trafficDriver: 'function', switches: 'function', mode: 'observe' },
  { traffic: 'latency', servesBoth: true, anotherAccount: true },
])('the role of the hourly checks may probe an unwatched standby with %j', async (setup) => {
  const configure = (example: Config): Config =>
    changeShop(buildConfig(example, setup), (shop) => ({ ...shop, watch: false }));
  const at = { start_ms: START_MS, changes: buildSeedChanges(setup) };
  const { config, play, world } = await setStage('rights', configure, [], at);
  await play(() => sampleLoad(world));
  expect(listStreamEvents(world, world.streams.ready('shop'))).toMatchObject([
    { data: { state: { standby: { state: 'serves' } } } },
  ]);
  await expectCallsAllowed({ config, needed: listNeeds(world.calls) });
});
