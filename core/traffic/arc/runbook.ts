import { parseArcEndpointRegion } from '../../base/config/regions.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash, shellQuote } from '../../base/shell.ts';
import { getOtherSide, type Side } from '../../base/side.ts';
import type { TrafficRunbook } from '../rules.ts';
import type { ArcTraffic } from './rules.ts';

/** Returns the runbook for the strategy `arc`. One call to any of the five cluster endpoints sets both routing controls. */
export function createArcRunbook(
  { controls, endpoints }: ArcTraffic,
  app: ApplicationConfig,
  to: Side,
): TrafficRunbook {
  const from = getOtherSide(to);
  const getEndpointRank = (endpoint: string): number =>
    Number(parseArcEndpointRegion(endpoint) === app[from]) - Number(parseArcEndpointRegion(endpoint) === app[to]);
  // Try the source region's endpoint last, because that region may be down.
  const orderedEndpoints = endpoints.toSorted((a, b) => getEndpointRank(a) - getEndpointRank(b));
  const [firstArgs, ...otherArgs] = orderedEndpoints.map(
    (endpoint) => `--region ${parseArcEndpointRegion(endpoint)} --endpoint-url ${shellQuote(endpoint)}`,
  );

  return {
    commands: [
      `aws route53-recovery-cluster update-routing-control-states ${firstArgs} --update-routing-control-state-entries RoutingControlArn=${controls[to]},RoutingControlState=On RoutingControlArn=${controls[from]},RoutingControlState=Off`,
    ],
    troubleshooting: `if a safety rule refuses it, change that rule. Without an answer, use another endpoint: ${otherArgs.map((args) => `\`${args}\``).join(', ')}.`,
    variables: { ON: controls[to], OFF: controls[from], ENDPOINTS: orderedEndpoints.join(' ') },
    bashLoops: {},
    script: bash`
check_traffic() { :; }
set_controls() {
  local endpoint region
  PROGRESS=''
  for endpoint in $ENDPOINTS; do
    region=$\{endpoint#*cluster.}
    region=$\{region%%.*}
    with_short_timeout aws route53-recovery-cluster update-routing-control-states --region "$region" --endpoint-url "$\{AWS_ENDPOINT_URL:-$endpoint}" \
      --update-routing-control-state-entries "RoutingControlArn=$ON,RoutingControlState=On" "RoutingControlArn=$OFF,RoutingControlState=Off" &&
      return 0
  done
  return 1
}
# AWS answers a conflict with another change with "try again".
route_to_standby() {
  wait_for 45 "the routing controls" set_controls || die "No endpoint of the cluster set the routing controls, for the reason above."
  log "the routing controls send users to $TO"
}
route_home() { route_to_standby; }
force_route_home() { route_to_standby; }
is_routed_home() {
  local endpoint region state
  for endpoint in $ENDPOINTS; do
    region=$\{endpoint#*cluster.}
    state=$(with_short_timeout aws route53-recovery-cluster get-routing-control-state --region "$\{region%%.*}" \
      --endpoint-url "$\{AWS_ENDPOINT_URL:-$endpoint}" --routing-control-arn "$ON" --query RoutingControlState) && break
  done
  [ "$state" = On ]
}
`,
  };
}
