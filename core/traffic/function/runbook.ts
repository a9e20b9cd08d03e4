import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash } from '../../base/shell.ts';
import { getOtherSide, type Side } from '../../base/side.ts';
import {
  getSwitchFunctionVariables,
  listSwitchFunctionCommands,
  SWITCH_FUNCTION_BASH,
} from '../../drivers/switch-bash.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import type { TrafficRunbook } from '../rules.ts';
import type { FunctionTraffic } from './rules.ts';

const ROUTE_BASH = bash`
check_traffic() { :; }
is_routed_home() { observe_function_switch; }
route_to_standby() {
  if ! observe_function_switch; then
    wait_for 60 "the traffic" set_function_switch || die "Your function did not move the users: $PROGRESS"
    wait_for 600 "the traffic" observe_function_switch || die "After 10 minutes users are not sent to $TO alone: $PROGRESS"
  fi
  log "your function sends users to $TO"
}
route_home() { route_to_standby; }
force_route_home() { route_to_standby; }
`;

export function createFunctionRunbook(traffic: FunctionTraffic, app: ApplicationConfig, to: Side): TrafficRunbook {
  const move = { from: app[getOtherSide(to)], to: app[to] };
  return {
    commands: listSwitchFunctionCommands(traffic.function, TRAFFIC_SWITCH_NAME, move),
    troubleshooting: `read the function’s log in ${move.to}, or move the users by hand in the system behind it.`,
    variables: getSwitchFunctionVariables(traffic.function, TRAFFIC_SWITCH_NAME, move),
    bashLoops: {},
    script: `${SWITCH_FUNCTION_BASH}\n${ROUTE_BASH}`,
  };
}
