import { listAddressTypes, listRecordNames } from '../../../core/aws/alias.ts';
import { ROUTE_53_REGION } from '../../../core/aws/record-sets.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { needsRoute53 } from '../../world/kinds/traffic.ts';
import type { Stage, Trouble } from '../stage.ts';
import { failApi } from './faults.ts';

/** Route 53 shows its records, and changes none. */
export const RECORDS_REFUSED: Trouble = {
  ...failApi({ service: 'route-53', action: 'ChangeResourceRecordSets', how: '503' }, ['routing']),
  fits: needsRoute53,
};

/** People replace the record sets that Muster cannot move with an alias of home. That needs Route 53's API. */
export async function replaceRecordsByHand(stage: Stage, app: RunningApplication): Promise<void> {
  if (!stage.serves(ROUTE_53_REGION) || stage.isHindered('routing')) return;
  const [main, ...further] = app.entrances;
  const traffic = requireZone(main.config.traffic);
  const { target, zoneId } = traffic.home;
  // The sets have the form that `recordsOf` returns, because rules compare them as texts.
  const AliasTarget = { DNSName: `${target.toLowerCase()}.`, EvaluateTargetHealth: false, HostedZoneId: zoneId };
  const aliases = listRecordNames(traffic).flatMap((name) =>
    listAddressTypes(traffic).map((Type) => ({ AliasTarget, Name: `${name.toLowerCase()}.`, Type })),
  );
  const Changes = [
    ...recordsOf(stage.world, main, stage.now_ms()).map((set) => ({ Action: 'DELETE', ResourceRecordSet: set })),
    ...aliases.map((set) => ({ Action: 'CREATE', ResourceRecordSet: set })),
  ];
  const { service } = stage.world.accounts.ofZone(app.config).route53;
  const input = { HostedZoneId: traffic.hostedZoneId, ChangeBatch: { Changes } };
  await stage.callByHand(ROUTE_53_REGION, service, 'ChangeResourceRecordSets', input).then(
    () => {
      stage.note('people replace the record sets with an alias');
      const kept = further.flatMap((one) =>
        one.isInFile ? recordsOf(stage.world, one, stage.history[0]?.at_ms ?? 0) : [],
      );
      if (app === stage.app) stage.firstRecords = [...aliases, ...kept];
    },
    (error: Error) => stage.note(`the record sets are not replaced: ${error.message}`),
  );
}
