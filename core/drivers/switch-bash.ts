import type { SwitchFunctions } from '../base/config/switches.ts';
import { bash, shellQuote } from '../base/shell.ts';
import type { SwitchEvent } from './protocol.ts';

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

/** Returns what people type to set a team's switch, and to see it. `fileb://` works with both versions of the AWS command line. */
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
  thrown=$(aws lambda invoke --region "$TO" --function-name "$1" --payload "fileb://$folder/event" --query FunctionError "$folder/answer")
  PROGRESS="$1 answers $(head -c 300 "$folder/answer" 2>/dev/null | tr -d '[:cntrl:]' | grep . || echo nothing)"
  SWITCH_ANSWER=$(tr -d '[:space:]' 2>/dev/null <"$folder/answer")
  rm -rf "$folder"
  [ "$thrown" = None ] && [[ $SWITCH_ANSWER != *'"error":{'* ]]
}
# Succeeds if it leads to $TO alone, and sets SETTLE_S.
observe_function_switch() {
  local settle='"settle_s":([0-9]+)'
  SETTLE_S=0
  call_switch_function "$OBSERVE_FUNCTION" "$OBSERVE_EVENT" || return 1
  if [[ $SWITCH_ANSWER =~ $settle ]]; then SETTLE_S=$\{BASH_REMATCH[1]}; fi
  [[ $SWITCH_ANSWER == *"\"leadsTo\":[\"$TO\"]"* ]]
}
set_function_switch() { call_switch_function "$SET_FUNCTION" "$SET_EVENT"; }
`;
