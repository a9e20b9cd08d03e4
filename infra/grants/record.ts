import { escapeRecordName, listRecordNames } from '../../core/aws/alias.ts';
import type { RecordTraffic } from '../../core/traffic/record/rules.ts';
import { type Grant, grantIfAny, unique } from './grant.ts';
import { allowReadZones, type TrafficGrants, zoneArn } from './traffic.ts';

/** The application's own records that lead users, UPSERT only. */
function allowChangeRecords(records: readonly RecordTraffic[]): readonly Grant[] {
  const zones = unique(records.map(zoneArn));
  return [
    ...allowReadZones(zones),
    ...grantIfAny({
      sid: 'ChangeRecords',
      actions: ['route53:ChangeResourceRecordSets'],
      resources: zones,
      conditions: {
        'ForAllValues:StringEquals': {
          'route53:ChangeResourceRecordSetsNormalizedRecordNames': records.flatMap((traffic) =>
            listRecordNames(traffic).map(escapeRecordName),
          ),
          'route53:ChangeResourceRecordSetsRecordTypes': ['A', 'AAAA', 'CNAME'],
          'route53:ChangeResourceRecordSetsActions': ['UPSERT'],
        },
      },
    }),
  ];
}

export const RECORD_GRANTS: TrafficGrants<RecordTraffic> = {
  readSwitch: null,
  readPin: null,
  readStatus: null,
  check: null,
  checkAhead: null,
  routeAway: allowChangeRecords,
  routeHome: allowChangeRecords,
  pin: null,
};
