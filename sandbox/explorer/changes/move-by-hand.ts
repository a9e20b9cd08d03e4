import type { ResourceRecordSet } from '@aws-sdk/client-route-53';
import { getTrafficOfName } from '../../../core/base/config/entrances.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { SIDES, type Side } from '../../../core/base/side.ts';
import { ACCELERATOR_API_REGION } from '../../../core/drivers/accelerator.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { pointNamesByHand } from '../../world/cloudflare.ts';
import { getComputeKind } from '../../world/kinds/compute.ts';
import { getDatabaseKind, type MoveByHand } from '../../world/kinds/databases.ts';
import { upsertByHand } from '../../world/kinds/traffic.ts';
import { MINUTE_MS, type Stage, type Trouble } from '../stage.ts';

export function upsertRecords(stage: Stage, sets: readonly unknown[]): Promise<unknown> {
  const { config } = stage.app;
  const way = { account: stage.world.accounts.of(config), call: stage.callByHand.bind(stage) };
  return upsertByHand(requireZone(config.traffic), sets, way);
}

export function moveWriter(stage: Stage, method: MoveByHand['method'], to: Side): Promise<unknown> {
  const { world, app } = stage;
  const accountId = world.accounts.of(app.config).id;
  return getDatabaseKind(app).moveByHand(app, { method, to, accountId }, stage.callByHand.bind(stage));
}

/** Gives every service of a side its active count. */
export async function startServices(stage: Stage, side: Side): Promise<void> {
  const call = stage.callByHand.bind(stage);
  for (const service of stage.app.config.services)
    await getComputeKind(service).setCountByHand(stage.app, service, side, service.active.desired, call);
}

/** Points every record set of the application at its entrance's load balancer on one side. */
export function pointRecords(stage: Stage, side: Side): Promise<unknown> {
  const point = (set: ResourceRecordSet): ResourceRecordSet => {
    const { target, zoneId } = getTrafficOfName(requireZone(stage.app.config.traffic), set.Name ?? '')[side];
    return set.AliasTarget === undefined
      ? { ...set, ResourceRecords: [{ Value: target }] }
      : { ...set, AliasTarget: { ...set.AliasTarget, DNSName: target, HostedZoneId: zoneId } };
  };
  return upsertRecords(stage, (recordsOf(stage.world, stage.app, stage.now_ms()) as ResourceRecordSet[]).map(point));
}

async function routeToStandby(stage: Stage): Promise<unknown> {
  const { name, config } = stage.app;
  const { standby, traffic } = config;
  const { recoveryCluster, services } = stage.world.accounts.of(config);
  switch (traffic.strategy) {
    case 'record':
      return pointRecords(stage, 'standby');
    case 'stop': {
      const flag = { Bucket: traffic.flag.bucket, Key: traffic.flag.key, Body: new TextEncoder().encode('by hand') };
      return stage.callByHand(standby, services.s3.service, 'PutObject', flag);
    }
    case 'arc':
      return stage.callByHand(standby, recoveryCluster.service, 'UpdateRoutingControlStates', {
        UpdateRoutingControlStateEntries: SIDES.map((side) => ({
          RoutingControlArn: traffic.controls[side],
          RoutingControlState: side === 'standby' ? 'On' : 'Off',
        })),
      });
    case 'accelerator':
      for (const side of SIDES.toReversed()) {
        const dial = {
          EndpointGroupArn: traffic.endpointGroups[side],
          TrafficDialPercentage: side === 'standby' ? 100 : 0,
        };
        await stage.callByHand(ACCELERATOR_API_REGION, services.accelerator.service, 'UpdateEndpointGroup', dial);
      }
      return undefined;
    case 'function':
      return stage.world.switchStandIns.setLeadsTo(name, 'traffic', [standby]);
    case 'cloudflare':
      pointNamesByHand(traffic, stage.world.switchStandIns.foreignNames, standby);
      return stage.world.touch();
    case 'manual': {
      const { foreignNames } = stage.world.switchStandIns;
      foreignNames.set(traffic.record, { ...foreignNames.get(traffic.record), region: standby });
      return stage.world.touch();
    }
  }
}

/** People move the writer, the counts and the users to the standby, and leave home as it is. */
export async function moveAllByHand(stage: Stage): Promise<void> {
  const { app, world } = stage;
  await moveWriter(stage, app.config.database.kind === 'aurora-global' ? 'failover' : 'detach', 'standby');
  stage.note('people move the application by hand', 'hand');
  await startServices(stage, 'standby');
  const limit_ms = stage.now_ms() + 15 * MINUTE_MS;
  while (app.config.database.kind !== 'none' && app.writerRegion() !== app.config.standby) {
    if (stage.now_ms() > limit_ms) throw new Error('the writer does not move');
    await world.clock.sleep(5000);
  }
  await routeToStandby(stage);
}

/** It fits where those three are the whole move, and no armed Muster is faster. */
export const ALL_MOVED_BY_HAND: Trouble = {
  fits: (app) =>
    !app.armed &&
    !servesBoth(app) &&
    app.listener === undefined &&
    (app.switches ?? []).length === 0 &&
    (app.traffic.strategy !== 'record' || ['simple', 'cname'].includes(app.traffic.routing ?? 'simple')),
  takesOver: true,
  begin: moveAllByHand,
};
