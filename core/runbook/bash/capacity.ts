import { bash } from '../../base/shell.ts';

/**
 * Bash functions that scale services, following core/aws/capacity.ts: set the scaling bounds before the count, never
 * scale the target region down, and never scale the source region up. Each kind of service defines six functions:
 * - `KIND_read_count` sets COUNT (None: no such service) and HEALTHY. It may set STRATEGY, and INSTANCES if HEALTHY counts weights.
 *   If the call fails, it sets READ_ERROR.
 * - `KIND_count_remaining` prints how many tasks or instances remain, including those that are starting or stopping.
 * - `KIND_read_bounds` prints min, max and whether scaling is suspended.
 * - `KIND_set_capacity MIN COUNT MAX SUSPENDED` and `KIND_restart` change the service. An empty MAX leaves the maximum as it is.
 * - `KIND_list_target_groups` prints the target groups between which deployments move the service.
 * A kind that needs more than rights in IAM also defines `KIND_check_access`, which logs why it fails.
 * A kind that may serve users while its API fails defines `KIND_is_presumed_up`.
 * A kind whose start has a part that users must not wait for defines `KIND_finish_start`, which only logs a failure.
 */
export const CAPACITY_BASH = bash`
# ---- Services: each function acts on the current service of each_from_service or each_to_service ----

check_service_access() { ! declare -F "$KIND"_check_access >/dev/null || "$KIND"_check_access; }
finish_start() { ! declare -F "$KIND"_finish_start >/dev/null || "$KIND"_finish_start; }

# Prints every target group that may contain the service's tasks. A blue/green deployment alternates between groups.
list_target_groups() {
  local found
  found=$("$KIND"_list_target_groups 2>/dev/null | tr -s '\t ' '\n' | grep '^arn:' | sort -u)
  echo "$\{found:-$TARGET_GROUP}"
}

# count_targets GROUP CONDITION: prints the number of targets whose health state matches CONDITION.
count_targets() {
  aws elbv2 describe-target-health --region "$REGION" --target-group-arn "$1" \
    --query "length(TargetHealthDescriptions[?TargetHealth.State$2])" 2>/dev/null || echo 0
}

# Sets COUNT to the service's desired count, and HEALTHY to the capacity that is running and healthy.
read_service() {
  local target_arn healthy=0
  STRATEGY='' INSTANCES='' READ_ERROR=''
  "$KIND"_read_count || return 1
  if [ "$COUNT" = None ]; then
    log "$NAME is not there in $REGION"
    return 1
  fi
  RUNNING=$HEALTHY
  [ -n "$TARGET_GROUP" ] || return 0
  for target_arn in $(list_target_groups); do healthy=$((healthy + $(count_targets "$target_arn" "=='healthy'"))); done
  if [ "$\{INSTANCES:-0}" -gt 0 ]; then
    HEALTHY=$((HEALTHY * $(min "$INSTANCES" "$healthy") / INSTANCES))
  else
    HEALTHY=$(min "$HEALTHY" "$healthy")
  fi
}

# Reads the service's auto scaling. Sets SCALING_MIN and SCALING_MAX (None: no auto scaling), and SUSPENDED.
read_scaling_bounds() {
  local output
  output=$("$KIND"_read_bounds) || return 1
  read -r SCALING_MIN SCALING_MAX SUSPENDED <<<"$output"
  if [ "$SUSPENDED" = True ]; then SUSPENDED=true; else SUSPENDED=false; fi
}

# Raises the minimum to the desired count, or auto scaling would remove idle capacity before users arrive. On EKS that
# happens within 15 seconds.
hold_count() {
  if [ "$SCALING_MIN" = None ] || [ "$SCALING_MIN" -ge "$DESIRED" ]; then return 0; fi
  log "$NAME in $REGION: its minimum becomes $DESIRED, or scaling would remove what is idle. Set it to $SCALING_MIN when users have arrived"
  SCALING_MIN=$DESIRED
}

# Scales the service to at least its active capacity, and resumes its auto scaling.
scale_out_service() {
  if read_service && read_scaling_bounds; then
    [ "$SCALING_MIN" = None ] || { SCALING_MIN=$(max "$SCALING_MIN" "$MIN") && SCALING_MAX=$(max "$SCALING_MAX" "$MAX"); }
    COUNT=$(max "$COUNT" "$DESIRED")
    hold_count
    if "$KIND"_set_capacity "$SCALING_MIN" "$COUNT" "$SCALING_MAX" false; then
      log "$NAME in $REGION: $COUNT wanted"
      return 0
    fi
  fi
  log "$NAME in $REGION could not be started$\{READ_ERROR:+: $READ_ERROR}"
  return 1
}
scale_out_unless_worker() { [ "$WORKER" = yes ] || scale_out_service; }
scale_out_if_worker() { [ "$WORKER" = no ] || scale_out_service; }

# Succeeds if the service has enough healthy capacity to receive users. The rest may still be starting.
is_service_up() {
  read_service || { PROGRESS="$PROGRESS $NAME not seen"; return 1; }
  PROGRESS="$PROGRESS $NAME $HEALTHY of $DESIRED"
  if [ "$STRATEGY" = DAEMON ]; then [ "$HEALTHY" -ge "$(min "$MIN_HEALTHY" "$COUNT")" ]; else [ "$HEALTHY" -ge "$MIN_HEALTHY" ]; fi
}
are_services_up() {
  PROGRESS=''
  each_to_service is_service_up
}
is_up_unless_worker() { [ "$WORKER" = yes ] || is_service_up || may_start_later || is_presumed_up; }
is_presumed_up() { declare -F "$KIND"_is_presumed_up >/dev/null && "$KIND"_is_presumed_up; }
are_user_services_up() {
  PROGRESS=''
  each_to_service is_up_unless_worker
}
is_up_if_worker() { [ "$WORKER" = no ] || is_service_up; }
are_workers_up() {
  PROGRESS=''
  each_to_service is_up_if_worker
}

may_need_writer() { [ "$NEEDS_WRITER" = true ] && [ -z "$\{NO_DATABASE:-}" ]; }

# Starts the services in $TO, except workers, and waits until they can receive users. Services that need the writer look
# like broken ones, so only a person lets the move pass them. The question comes early only if users are down.
start_user_services() {
  local limit_s=900 problem
  print_heading "Start the capacity in $TO"
  each_to_service scale_out_unless_worker || die "What is named above does not start in $TO."

  if may_need_writer && is_source_failing; then limit_s=120; fi
  wait_for "$limit_s" "$TO" are_user_services_up && return

  problem="After $((limit_s / 60)) minutes too little runs: $PROGRESS. Find the cause: $START_ADVICE"
  if is_denied || ! may_need_writer; then die "$problem"; fi
  confirm "$problem
Go on only if the services just lack the writer. If they are broken, no region can serve users after the move.
If they are only slow, stop and run this script again." "$TO"
}

# stop_service sets the count and the minimum to 0, and suspends auto scaling (best effort). If the region has not answered
# any call, it sets SOURCE_SILENT, so that the other services are skipped. A refused call counts as an answer.
SOURCE_ANSWERED=no
stop_service() {
  local failure
  [ "$SOURCE_SILENT" = no ] || return 1
  if ! with_short_timeout read_service; then
    failure=$(classify_error "$READ_ERROR")
    [ -n "$READ_ERROR" ] || failure='not there'
    if [ "$failure" = silent ] && [ "$SOURCE_ANSWERED" = no ]; then SOURCE_SILENT=yes; else SOURCE_ANSWERED=yes; fi
    log "$NAME in $REGION is NOT FENCED ($failure)"
    return 1
  fi
  SOURCE_ANSWERED=yes
  if [ "$STRATEGY" = DAEMON ]; then
    [ "$RUNNING" != 0 ] || return 0
    log "$NAME in $REGION is a DAEMON service, which takes no count: stop it by hand"
    return 1
  fi
  with_short_timeout read_scaling_bounds || SCALING_MIN='' SCALING_MAX=''
  with_short_timeout "$KIND"_set_capacity 0 0 "$SCALING_MAX" true || return 1
  log "$NAME in $REGION was told to stop: $RUNNING run"
}
stop_if_worker() { [ "$WORKER" = no ] || stop_service; }
is_service_stopped() {
  local remaining
  with_short_timeout "$KIND"_read_count && [ "$COUNT" != None ] || return 1
  remaining=$HEALTHY
  [ "$remaining" != 0 ] || remaining=$(with_short_timeout "$KIND"_count_remaining) || remaining='not seen'
  PROGRESS="$PROGRESS $NAME $remaining"
  [ "$remaining" = 0 ]
}
is_worker_stopped() { [ "$WORKER" = no ] || is_service_stopped; }

# Scales the service down to at most its idle capacity.
scale_in_service() {
  read_service && read_scaling_bounds || return 1
  [ "$SCALING_MIN" = None ] || { SCALING_MIN=$(min "$SCALING_MIN" "$IDLE_MIN") && SCALING_MAX=$(min "$SCALING_MAX" "$IDLE_MAX"); }
  COUNT=$(min "$COUNT" "$IDLE_DESIRED")
  "$KIND"_set_capacity "$SCALING_MIN" "$COUNT" "$SCALING_MAX" "$SUSPENDED" && log "$NAME in $REGION: $COUNT wanted"
}

# Replaces the service's tasks, which may still have connections to the old writer.
restart_service() { "$KIND"_restart; }
`;
