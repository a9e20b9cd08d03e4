import { escapeRecordName, listRecordNames } from '../../core/aws/alias.ts';
import type { RecordTraffic } from '../../core/traffic/record/rules.ts';
import { type Grant, grantIfAnyResource, unique } from './grant.ts';
import { allowReadZones, getZoneArn, type TrafficGrants } from './traffic.ts';

/** The application's own records that lead users, UPSERT only. */
function allowChangeRecords(configs: readonly RecordTraffic[]): readonly Grant[] {
  const zoneArns = unique(configs.map(getZoneArn));
  return [
    ...allowReadZones(zoneArns),
    ...grantIfAnyResource({
      sid: 'ChangeRecords',
      actions: ['route53:ChangeResourceRecordSets'],
      resources: zoneArns,
      conditions: {
        'ForAllValues:StringEquals': {
          'route53:ChangeResourceRecordSetsNormalizedRecordNames': configs.flatMap((traffic) =>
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
