import { bash } from '../../base/shell.ts';

/**
 * Bash functions that switch the workers, following lambdas/steps/switch-workers/step.ts. Workers are first disabled in
 * the source region, if it answers, and then enabled in the target region.
 */
export const WORKERS_BASH = bash`
# ---- Workers: crons and consumers that must work in one region only ----

# switch_worker on|off: enables or disables the current worker of each_from_worker or each_to_worker.
switch_worker() {
  local flag=--enabled verb=enable-rule state=ENABLED
  if [ "$1" = off ]; then flag=--no-enabled verb=disable-rule state=DISABLED; fi
  case $KIND in
    eventbridge-rule) aws events "$verb" --region "$REGION" --name "$ID" --event-bus-name "$GROUP" ;;
    event-source-mapping) aws lambda update-event-source-mapping --region "$REGION" --uuid "$ID" "$flag" --query State ;;
    schedule) set_schedule_state "$state" ;;
  esac || { log "$NAME in $REGION could not be switched $1: do it by hand"; return 1; }
  # A mapping takes messages until it is disabled. A forced move does not wait for that.
  if [ "$KIND $1 $\{METHOD:-}" = 'event-source-mapping off switchover' ]; then
    wait_for 60 "$NAME in $REGION" is_mapping_disabled || return 1
  fi
  log "$NAME in $REGION is $1"
}
is_mapping_disabled() {
  PROGRESS=$(aws lambda get-event-source-mapping --region "$REGION" --uuid "$ID" --query State) && [ "$PROGRESS" = Disabled ]
}
try_switch_worker_off() { with_short_timeout switch_worker off; }

# A worker or further entrance that fails does not delay moving users. The failure is recorded here, and reported at the end.
WORKERS_STARTED=yes WORKERS_STOPPED=yes FAILED_ENTRANCES=''
start_worker_services() { each_to_service scale_out_if_worker || WORKERS_STARTED=no; }
switch_workers_on() { each_to_worker switch_worker on || WORKERS_STARTED=no; }

# A strategy redefines this function if verify_traffic may pass on your word alone.
are_users_seen() { can_probe; }
MOVE_RESULT="Users are in $TO"

# Waits for further entrances and workers, and prints the final heading. Does not exit if they fail: the advice that follows still applies.
print_outcome() {
  [ -z "$JOBS_NOTICE" ] || log "$JOBS_NOTICE"
  verify_entrances
  each_to_service finish_start
  [ "$WORKERS_STARTED" = no ] || wait_for 900 "workers in $TO" are_workers_up || WORKERS_STARTED=no
  [ -z "$FAILED_ENTRANCES" ] || { print_heading "Some users are not served:$FAILED_ENTRANCES" && return; }
  if ! are_users_seen; then
    MOVE_RESULT='The steps have ended'
    print_heading "NOT CONFIRMED that users reach $TO"
    log "This computer does not see the target of $ALL_NAMES. Look for users’ requests in the application’s log in $TO."
    return
  fi
  if [ "$WORKERS_STARTED $WORKERS_STOPPED" = 'yes yes' ]; then print_heading 'DONE'; else print_heading 'Users have moved, but not all workers'; fi
}
require_all_moved() {
  [ "$WORKERS_STOPPED" = yes ] || die "$MOVE_RESULT, but a worker that is named above did not stop in $FROM: two regions may do the same work."
  [ "$WORKERS_STARTED" = yes ] || die "$MOVE_RESULT, but a worker that is named above did not start there."
  [ -z "$FAILED_ENTRANCES" ] || die "$RECORD has moved to $TO. Correct the PROBLEM above with:$FAILED_ENTRANCES"
}

# update-schedule resets every omitted field to its default, so send back the whole schedule with the new state.
set_schedule_state() {
  local line found kept='"State": "'$1'"'
  found=$(aws scheduler get-schedule --region "$REGION" --name "$ID" --group-name "$GROUP" --output json) || return 1
  while IFS= read -r line; do
    case $line in
      '{' | '}' | '    "Arn": '* | '    "CreationDate": '* | '    "LastModificationDate": '* | '    "State": '*) ;;
      # Give up on a schedule with a start date: AWS rejects a past date, and a future date must not be dropped.
      '    "StartDate": '*) log "the schedule $ID has a start date"; return 1 ;;
      '    "'*) kept="$\{kept%,}, $line" ;;
      *) kept="$kept$line" ;;
    esac
  done <<<"$found"
  aws scheduler update-schedule --region "$REGION" --cli-input-json "{$\{kept%,}}" --query ScheduleArn
}
`;

/**
 * Bash functions that verify that DNS has switched and users are served, following lambdas/steps/switch-traffic/step.ts
 * and lambdas/steps/verify/step.ts.
 */
export const VERIFY_TRAFFIC_BASH = bash`
# ---- Users ----

has_command() { command -v "$1" >/dev/null 2>&1; }
can_probe() { has_command dig && has_command curl; }
# Prints addresses only: dig prints the names of a CNAME chain before them.
resolve_name() { dig +short +time=3 +tries=1 "@$1" "$2" A 2>/dev/null | grep -E '^[0-9]+(\.[0-9]+){3}$'; }

# is_led_by_switch RESOLVER ADDRESS. Without a region header, a strategy that defines has_switch_moved_users tells where users are.
# After a change by hand it also does so if the header is missing, because a proxy may turn this computer away.
is_led_by_switch() {
  [[ -z $REGION_HEADER || -n $\{DNS_CHANGE:-} ]] && declare -F has_switch_moved_users >/dev/null || return 1
  ! resolve_name "$1" "$FROM_TARGET" | grep -Fx "$2" >/dev/null && has_switch_moved_users "$1"
}

# is_at_target RESOLVER ADDRESS. Two lookups of API Gateway may share no address, so its reverse DNS name counts too.
is_at_target() {
  local zone=$TO.compute
  resolve_name "$1" "$TO_TARGET" | grep -Fx "$2" >/dev/null && return
  [[ $TO_TARGET == *.execute-api.*.amazonaws.com && $HAS_FRONT == no ]] || return 1
  [ "$TO" != us-east-1 ] || zone=compute-1
  dig +short +time=3 +tries=1 "@$1" -x "$2" 2>/dev/null | grep -Fx "ec2-$\{2//./-}.$zone.amazonaws.com." >/dev/null
}

# Succeeds if at least one resolver answers for NAME_HOST, and all answers point to $TO. The application's region header
# takes precedence, because the address of a CDN does not identify a region.
is_host_switched() {
  local resolver answer
  PROGRESS=''
  for resolver in $RESOLVERS; do
    answer=$(resolve_name "$resolver" "$NAME_HOST") || continue
    read -r answer <<<"$answer"
    ANSWERED_BY=''
    [ -z "$REGION_HEADER" ] || send_request GET "$NAME_HEALTH_URL" "$answer" as-user
    PROGRESS="$PROGRESS $resolver answers $answer$\{ANSWERED_BY:+ ($ANSWERED_BY)}"
    case $ANSWERED_BY in
      "$TO") ;;
      "$FROM") return 1 ;;
      *) is_at_target "$resolver" "$answer" || is_led_by_switch "$resolver" "$answer" || return 1 ;;
    esac
    [ "$NAME_HOST" != "$HOST" ] || ADDRESS=$answer
  done
  [ -n "$PROGRESS" ] || { PROGRESS='no resolver answers'; return 1; }
}
find_lagging_host() { [ -n "$LAGGING_HOST" ] || is_host_switched || LAGGING_HOST=$NAME_HOST; }

# Succeeds if all hosts point to $TO. Sets LAGGING_HOST to the first that does not, and ADDRESS to the address of HOST.
is_dns_switched() {
  ADDRESS='' LAGGING_HOST=''
  each_host find_lagging_host
  [ -z "$LAGGING_HOST" ]
}

# probe_url METHOD URL HOST [as-user]: sends a request to the address that users get. Needs a 2xx that is not from $FROM.
probe_url() {
  send_request "$1" "$2" "$(find_user_address "$3" "$ADDRESS")" "$\{4:-}"
  PROGRESS="$2 answers $HTTP_STATUS$\{ANSWERED_BY:+ from $ANSWERED_BY}"
  [[ $HTTP_STATUS == 2?? && $ANSWERED_BY != "$FROM" ]]
}
# Checks DNS, the health endpoint and a test write. After a failure, LAST_CHECK names the check that failed.
is_served() {
  local attempt
  LAST_CHECK=routing
  is_dns_switched || return 1
  LAST_CHECK=health
  for ((attempt = 0; attempt < IN_A_ROW; attempt++)); do probe_url GET "$HEALTH_URL" "$HEALTH_HOST" as-user || return 1; done
  [ -n "$WRITE_URL" ] || { PROGRESS="the health check passes; no write was tried, because muster.yaml has no verify.writeUrl"; return 0; }
  LAST_CHECK='write'
  probe_url POST "$WRITE_URL" "$WRITE_HOST" || return 1
  PROGRESS="users are served, and a write was taken"
}

# Detects an allow-list, which rejects this computer every time. If $FROM serves this computer, a rejection is a fault.
is_closed_to_caller() {
  local attempt
  send_request GET "$HEALTH_URL" "$FROM_TARGET"
  [[ $HTTP_STATUS != 2?? ]] || return 1
  for attempt in 1 2; do
    probe_url GET "$HEALTH_URL" "$HEALTH_HOST" as-user
    [ "$TURNED_AWAY" = yes ] || return 1
  done
}
# Like is_served, but if this computer is denied access, accepts correct DNS and healthy targets, and says so.
is_verified() {
  is_served && return 0
  [ "$LAST_CHECK" != routing ] && [ "$TURNED_AWAY" = yes ] || return 1
  if [ "$LAST_CHECK" = health ]; then
    is_closed_to_caller && are_user_services_up || return 1
    local points="points to $TO, and "
    are_users_seen || points=''
    PROGRESS="NOT CHECKED: the health endpoint and a write. $HEALTH_HOST $\{points}turns this computer away ($HTTP_STATUS). Try it now from where users are"
  else
    [ -n "$HEADERS_SECRET" ] && [ -z "$SECRET_HEADERS" ] || return 1
    PROGRESS="the health endpoint passes. NOT CHECKED: a write, which needs the secret $HEADERS_SECRET. Try one yourself"
  fi
}

add_healthy_targets() {
  [ -z "$TARGET_GROUP" ] || HEALTHY_COUNTS="$HEALTHY_COUNTS $(with_short_timeout count_targets "$TARGET_GROUP" "=='healthy'")"
}
# Succeeds if $FROM may still serve users. Sets SOURCE_EVIDENCE to the reason, and SOURCE_ADDRESS for a test write.
is_source_serving() {
  local direct_status HEALTHY_COUNTS=''
  has_command curl || return 1
  SOURCE_ADDRESS=$FROM_TARGET SOURCE_EVIDENCE="the health endpoint passes in $FROM"
  send_request GET "$HEALTH_URL" "$FROM_TARGET"
  [[ $HTTP_STATUS != 2?? || $ANSWERED_BY == "$TO" ]] || return 0
  [ "$TURNED_AWAY" = yes ] || return 1
  direct_status=$HTTP_STATUS
  if [ "$HAS_FRONT" = yes ]; then
    SOURCE_ADDRESS=$(find_user_address "$\{WRITE_HOST:-$HEALTH_HOST}" "$WRITE_HOST")
    send_request GET "$HEALTH_URL" "$(find_user_address "$HEALTH_HOST" "$HEALTH_HOST")" as-user
    if [ "$TURNED_AWAY" = no ]; then
      [[ $HTTP_STATUS == 2?? && $ANSWERED_BY != "$TO" ]] || return 1
      [ "$ANSWERED_BY" != "$FROM" ] || return 0
      SOURCE_EVIDENCE="$SOURCE_EVIDENCE$\{HIDDEN_TARGET_HINT:-}"
      ! is_dns_switched
      return
    fi
  fi
  send_request GET "$HEALTH_URL" "$TO_TARGET"
  [ "$TURNED_AWAY" = yes ] || return 1
  SOURCE_ADDRESS='' SOURCE_EVIDENCE="the load balancer in $FROM is closed to this computer, but it answers $direct_status"
  [[ $direct_status != 40? ]] || return 0
  SOURCE_EVIDENCE="the load balancer in $FROM is closed to this computer, but its targets are healthy"
  each_from_service add_healthy_targets
  [[ -n $HEALTHY_COUNTS && "$HEALTHY_COUNTS " != *' 0 '* ]]
}

verify_traffic() {
  if can_probe; then
    wait_for 900 "resolvers" is_dns_switched || die "After 15 minutes users are still sent elsewhere: $PROGRESS. $LAGGING_HOST must point to $TO_TARGET."
    wait_for "$VERIFY_TIMEOUT_S" "the application" is_verified && return
    are_users_seen || die "Users are not served well, and are NOT SEEN to reach $TO: $PROGRESS. Check that the target of $ALL_NAMES is $TO_TARGET, then the application’s own log."
    die "Users arrive in $TO and are not served well: $PROGRESS. Look at the application’s own log."
  else
    log "dig or curl is not installed here. Open $HEALTH_URL in a browser; $ALL_NAMES must point to $TO_TARGET"
  fi
}
`;

/**
 * Bash functions that make the standby's listener forward to the application, following
 * lambdas/steps/switch-listener/step.ts.
 */
export const SWITCH_LISTENER_BASH = bash`
# Sets ACTIVE_TARGET_GROUP to the blue/green target group with the most targets that are not draining.
find_active_target_group() {
  local target_arn count largest=0
  [ "$TARGET_GROUP" = "$LISTENER_TARGET_GROUP" ] || return 0
  for target_arn in $(list_target_groups); do
    count=$(count_targets "$target_arn" "!='draining'")
    [ "$count" -le "$largest" ] || { largest=$count && ACTIVE_TARGET_GROUP=$target_arn; }
  done
}

switch_listener() {
  local kinds ACTIVE_TARGET_GROUP=$LISTENER_TARGET_GROUP
  each_to_service find_active_target_group
  kinds=$(aws elbv2 describe-listeners --region "$TO" --listener-arns "$LISTENER" --query 'Listeners[0].DefaultActions[].Type') ||
    die "The load balancer in $TO does not show the listener $LISTENER."
  # modify-listener replaces all default actions, so a listener that authenticates users must be changed by hand.
  case $kinds in
    *authenticate* | *jwt*) confirm "Make the listener $LISTENER forward to $ACTIVE_TARGET_GROUP in the console, and keep its other actions." "$TO" ;;
    *) aws elbv2 modify-listener --region "$TO" --listener-arn "$LISTENER" --query 'Listeners[0].ListenerArn' \
      --default-actions "Type=forward,TargetGroupArn=$ACTIVE_TARGET_GROUP" || die "The listener $LISTENER could not be switched." ;;
  esac
}
`;

/** A bash function that promotes a Global Datastore's cache, following lambdas/steps/promote-caches/step.ts. */
export const CACHES_BASH = bash`
# ---- Caches: make the cache in $TO the primary ----

# promote_cache GLOBAL_DATASTORE GROUP_AT_HOME GROUP_IN_THE_STANDBY
promote_cache() {
  local cache=$2 primary
  [ "$TO" != "$STANDBY" ] || cache=$3
  primary=$(aws elasticache describe-global-replication-groups --region "$TO" --global-replication-group-id "$1" \
    --show-member-info --query "GlobalReplicationGroups[0].Members[?Role=='PRIMARY'].ReplicationGroupRegion" --output text)
  [ "$primary" != "$TO" ] || { log "the cache of $1 in $TO takes writes"; return 0; }
  aws elasticache failover-global-replication-group --region "$TO" --global-replication-group-id "$1" \
    --primary-region "$TO" --primary-replication-group-id "$cache" --query GlobalReplicationGroup.Status ||
    log "the cache of $1 in $TO takes no writes: promote it in the console"
}
`;
