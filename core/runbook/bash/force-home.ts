import { bash } from '../../base/shell.ts';

/**
 * The main part of `force-home.sh`: a forced promote from the standby to home. It works even if the standby is
 * unreachable.
 */
export const FORCE_HOME_MAIN_BASH = bash`
# ---- Main steps ----

# Checks twice, 5 seconds apart, so that brief packet loss is not mistaken for a lost region.
require_lost_standby() {
  local first second override="If you know better, and accept a loss of data: bash $SCRIPT failover"
  first=$(read_source_status)
  sleep 5
  second=$(read_source_status)
  log "$FROM: $first, then $second"
  [ "$first $second" = 'silent silent' ] || die "$FROM answers, so nothing needs to be lost. Run: bash failback.sh
$override"
  has_moved || ! is_source_serving || die "DO NOT MOVE: $SOURCE_EVIDENCE. What fails there are AWS APIs.
$override"
}

METHOD=failover ALREADY_MOVED=no WARNING=''
check_caller
if [ "$ACTION" = fence ]; then
  require_source_unused
  fence_source
  if declare -F mark_source_stale >/dev/null; then mark_source_stale; fi
  each_from_worker try_switch_worker_off
  exit
fi
print_heading 'Check'
[ "$ACTION" = failover ] || require_lost_standby
prepare_move
check_traffic
if is_routed_home && [ "$ALREADY_MOVED" = yes ] && are_services_up && is_served; then
  set_switches_after_writer
  set_switches_before_users
  switch_workers_on
  route_entrances force_route_home
  run_own_served
  print_outcome
  require_all_moved
  log "Nothing to do: $\{MOVED_PARTS:-writer and users} are in $TO already, and so is the capacity."
  exit
fi
[ "$ALREADY_MOVED" = yes ] || log_lag
[ -z "$WARNING" ] || confirm "$WARNING" "$APP"
confirm "A failover of $APP: $TO takes over BY FORCE. What was not copied from $FROM is lost." "$TO"
print_heading "Fence $FROM, as far as it answers"
fence_source
each_from_worker try_switch_worker_off || true
print_heading "$\{START_HEADING:-Move the writer, and start the capacity in $TO meanwhile}"
start_database_move failover
hold_target || each_to_service scale_out_unless_worker || true
run_own_capacity
await_database_move
set_switches_after_writer
print_heading "Lift the fence of $TO, and start its workers"
each_home_listener open_listener
start_worker_services
switch_workers_on
wait_for 900 "$TO" are_user_services_up || die "After 15 minutes too little runs: $PROGRESS. Find the cause: $START_ADVICE"
set_switches_before_users
run_own_ready
finish_move
print_heading "Send users to $TO"
force_route_home
route_entrances force_route_home
verify_traffic
run_own_served
print_outcome
log "$APP runs in $TO, and there is NO STANDBY. Write down the time."
[ -z "$\{AFTER_WAKE_ADVICE-}" ] || log "When $FROM wakes up, $AFTER_WAKE_ADVICE"
if [ -n "$\{MANUAL_ADVICE-}" ]; then
  log "When $FROM wakes up, stop what runs there: bash $SCRIPT fence. Then: bash failback.sh"
else
  log "When $FROM wakes up, Muster stops the workers there. Then type: /dr failback $APP. If Muster stays dead: bash failback.sh"
fi
log "If a promote was running, it pauses then: do not press Retry. If it still runs now, stop its execution in Step Functions."
require_all_moved
`;
