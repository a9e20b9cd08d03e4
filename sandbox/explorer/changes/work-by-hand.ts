import type { ResourceRecordSet } from '@aws-sdk/client-route-53';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { stopExecution } from '../../rehearsal/scenarios/reconciler.ts';
import { getComputeKind, isWorker } from '../../world/kinds/compute.ts';
import type { Stage, Trouble } from '../stage.ts';
import { upsertRecords } from './move-by-hand.ts';

export const PAGE = {
  DNSName: 'd111111abcdef8.cloudfront.net',
  HostedZoneId: 'Z2FDTNDATAQYW2',
  EvaluateTargetHealth: false,
};
const PAGE_ADDRESS = '198.51.100.77';

/** Points home's record sets at a maintenance page on CloudFront, which answers 503. */
export function showMaintenancePage(stage: Stage): Promise<unknown> {
  const { application } = stage.app;
  const { awsName, hostAt } = application;
  const page = { addresses: [PAGE_ADDRESS], hostedZoneId: PAGE.HostedZoneId, healthy: true };
  const host = { region: 'ap-south-1', respond: () => ({ status: 503, headers: {}, body: new Uint8Array() }) };
  application.awsName = (name, at_ms) => (name.startsWith(PAGE.DNSName) ? page : awsName(name, at_ms));
  application.hostAt = (address) => (address === PAGE_ADDRESS ? host : hostAt(address));

  const sets = recordsOf(stage.world, stage.app, stage.now_ms()) as ResourceRecordSet[];
  const point = (set: ResourceRecordSet): ResourceRecordSet =>
    set.AliasTarget ? { ...set, AliasTarget: PAGE } : { ...set, ResourceRecords: [{ Value: PAGE.DNSName }] };
  return upsertRecords(stage, sets.filter(({ Failover }) => Failover !== 'SECONDARY').map(point));
}

/** Starts more serving tasks in the standby than Muster would. */
async function raiseStandby(stage: Stage): Promise<void> {
  const call = stage.callByHand.bind(stage);
  for (const service of stage.app.config.services.filter((one) => !isWorker(one)))
    await getComputeKind(service).setCountByHand(stage.app, service, 'standby', service.active.max + 1, call);
}

const hasIdleStandby = (app: ApplicationConfig): boolean =>
  !app.armed && !servesBoth(app) && app.services.some((service) => !isWorker(service));

/** What people do in the console before they request a promote, or to take it over. */
export const WORK_BY_HAND: Readonly<Record<string, Trouble>> = {
  'hand:maintenance-page': {
    fits: ({ traffic }) => traffic.strategy === 'record' && ['simple', 'cname'].includes(traffic.routing ?? 'simple'),
    takesOver: true,
    begin: showMaintenancePage,
  },
  'hand:standby-raised': { fits: hasIdleStandby, takesOver: true, begin: raiseStandby },
  'hand:execution-stopped': { fits: hasIdleStandby, takesOver: true, begin: ({ world }) => stopExecution(world) },
};
