import { ChangeResourceRecordSetsCommand, Route53Client } from '@aws-sdk/client-route-53';
import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import { getSide, type Side } from '../../core/base/side.ts';
import { evaluateNameRecord, type NameSwitch } from '../../core/drivers/route53-name.ts';
import { findSwitchFault } from '../../core/drivers/switch-state.ts';
import { listRecordSetsByName } from '../aws/records.ts';
import { type ClientOptions, createClientConfig } from '../base/clients.ts';
import { repeatQuickFailure } from './repeat-observation.ts';
import type { SwitchDriver } from './switch-driver.ts';

const createClient = (clientOptions: ClientOptions): Route53Client =>
  new Route53Client(createClientConfig(ROUTE_53_REGION, clientOptions));

/**
 * The driver reads the record through the Route 53 API instead of DNS, because Muster runs outside the VPCs of a
 * private zone.
 */
export function createNameSwitch(config: NameSwitch, regions: Readonly<Record<Side, string>>): SwitchDriver {
  const { record, hostedZoneId } = config;
  return {
    observe: async (clientOptions) =>
      evaluateNameRecord(
        config,
        await repeatQuickFailure(clientOptions, (options) =>
          listRecordSetsByName(createClient(options), hostedZoneId, record),
        ),
        regions,
      ),
    set: async ({ to }, clientOptions) => {
      const client = createClient(clientOptions);
      const sets = await listRecordSetsByName(client, hostedZoneId, record);
      const fault = findSwitchFault(evaluateNameRecord(config, sets, regions));
      if (fault !== undefined) throw new Error(fault);
      const ResourceRecordSet = {
        Name: record,
        Type: 'CNAME' as const,
        TTL: sets[0]?.TTL,
        ResourceRecords: [{ Value: config[getSide(regions, to)] }],
      };
      await client.send(
        new ChangeResourceRecordSetsCommand({
          HostedZoneId: hostedZoneId,
          ChangeBatch: { Comment: 'muster set-switches', Changes: [{ Action: 'UPSERT', ResourceRecordSet }] },
        }),
      );
    },
  };
}
