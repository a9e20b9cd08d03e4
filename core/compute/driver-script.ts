import { bash } from '../base/shell.ts';

/** The runbook's bash functions for a count driver. They parse JSON with grep, so that they need no tool such as jq. */
export const COUNT_DRIVER_SCRIPT = bash`
# ---- Services with a driver of your own ----

count_driver_list_target_groups() { :; }
count_driver_restart() { log "$NAME is NOT RESTARTED, because a driver has no restart: restart it yourself"; }

# count_driver_call FUNCTION VERB [FIELDS]: prints the driver's response, or an error that classify_error recognizes.
count_driver_call() {
  local folder thrown answer status=0
  folder=$(mktemp -d) || return 1
  printf '{"version":1,"do":"%s","application":"%s","name":"%s","region":"%s"%s}' "$2" "$APP" "$NAME" "$REGION" "$\{3:-}" >"$folder/event"
  # Try twice: an idle Lambda function may throw once because of a stale connection.
  for _ in 1 2; do
    thrown=$(aws lambda invoke --region "$REGION" --function-name "$1" --payload "fileb://$folder/event" \
      --query FunctionError "$folder/answer" 2>&1) || status=1
    [ "$thrown" = Unhandled ] || break
  done
  answer=$(tr -d '[:cntrl:]' 2>/dev/null <"$folder/answer")
  rm -r "$folder"
  if [ "$status" != 0 ]; then
    echo "$thrown"
  elif [ "$thrown" = None ] && [ "$\{answer:0:1}" = '{' ] && ! grep -Eq '[{,] *"error" *: *[^n ]' <<<"$answer"; then
    echo "$answer"
    return 0
  elif grep -Eq '"kind" *: *"silent"' <<<"$answer"; then
    echo "$1 got no answer: $answer"
  else
    echo "An error occurred ($1): $answer"
  fi
  return 1
}

# count_driver_field ANSWER NAME: prints a count. Fails unless the answer has it exactly once.
count_driver_field() {
  local found
  found=$(grep -Eo "[{,] *\"$2\" *: *[0-9]+(\.0+)? *[,}]" <<<"$\{1//,/,,}" | sed -E 's/.*: *([0-9]+).*/\1/')
  [[ $found =~ ^[0-9]+$ ]] && echo "$found"
}

count_driver_read_count() {
  local answer
  answer=$(count_driver_call "$OBSERVE_FUNCTION" observe) || { READ_ERROR=$answer; return 1; }
  COUNT=$(count_driver_field "$answer" desired) && HEALTHY=$(count_driver_field "$answer" ready) && return 0
  READ_ERROR="An error occurred ($OBSERVE_FUNCTION): it gave no valid answer: $answer"
  return 1
}

count_driver_count_remaining() {
  local answer
  answer=$(count_driver_call "$OBSERVE_FUNCTION" observe) && count_driver_field "$answer" present
}

count_driver_read_bounds() {
  local answer
  answer=$(count_driver_call "$OBSERVE_FUNCTION" observe) || { echo "$answer" >&2; return 1; }
  echo "$(count_driver_field "$answer" min || echo None) $(count_driver_field "$answer" max || echo None) False"
}

count_driver_set_capacity() {
  local answer fields=",\"desired\":$2"
  [ "$SCALING_MIN" = None ] || fields="$fields,\"min\":$1$\{3:+,\"max\":$3}"
  answer=$(count_driver_call "$SET_FUNCTION" set "$fields") || { echo "$answer" >&2; return 1; }
}
`;
