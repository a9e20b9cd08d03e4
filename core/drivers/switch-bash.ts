import { ROUTE_53_REGION } from '../aws/record-sets.ts';
import { dispatchByKind, type HandlersByKind } from '../base/by-kind.ts';
import type { SwitchConfig, SwitchFunctions } from '../base/config/switches.ts';
import { normalizeHostName } from '../base/host-names.ts';
import { bash, shellQuote } from '../base/shell.ts';
import type { Side } from '../base/side.ts';
import { getOtherSide } from '../base/side.ts';
import type { SwitchEvent } from './protocol.ts';
import type { NameSwitch } from './route53-name.ts';

interface Move {
  readonly from: string;
  readonly to: string;
}

function buildEvents({ application, regions }: SwitchFunctions, name: string, { from, to }: Move) {
  const format = (event: SwitchEvent): string => JSON.stringify(event);
  return {
    observe: format({ version: 1, do: 'observe', application, name, regions }),
    set: format({ version: 1, do: 'set', application, name, from, to }),
  };
}

/** Returns the commands that set and then observe a team's switch. `fileb://` works with AWS CLI versions 1 and 2. */
export function listSwitchFunctionCommands(functions: SwitchFunctions, name: string, move: Move): readonly string[] {
  const events = buildEvents(functions, name, move);
  return (['set', 'observe'] as const).map(
    (verb) =>
      `aws lambda invoke --region ${move.to} --function-name ${shellQuote(functions[verb])} --payload fileb://<(printf %s ${shellQuote(events[verb])}) /dev/stdout`,
  );
}

/** Returns the variables that `SWITCH_FUNCTION_BASH` reads. */
export function getSwitchFunctionVariables(
  functions: SwitchFunctions,
  name: string,
  move: Move,
): Record<string, string> {
  const events = buildEvents(functions, name, move);
  return {
    OBSERVE_FUNCTION: functions.observe,
    OBSERVE_EVENT: events.observe,
    SET_FUNCTION: functions.set,
    SET_EVENT: events.set,
  };
}

/** Defines `observe_function_switch` and `set_function_switch`. The region that takes over runs the functions. */
export const SWITCH_FUNCTION_BASH = bash`
# call_switch_function NAME EVENT sets SWITCH_ANSWER, without white space. It fails if the function does.
call_switch_function() {
  local folder thrown
  folder=$(mktemp -d) || return 1
  printf %s "$2" >"$folder/event"
  # Try twice: an idle Lambda function may throw once because of a stale connection.
  for _ in 1 2; do
    thrown=$(aws lambda invoke --region "$TO" --function-name "$1" --payload "fileb://$folder/event" --query FunctionError "$folder/answer")
    [ "$thrown" = Unhandled ] || break
  done
  PROGRESS="$1 answers $(head -c 300 "$folder/answer" 2>/dev/null | tr -d '[:cntrl:]' | grep . || echo nothing)"
  SWITCH_ANSWER=$(tr -d '[:space:]' 2>/dev/null <"$folder/answer")
  rm -rf "$folder"
  [ "$thrown" = None ] && [[ $SWITCH_ANSWER != *'"error":{'* ]]
}
# Succeeds if the switch points only to $TO. Sets SETTLE_S, the seconds that clients need to follow a change.
observe_function_switch() {
  local settle='"settle_s":([0-9]+)'
  SETTLE_S=0
  call_switch_function "$OBSERVE_FUNCTION" "$OBSERVE_EVENT" || return 1
  if [[ $SWITCH_ANSWER == *'"leadsTo":[]'* && $SWITCH_ANSWER == *'"problems":["'* ]]; then
    die "The switch is not the one that muster.yaml describes, so it is not overwritten. Point it to $TO by hand. $PROGRESS"
  fi
  if [[ $SWITCH_ANSWER =~ $settle ]]; then SETTLE_S=$\{BASH_REMATCH[1]}; fi
  [[ $SWITCH_ANSWER == *"\"leadsTo\":[\"$TO\"]"* ]]
}
set_function_switch() { call_switch_function "$SET_FUNCTION" "$SET_EVENT"; }
`;

/** Defines `observe_name_switch` and `set_name_switch` for `route53-name`. They mirror core/drivers/route53-name.ts. */
const NAME_SWITCH_BASH = bash`
observe_name_switch() {
  local found type value policy
  NAME_TTL_S='' PROGRESS='Route 53 does not answer. Only us-east-1 serves its API'
  found=$(aws route53 list-resource-record-sets --region us-east-1 --hosted-zone-id "$NAME_ZONE" --start-record-name "$NAME_RECORD" --max-items 20 \
    --query "ResourceRecordSets[?Name=='$NAME_RECORD.']|[0].[Type,TTL,ResourceRecords[0].Value,SetIdentifier]") || return 1
  read -r type NAME_TTL_S value policy <<<"$(echo "$found" | grep -v '^None$')"
  value=$(echo "$\{value%.}" | tr '[:upper:]' '[:lower:]')
  PROGRESS="$NAME_RECORD points to $value"
  case "$type $policy $value" in
    "CNAME None $NAME_TO") SETTLE_S=$((NAME_TTL_S + 60)) ;;
    "CNAME None $NAME_FROM") return 1 ;;
    *) die "$NAME_RECORD is not one simple CNAME to $NAME_FROM or $NAME_TO, so it is not overwritten. Make it a CNAME to $NAME_TO in the hosted zone $NAME_ZONE." ;;
  esac
}
set_name_switch() {
  ! observe_name_switch || return 0
  [ -n "$NAME_TTL_S" ] || return 1
  aws route53 change-resource-record-sets --region us-east-1 --hosted-zone-id "$NAME_ZONE" --query ChangeInfo.Status --change-batch \
    '{"Changes":[{"Action":"UPSERT","ResourceRecordSet":{"Name":"'"$NAME_RECORD"'","Type":"CNAME","TTL":'"$NAME_TTL_S"',"ResourceRecords":[{"Value":"'"$NAME_TO"'"}]}}]}'
}
`;

/** The runbook's instructions for setting one `switches` entry by hand. */
interface SwitchRunbook {
  readonly commands: readonly string[];
  /** Defines `observe_$SWITCH_KIND_switch` and `set_$SWITCH_KIND_switch`, which read the variables. */
  readonly script: string;
  readonly variables: Readonly<Record<string, string>> & { readonly SWITCH_KIND: string };
}

function createNameRunbook(config: NameSwitch, to: Side): SwitchRunbook {
  const { hostedZoneId, record } = config;
  const ResourceRecordSet = { Name: record, Type: 'CNAME', TTL: 60, ResourceRecords: [{ Value: config[to] }] };
  const batch = JSON.stringify({ Changes: [{ Action: 'UPSERT', ResourceRecordSet }] });
  return {
    commands: [
      `aws route53 change-resource-record-sets --region ${ROUTE_53_REGION} --hosted-zone-id ${hostedZoneId} --change-batch ${shellQuote(batch)} --query ChangeInfo.Status`,
    ],
    script: NAME_SWITCH_BASH,
    variables: {
      SWITCH_KIND: 'name',
      NAME_ZONE: hostedZoneId,
      NAME_RECORD: normalizeHostName(record),
      NAME_FROM: normalizeHostName(config[getOtherSide(to)]),
      NAME_TO: normalizeHostName(config[to]),
    },
  };
}

const SWITCH_RUNBOOKS: HandlersByKind<SwitchConfig, 'kind', SwitchRunbook, [to: Side, move: Move]> = {
  'route53-name': createNameRunbook,
  function: (config, _to, move) => ({
    commands: listSwitchFunctionCommands(config.function, config.name, move),
    script: SWITCH_FUNCTION_BASH,
    variables: { SWITCH_KIND: 'function', ...getSwitchFunctionVariables(config.function, config.name, move) },
  }),
};

export const getSwitchRunbook = (
  config: SwitchConfig,
  regions: Readonly<Record<Side, string>>,
  to: Side,
): SwitchRunbook =>
  dispatchByKind(SWITCH_RUNBOOKS, 'kind', config, to, { from: regions[getOtherSide(to)], to: regions[to] });
