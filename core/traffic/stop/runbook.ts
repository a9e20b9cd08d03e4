import { escapeRecordName } from '../../aws/alias.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { listZoneRoles } from '../../base/config/zone-roles.ts';
import { mayMove } from '../../base/mode.ts';
import { bash, shellQuote } from '../../base/shell.ts';
import type { Side } from '../../base/side.ts';
import type { TrafficRunbook } from '../rules.ts';
import { getHealthCheckSettleTime_s, type StopTraffic } from './pair.ts';

/**
 * Returns the runbook for the strategy `stop`. In the modes `observe` and `drill`, the failover pair may not exist yet.
 * The scripts then fall back to `byRecords`, which changes the team's record sets.
 */
export function createStopRunbook(
  traffic: StopTraffic,
  app: ApplicationConfig,
  to: Side,
  byRecords: TrafficRunbook,
): TrafficRunbook {
  const byFlag = createFlagRunbook(traffic, app, to);
  if (mayMove(app) || traffic.recordsInStack !== false) return byFlag;
  const { healthCheckId, homeCheckId, record } = traffic;
  const followsFlag =
    homeCheckId === undefined
      ? `HealthCheckId=='${healthCheckId}'`
      : `Failover=='PRIMARY'&&HealthCheckId&&HealthCheckId!='${homeCheckId}'`;
  return {
    commands: byFlag.commands,
    troubleshooting: `${byFlag.troubleshooting} Without the failover pair, the flag moves no one: use the script, which changes the record sets.`,
    variables: {
      ...byRecords.variables,
      ...byFlag.variables,
      PAIR_QUERY: `ResourceRecordSets[?Name=='${escapeRecordName(record)}.'&&${followsFlag}].Name`,
    },
    bashLoops: byRecords.bashLoops,
    isPerEntrance: true,
    script: [byFlag.script, 'use_record_sets() {', byRecords.script, '}', formatCheckPairBash(traffic)].join('\n'),
  };
}

const CHECK_PAIR_BASH = bash`
check_traffic() {
  local pair
  if ! pair=$(with_short_timeout aws route53 list-resource-record-sets --region us-east-1 --hosted-zone-id "$ZONE" --query "$PAIR_QUERY"); then
    clear_denial
    log "USERS MAY NOT FOLLOW: $RECORD could not be read, and the flag moves them only if it has the failover pair. If it has none, run this again once Route 53’s API in us-east-1 answers you"
  elif [ -z "$pair" ]; then
    log "$RECORD does not follow the flag, so this script changes its record sets"
    # use_record_sets redefines check_traffic, so the call below is not recursive.
    use_record_sets
    check_traffic
  fi
}
`;

/** The caller's credentials never read a zone in another account, so a second run would not help there. */
const formatCheckPairBash = (traffic: StopTraffic): string =>
  listZoneRoles(traffic).length === 0
    ? CHECK_PAIR_BASH
    : CHECK_PAIR_BASH.replace('answers you', '$&. In another account’s zone, its owner must change the record instead');

/** Bash that tests the flag's API Gateway route. It only warns, because pinning the health check moves users anyway. */
const CHECK_FLAG_ROUTE_BASH = bash`
# Behind API Gateway, a missing route answers 404 like a missing flag. Only the body tells them apart.
check_traffic() {
  local address host path body
  if has_command curl && address=$(with_short_timeout aws route53 get-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" \
    --query 'HealthCheck.HealthCheckConfig.[FullyQualifiedDomainName,ResourcePath]') &&
    read -r host path <<<"$address" && body=$(curl -gs -m 5 "https://$host$path"); then
    case $body in
      'home is active' | 'the standby is active') log "the flag’s endpoint answers" ;;
      *) log "WARNING: https://$host$path answers without the flag’s own body. Users move only once this script has pinned the health check" ;;
    esac
  else
    clear_denial
    log "not checked: the flag’s endpoint. That needs curl, and answers from Route 53 and from the endpoint"
  fi
}
`;

/**
 * Returns the runbook that creates or deletes the S3 failover flag, and that forces the flag's health check to
 * unhealthy or re-enables it.
 */
function createFlagRunbook(traffic: StopTraffic, app: ApplicationConfig, to: Side): TrafficRunbook {
  const { flag, healthCheckId } = traffic;
  const objectArguments = `--region ${app.standby} --bucket ${shellQuote(flag.bucket)} --key ${shellQuote(flag.key)}`;
  const isToStandby = to === 'standby';
  return {
    commands: [
      isToStandby
        ? `aws s3api put-object ${objectArguments} --content-type text/plain`
        : `aws s3api delete-object ${objectArguments}`,
      `aws route53 update-health-check --region us-east-1 --health-check-id ${shellQuote(healthCheckId)} ${isToStandby ? '--disabled' : '--no-disabled'} --inverted --query HealthCheck.Id`,
    ],
    troubleshooting: 'Route 53’s own API is in us-east-1: try again until it answers.',
    variables: {
      FLAG_BUCKET: flag.bucket,
      FLAG_KEY: flag.key,
      HEALTH_CHECK: healthCheckId,
      SETTLE_S: String(getHealthCheckSettleTime_s(traffic)),
    },
    bashLoops: {},
    ...(isToStandby && { gatewayScript: `${CHECK_FLAG_ROUTE_BASH}\n${ROUTE_BASH}` }),
    script: `check_traffic() { :; }\n${ROUTE_BASH}`,
  };
}

const ROUTE_BASH = bash`
route_to_standby() {
  aws s3api put-object --region "$STANDBY" --bucket "$FLAG_BUCKET" --key "$FLAG_KEY" --content-type text/plain >/dev/null ||
    die "The flag that sends users to $STANDBY could not be put."
  if with_short_timeout aws route53 update-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" --disabled --inverted \
    --query HealthCheck.Id >/dev/null; then
    log "the flag is there, and the health check is pinned"
  else
    log "NOT PINNED: Route 53 does not answer. Users arrive all the same. Run this script again later: unpinned, users go home if the flag’s endpoint fails"
  fi
}
route_home() {
  aws s3api delete-object --region "$STANDBY" --bucket "$FLAG_BUCKET" --key "$FLAG_KEY" >/dev/null ||
    die "The flag that keeps users in $STANDBY could not be removed."
  local settle_s=0
  # A disabled check keeps its last result. So users who were kept at home may reach the standby once more.
  if is_held_home; then settle_s=$SETTLE_S; fi
  aws route53 update-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" --no-disabled --inverted \
    --query HealthCheck.Id >/dev/null || die "Route 53 did not take the change: users stay in $STANDBY until the health check watches again."
  log "the flag is gone, and the health check watches again"
  sleep "$settle_s"
}
# Succeeds if the health check is disabled and not inverted. It then always passes, and users stay home despite the flag.
is_held_home() {
  [ "$(with_short_timeout aws route53 get-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" \
    --query 'HealthCheck.HealthCheckConfig.[Disabled,Inverted]')" = $'True\tFalse' ]
}
is_routed_home() {
  is_held_home && return
  log "the flag returns with $STANDBY, so the health check must be set to always healthy: that needs Route 53’s API in us-east-1"
  return 1
}
force_route_home() {
  aws route53 update-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" --disabled --no-inverted --query HealthCheck.Id >/dev/null ||
    die "Route 53’s API in us-east-1 did not take the change, and only it can keep users in $TO. Run this again until it does: bash $SCRIPT $ACTION"
  log "the health check is always healthy: users stay in $TO when the flag returns"
}
`;
