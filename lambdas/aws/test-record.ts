import { ChangeResourceRecordSetsCommand, type ResourceRecordSet } from '@aws-sdk/client-route-53';
import { normalizeHostName } from '../../core/aws/alias.ts';
import { type RecordSetSummary, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { createAppRoute53Client, listRecordSetsByName } from './records.ts';

/** Returns a drill's test record, an alias of the standby's load balancer. Only Muster creates and removes it. */
const buildAliasRecord = ({ traffic }: ApplicationConfig, Name: string): ResourceRecordSet => ({
  Name,
  Type: 'A',
  AliasTarget: {
    DNSName: traffic.standby.target,
    HostedZoneId: requireZone(traffic).standby.zoneId,
    EvaluateTargetHealth: false,
  },
});

export const observeTestRecordSets = async (
  app: ApplicationConfig,
  name: string,
): Promise<readonly RecordSetSummary[]> =>
  (
    await listRecordSetsByName(createAppRoute53Client(app, STANDARD_RETRY), requireZone(app.traffic).hostedZoneId, name)
  ).map(summarizeRecordSet);

/** Returns whether a record set is Muster's test record, from this drill or an earlier one. */
export const isTestRecord = ({ type, target }: RecordSetSummary, { traffic }: ApplicationConfig): boolean =>
  type === 'A' && target === normalizeHostName(traffic.standby.target);

/**
 * Creates the record, and never replaces one. Route 53 refuses CREATE if the name already has a record (Route 53 API
 * reference, Change).
 */
export const createTestRecord = (app: ApplicationConfig, name: string): Promise<void> =>
  changeTestRecord(app, 'CREATE', name);

/**
 * Removes the record. A repeated call has no effect. Route 53 deletes only an exact match, so this throws if the record
 * still exists afterwards.
 */
export async function removeTestRecord(app: ApplicationConfig, name: string): Promise<void> {
  const hasTestRecord = async (): Promise<boolean> =>
    (await observeTestRecordSets(app, name)).some((set) => isTestRecord(set, app));
  if (!(await hasTestRecord())) return;
  await changeTestRecord(app, 'DELETE', name);
  if (await hasTestRecord()) throw new Error(`the record ${name} is still there`);
}

async function changeTestRecord(app: ApplicationConfig, Action: 'CREATE' | 'DELETE', name: string): Promise<void> {
  await createAppRoute53Client(app, STANDARD_RETRY).send(
    new ChangeResourceRecordSetsCommand({
      HostedZoneId: requireZone(app.traffic).hostedZoneId,
      ChangeBatch: { Comment: 'muster drill', Changes: [{ Action, ResourceRecordSet: buildAliasRecord(app, name) }] },
    }),
  );
}
