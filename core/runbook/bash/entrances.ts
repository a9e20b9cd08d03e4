import { bash } from '../../base/shell.ts';

export const NO_ENTRANCES_BASH = [
  'check_entrances',
  'await_entrance_targets',
  'route_entrances',
  'verify_entrances',
  'confirm_entrances_left',
]
  .map((name) => `${name}() { :; }`)
  .concat('may_start_later() { return 1; }')
  .join('\n');

/**
 * Bash functions for `traffic.entrances`. They run the main entrance's functions with the settings of a further one.
 * A failure is added to FAILED_ENTRANCES, and the script reports it at the end.
 */
export const ENTRANCES_BASH = bash`
# ---- Further entrances: none of them stops the move of the database or of another name ----

# in_entrance COMMAND...: runs COMMAND for the current entrance of each_entrance. The subshell keeps the main entrance's settings.
in_entrance() (
  die() {
    if is_denied; then set -- "$(cat "$DENIAL_FILE")"; fi
    log "PROBLEM with $RECORD: $*"
    exit 1
  }
  load_headers_for() { return 1; }
  clear_denial
  "$USE_ENTRANCE"
  "$@"
  exit 0
)
try_entrance() {
  case "$FAILED_ENTRANCES " in *" $ENTRANCE "*) return 0 ;; esac
  in_entrance "$@" || FAILED_ENTRANCES="$FAILED_ENTRANCES $ENTRANCE"
  clear_denial
}

# A script has use_strategy only if each entrance needs a change of its own. Otherwise one switch moves all names.
check_entrance() { use_strategy; CHECK_ONLY=yes; with_short_timeout check_traffic; }
check_entrances() {
  declare -F use_strategy >/dev/null || return 0
  each_entrance in_entrance check_entrance || log "WARNING: this script cannot move the entrance above. If you go on, its users stay in $FROM"
  clear_denial
}
await_entrance_target() { [ "$HAS_HEALTH_URL" = no ] || await_target || exit 1; }
await_entrance_targets() { each_entrance in_entrance await_entrance_target; }
route_entrance() { log "$RECORD: to $TO_TARGET"; use_strategy; with_short_timeout check_traffic; "$1"; }
# route_entrances FUNCTION: the function that has moved the main entrance.
route_entrances() { ! declare -F use_strategy >/dev/null || each_entrance try_entrance route_entrance "$1"; }

# Succeeds in a forced move if the current service is behind a load balancer that only further entrances use.
HAS_LATE_SERVICE=no
may_start_later() {
  local arn host DENIAL_FILE=/dev/null
  [ "$METHOD" != switchover ] && [ -n "$TARGET_GROUP" ] && [ -n "$FURTHER_TARGETS" ] || return 1
  arn=$(aws elbv2 describe-target-groups --region "$TO" --target-group-arns "$TARGET_GROUP" --query 'TargetGroups[0].LoadBalancerArns[0]') &&
    host=$(aws elbv2 describe-load-balancers --region "$TO" --load-balancer-arns "$arn" --query 'LoadBalancers[0].DNSName') &&
    grep -qiF " $host " <<<" $FURTHER_TARGETS " && HAS_LATE_SERVICE=yes
}

is_entrance_healthy() {
  probe_url GET "$HEALTH_URL" "$HEALTH_HOST" as-user && return
  [ "$TURNED_AWAY" = yes ] && is_closed_to_caller && PROGRESS="NOT CHECKED: $HEALTH_URL turns this computer away. Try it from where users are"
}
verify_entrance() {
  if ! can_probe; then log "NOT CHECKED: $ALL_NAMES must point to $TO_TARGET" && return; fi
  wait_for 420 "$RECORD" is_dns_switched || die "$LAGGING_HOST must point to $TO_TARGET: $\{PROGRESS# }"
  [ "$HAS_HEALTH_URL" = yes ] || { log "NOT CHECKED: the health of $RECORD, which has no healthUrl" && return; }
  wait_for "$VERIFY_TIMEOUT_S" "$RECORD" is_entrance_healthy || die "$PROGRESS"
}
verify_entrances() {
  each_entrance try_entrance verify_entrance
  [ "$HAS_LATE_SERVICE" = yes ] || return 0
  FURTHER_TARGETS=''
  wait_for 900 "$TO" are_user_services_up && return
  log "PROBLEM: too little runs:$PROGRESS. Find the cause: $START_ADVICE"
  FAILED_ENTRANCES=$\{FAILED_ENTRANCES:- a further entrance}
}

require_entrance_left() { is_dns_switched || die "$LAGGING_HOST is NOT SEEN to point to $TO ($\{PROGRESS# })"; }
# A fence prevents two writers, so it asks no question about a further entrance.
confirm_entrances_left() {
  each_entrance in_entrance require_entrance_left || [ "$ACTION" = fence ] ||
    confirm "What runs in $FROM may still serve the users of that name." "$FROM"
}
`;
