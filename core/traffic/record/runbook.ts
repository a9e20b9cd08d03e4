import { escapeRecordName, getAliasTargetName, listRecordNames, normalizeHostName } from '../../aws/alias.ts';
import { withRecordTarget } from '../../aws/record-moves.ts';
import { parseLoadBalancerRegion } from '../../base/config/regions.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatShellAssignments } from '../../base/shell.ts';
import { getOtherSide, type Side } from '../../base/side.ts';
import type { TrafficRunbook } from '../rules.ts';
import { RECORD_SETS_BASH } from './bash.ts';
import type { RecordTraffic } from './rules.ts';

/**
 * Only Route 53 knows the identifiers and policies of the record sets, and it refuses a change without them. So the page's
 * commands make the change from its answer, as `planRecordMoves` does, with the `--query` of the AWS command line.
 */
export function createRecordRunbook(traffic: RecordTraffic, _: ApplicationConfig, to: Side): TrafficRunbook {
  const { target, zoneId } = traffic[to];
  const zoneArguments = `--region us-east-1 --hosted-zone-id ${traffic.hostedZoneId}`;
  const listCommand = `aws route53 list-resource-record-sets ${zoneArguments} --output json`;
  return {
    commands: [
      formatShellAssignments({ SETS: buildMovingSetsQuery(traffic, getOtherSide(to)) }),
      formatShellAssignments({ MOVED: buildChangeQuery(traffic, to) }),
      '# Keep records-before.json: the way back needs these record sets, with their health checks.',
      `${listCommand} --query "$SETS" | tee -a records-before.json`,
      `${listCommand} --query "{Changes:$SETS.$MOVED}" | grep -v ': null,$' > records-moved.json`,
      `aws route53 change-resource-record-sets ${zoneArguments} --query ChangeInfo.Id --change-batch file://records-moved.json`,
    ],
    troubleshooting:
      'Route 53’s own API is in us-east-1: without an answer, try again. If the list is `[]`, no record set is left to move. If Route 53 refuses the change, make it in the console.',
    variables: {
      ZONE: traffic.hostedZoneId,
      TO_ZONE: zoneId,
      TTL_S: String(traffic.ttl_s),
      TO_TARGET_IPV6: getAliasTargetName(target, 'AAAA'),
      FROM_HOST: normalizeHostName(traffic[getOtherSide(to)].target),
      TO_HOST: normalizeHostName(target),
      NAMES: listRecordNames(traffic).map(escapeRecordName).join(' '),
      SETS_QUERY: buildRowsQuery(traffic),
    },
    bashLoops: { each_name: listRecordNames(traffic).map((name) => ({ NAME: escapeRecordName(name) })) },
    script: RECORD_SETS_BASH,
  };
}

const toJmesPathLiteral = (value: unknown): string => `\`${JSON.stringify(value)}\``;

const TARGET_EXPRESSION = '(AliasTarget.DNSName||ResourceRecords[0].Value)';
const NULLED_MEMBERS_LITERAL = toJmesPathLiteral({
  HealthCheckId: null,
  TTL: null,
  ResourceRecords: null,
  AliasTarget: null,
});

function buildAppSetsFilter(traffic: RecordTraffic): string {
  const absoluteNames = listRecordNames(traffic).map((name) => `${escapeRecordName(name)}.`);
  return `contains(${toJmesPathLiteral(absoluteNames)},Name)&&contains(${toJmesPathLiteral(['A', 'AAAA', 'CNAME'])},Type)`;
}

/** Returns the expression for the columns that bash.ts reads. */
const buildRowsQuery = (traffic: RecordTraffic): string =>
  `ResourceRecordSets[?${buildAppSetsFilter(traffic)}].[join(${toJmesPathLiteral(' ')},[Name,Type]),to_string([SetIdentifier]),${TARGET_EXPRESSION},not_null(Failover,Region,Weight),HealthCheckId,AliasTarget.EvaluateTargetHealth,TTL,to_string(merge(${NULLED_MEMBERS_LITERAL},@,${NULLED_MEMBERS_LITERAL}))]`;

/** Returns the expression for the sets that move, by the rule of `shouldMoveRecordSet` (core/aws/record-sets.ts). */
function buildMovingSetsQuery(traffic: RecordTraffic, from: Side): string {
  const names = listRecordNames(traffic).map(escapeRecordName);
  const absoluteNames = names.map((name) => `${name}.`);
  const sourceTarget = normalizeHostName(traffic[from].target);
  const region = parseLoadBalancerRegion(sourceTarget);
  const targetMarkers = region === undefined ? [sourceTarget] : [`.${region}.elb.`, `.elb.${region}.`];
  const moveConditions = [
    `!SetIdentifier&&!contains(${toJmesPathLiteral([...names, ...absoluteNames])},${TARGET_EXPRESSION})`,
    ...targetMarkers.map((marker) => `contains(${TARGET_EXPRESSION},${toJmesPathLiteral(marker)})`),
  ];
  return `ResourceRecordSets[?${buildAppSetsFilter(traffic)}&&(${moveConditions.join('||')})]`;
}

/**
 * Returns the expression for the change of one set. JMESPath cannot remove a member, so those that go are set to null
 * and `grep` drops their lines. They are merged first too, so that none is the last line, which has no comma.
 */
function buildChangeQuery(traffic: RecordTraffic, to: Side): string {
  const targetExpressions = ['A', 'AAAA', 'CNAME'].map(
    (Type) =>
      `Type==${toJmesPathLiteral(Type)}&&${toJmesPathLiteral(withRecordTarget({ Type }, traffic[to], traffic))}`,
  );
  return `{Action:${toJmesPathLiteral('UPSERT')},ResourceRecordSet:merge(${NULLED_MEMBERS_LITERAL},@,${NULLED_MEMBERS_LITERAL},${targetExpressions.join('||')})}`;
}
