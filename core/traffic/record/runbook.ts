import { aliasTargetName, escapeRecordName, listRecordNames, normalizeHostName } from '../../aws/alias.ts';
import { withTarget } from '../../aws/record-moves.ts';
import { parseLoadBalancerRegion } from '../../base/config/regions.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash, formatAssignments } from '../../base/shell.ts';
import { getOtherSide, type Side } from '../../base/side.ts';
import type { TrafficRunbook } from '../rules.ts';
import type { RecordTraffic } from './rules.ts';

/**
 * Only Route 53 knows the identifiers and policies of the record sets, and it refuses a change without them. So the page's
 * commands make the change from its answer, as `planRecordMoves` does, with the `--query` of the AWS command line.
 */
export function createRecordRunbook(traffic: RecordTraffic, _: ApplicationConfig, to: Side): TrafficRunbook {
  const { target, zoneId } = traffic[to];
  const zone = `--region us-east-1 --hosted-zone-id ${traffic.hostedZoneId}`;
  const list = `aws route53 list-resource-record-sets ${zone} --output json`;
  return {
    commands: [
      formatAssignments({ SETS: buildSelectQuery(traffic, getOtherSide(to)) }),
      formatAssignments({ MOVED: buildChangeQuery(traffic, to) }),
      '# Keep records-before.json: the way back needs these record sets, with their health checks.',
      `${list} --query "$SETS" | tee -a records-before.json`,
      `${list} --query "{Changes:$SETS.$MOVED}" | grep -v ': null,$' > records-moved.json`,
      `aws route53 change-resource-record-sets ${zone} --query ChangeInfo.Id --change-batch file://records-moved.json`,
    ],
    otherwise:
      'Route 53’s own API is in us-east-1: without an answer, try again. If the list is `[]`, no record set is left to move. If Route 53 refuses the change, make it in the console.',
    variables: { ZONE: traffic.hostedZoneId, TO_ZONE: zoneId, TO_TARGET_IPV6: aliasTargetName(target, 'AAAA') },
    lists: { each_name: listRecordNames(traffic).map((name) => ({ NAME: normalizeHostName(name) })) },
    script: bash`
# Adds the changes for one name to CHANGES. What is there moves: a record left behind would lead its users to what is lost.
add_name() {
  local type types listed=$NAME
  # Route 53 lists the * of a wildcard as its octal code.
  case $NAME in '*'*) listed='\052'$\{NAME#?} ;; esac
  types=$(aws route53 list-resource-record-sets --region us-east-1 --hosted-zone-id "$ZONE" --start-record-name "$NAME" --max-items 10 \
    --query "ResourceRecordSets[?Name=='$listed.'&&(Type=='A'||Type=='AAAA'||Type=='CNAME')].[join('/',[Type,SetIdentifier||''])]") || return 1
  for type in $types; do
    case $type in
      A/ | AAAA/) CHANGES="$CHANGES$\{CHANGES:+,}$(change_of "$\{type%/}")" ;;
      *) die "$NAME has a record set that this script does not move ($type): move it by hand in the console." ;;
    esac
  done
  [ -n "$types" ] || die "$NAME is not in the hosted zone $ZONE."
}
change_of() {
  local target=$TO_TARGET
  [ "$1" = A ] || target=$TO_TARGET_IPV6
  printf '{"Action":"UPSERT","ResourceRecordSet":{"Name":"%s","Type":"%s","AliasTarget":{"DNSName":"%s","HostedZoneId":"%s","EvaluateTargetHealth":false}}}' \
    "$NAME" "$1" "$target" "$TO_ZONE"
}
is_change_in_sync() {
  PROGRESS=$(aws route53 get-change --region us-east-1 --id "$CHANGE" --query ChangeInfo.Status) && [ "$PROGRESS" = INSYNC ]
}
# Before anything moves: users could not follow a record that this cannot change.
check_traffic() {
  CHANGES=''
  each_name add_name || log "Route 53 (us-east-1) does not answer: users can be moved only once it does"
}
route_to_standby() {
  CHANGES=''
  each_name add_name || die "Route 53 (us-east-1) does not answer, and $RECORD is moved only there. Run this script again until it does."
  CHANGE=$(aws route53 change-resource-record-sets --region us-east-1 --hosted-zone-id "$ZONE" \
    --change-batch "{\"Changes\":[$CHANGES]}" --query ChangeInfo.Id) || die "Route 53 did not take the change, for the reason above."
  wait_for 300 "Route 53" is_change_in_sync || log "Route 53 took the change and does not say that it has arrived everywhere"
}
route_home() { route_to_standby; }
`,
  };
}

/** Returns a value as JMESPath writes it. */
const toJmesPathLiteral = (value: unknown): string => `\`${JSON.stringify(value)}\``;

/** Returns the expression for the sets that move, by the rule of `shouldMoveSet` (core/aws/record-sets.ts). */
function buildSelectQuery(traffic: RecordTraffic, from: Side): string {
  const names = listRecordNames(traffic).map(escapeRecordName);
  const listed = names.map((name) => `${name}.`);
  const target = '(AliasTarget.DNSName||ResourceRecords[0].Value)';
  const sourceTarget = normalizeHostName(traffic[from].target);
  const region = parseLoadBalancerRegion(sourceTarget);
  const marks = region === undefined ? [sourceTarget] : [`.${region}.elb.`, `.elb.${region}.`];
  const moves = [
    `!SetIdentifier&&!contains(${toJmesPathLiteral([...names, ...listed])},${target})`,
    ...marks.map((mark) => `contains(${target},${toJmesPathLiteral(mark)})`),
  ];
  const isOwn = `contains(${toJmesPathLiteral(listed)},Name)&&contains(${toJmesPathLiteral(['A', 'AAAA', 'CNAME'])},Type)`;
  return `ResourceRecordSets[?${isOwn}&&(${moves.join('||')})]`;
}

/**
 * Returns the expression for the change of one set. JMESPath cannot remove a member, so those that go are set to null
 * and `grep` drops their lines. They are merged first too, so that none is the last line, which has no comma.
 */
function buildChangeQuery(traffic: RecordTraffic, to: Side): string {
  const dropped = toJmesPathLiteral({ HealthCheckId: null, TTL: null, ResourceRecords: null, AliasTarget: null });
  const byType = ['A', 'AAAA', 'CNAME'].map(
    (Type) => `Type==${toJmesPathLiteral(Type)}&&${toJmesPathLiteral(withTarget({ Type }, traffic[to], traffic))}`,
  );
  return `{Action:${toJmesPathLiteral('UPSERT')},ResourceRecordSet:merge(${dropped},@,${dropped},${byType.join('||')})}`;
}
