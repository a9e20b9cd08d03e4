import { OPEN_DIAL_PERCENT } from '../../aws/dials.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { bash } from '../../base/shell.ts';
import { getOtherSide, type Side } from '../../base/side.ts';
import { ACCELERATOR_API_REGION, formatDialCommand } from '../../drivers/accelerator.ts';
import type { TrafficRunbook } from '../rules.ts';
import type { AcceleratorTraffic } from './rules.ts';

const DIALS_BASH = bash`
# read_group ARN FIELD
read_group() {
  with_short_timeout aws globalaccelerator describe-endpoint-group --region "$DIAL_REGION" --endpoint-group-arn "$1" --query "EndpointGroup.$2"
}
# set_dial ARN PERCENT. Omits the endpoints, because AWS would resolve each again, including those of a lost region.
set_dial() {
  with_short_timeout aws globalaccelerator update-endpoint-group --region "$DIAL_REGION" --endpoint-group-arn "$1" \
    --traffic-dial-percentage "$2" --query EndpointGroup.TrafficDialPercentage >/dev/null
}
set_dials() { PROGRESS=''; set_dial "$TO_ENDPOINTS" 100 && set_dial "$FROM_ENDPOINTS" 0; }
# Prints the endpoints of $TO that have a weight, each with its health.
list_endpoints() { read_group "$TO_ENDPOINTS" 'EndpointDescriptions[].[Weight,HealthState,EndpointId]' | grep -v '^0[[:space:]]'; }
is_endpoint_healthy() {
  PROGRESS="it has no healthy endpoint in $TO"
  [[ $(list_endpoints) == *[[:space:]]HEALTHY[[:space:]]* ]] && PROGRESS=''
}
# list_groups_at_fault IGNORED_ARNS: one target group without a healthy target makes its whole load balancer unhealthy.
list_groups_at_fault() {
  local balancer group
  for balancer in $(list_endpoints | cut -f3 | grep :loadbalancer/); do
    for group in $(aws elbv2 describe-target-groups --region "$TO" --load-balancer-arn "$balancer" --query 'TargetGroups[].TargetGroupArn'); do
      [[ $1 != *"$group"* ]] || continue
      aws elbv2 describe-target-health --region "$TO" --target-group-arn "$group" --query 'TargetHealthDescriptions[].TargetHealth.State' |
        grep -Ew 'healthy|unavailable' >/dev/null || printf ' %s' "$group"
    done
  done
}
await_endpoint() {
  log "the traffic dial is 100 in $TO, and 0 in $FROM"
  wait_for 180 "Global Accelerator" is_endpoint_healthy || die "USERS HAVE NOT MOVED: Global Accelerator avoids $TO as unhealthy. Target groups without a healthy target:$(list_groups_at_fault '' | grep . || echo ' none found')
Give each a healthy target, or remove it from the load balancer. Then run this script again."
  # Wait for the dials to take effect: without a region header, a response from $FROM would be mistaken for one from $TO.
  [ -n "$REGION_HEADER" ] || sleep 30
}
check_traffic() {
  local region groups
  region=$(read_group "$TO_ENDPOINTS" EndpointGroupRegion) || { log "Global Accelerator does not show the endpoint group of $TO"; return 0; }
  [ "$region" = "$TO" ] || die "The endpoint group that muster.yaml names for $TO is in $region: correct traffic.endpointGroups."
  ! is_endpoint_healthy || return 0
  groups=$(list_groups_at_fault "$OWN_TARGET_GROUPS")
  [ -z "$groups" ] || log "USERS MAY NOT FOLLOW: Global Accelerator avoids $TO while these target groups have no healthy target, and muster.yaml does not name them:$groups"
}
is_routed_home() {
  [[ $(read_group "$FROM_ENDPOINTS" TrafficDialPercentage) =~ ^0(\.0)?$ && $(read_group "$TO_ENDPOINTS" TrafficDialPercentage) == [1-9]* ]] && is_endpoint_healthy
}
# DIALS_LEFT=yes: the dials could not be set. Users then count as moved only if $FROM no longer serves.
DIALS_LEFT=no
has_switch_moved_users() {
  local PROGRESS
  if [ "$DIALS_LEFT" = yes ]; then ! is_source_serving; else is_routed_home; fi
}
route_to_standby() {
  [ "$SERVES_BOTH" = no ] ||
    log "note the traffic dials before this change: $(read_group "$FROM_ENDPOINTS" TrafficDialPercentage) in $FROM, $(read_group "$TO_ENDPOINTS" TrafficDialPercentage) in $TO"
  wait_for 60 "the traffic dials" set_dials || die "Global Accelerator did not turn the traffic dials, for the reason above."
  await_endpoint
}
route_home() {
  route_to_standby
  [ "$SERVES_BOTH" = no ] || log "$FROM is OUT: this script does not know your usual dials. To put it back, see 'Take $FROM out' in the runbook."
}
force_route_home() {
  if [ "$FROM" != "$DIAL_REGION" ]; then
    route_to_standby
  elif set_dials; then
    await_endpoint
  else
    DIALS_LEFT=yes
    log "THE TRAFFIC DIALS ARE NOT TURNED: only $FROM serves that API. Global Accelerator sends users to $TO while $FROM is unhealthy."
    log "As soon as $FROM answers, turn them, or users return there: bash $SCRIPT failover"
  fi
}
`;

export function createAcceleratorRunbook(
  { endpointGroups }: AcceleratorTraffic,
  app: ApplicationConfig,
  to: Side,
): TrafficRunbook {
  const from = getOtherSide(to);
  return {
    commands: [formatDialCommand(endpointGroups[to], OPEN_DIAL_PERCENT), formatDialCommand(endpointGroups[from], 0)],
    troubleshooting: `check the health of the endpoint in ${app[to]}: Global Accelerator avoids an unhealthy one, whatever the dials say. Each target group of its load balancer needs a healthy target.`,
    variables: {
      DIAL_REGION: ACCELERATOR_API_REGION,
      SERVES_BOTH: servesBoth(app) ? 'yes' : 'no',
      TO_ENDPOINTS: endpointGroups[to],
      FROM_ENDPOINTS: endpointGroups[from],
      OWN_TARGET_GROUPS: app.services.flatMap((service) => service[to].targetGroupArn ?? []).join(' '),
    },
    bashLoops: {},
    script: DIALS_BASH,
  };
}
