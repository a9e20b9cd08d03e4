import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import type { RunningApplication } from './applications.ts';
import type { CallByHand } from './kinds/site.ts';
import { buildNameRecord } from './name-switches.ts';
import type { World } from './world.ts';

/** Points each of an application's `switches` at the home region, without Muster. */
export async function setSwitchesHome(
  world: World,
  { name, config }: RunningApplication,
  call: CallByHand,
): Promise<void> {
  for (const one of config.switches ?? []) {
    if (one.kind === 'function') world.switchStandIns.setLeadsTo(name, one.name, [config.home]);
    else
      await call(ROUTE_53_REGION, world.accounts.of(config).route53.service, 'ChangeResourceRecordSets', {
        HostedZoneId: one.hostedZoneId,
        ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: buildNameRecord(one) }] },
      });
  }
}
