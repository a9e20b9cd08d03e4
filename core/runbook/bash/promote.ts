import { bash } from '../../base/shell.ts';

/** The main part of `promote-dr.sh`, in the order of core/flows/promote.ts. */
export const PROMOTE_MAIN_BASH = bash`
# ---- Main steps ----
move_planned() {
  check_entrances
  ADVICE_IF_REFUSED="If it hangs or home dies meanwhile, and losing data is better than waiting: bash $SCRIPT failover"
  plan_stop
  confirm "A SWITCHOVER of $APP from $FROM to $TO. $PLANNED_LOSS; $\{PLANNED_EFFECT:-writes fail for one to three minutes}." "$APP"
  start_user_services
  run_own_capacity
  check_target
  fence_workers
  [ -n "$\{NO_DATABASE:-}" ] || print_heading 'Move the writer'
  start_database_move switchover
  await_database_move
  set_switches_after_writer
  stop_writes
  start_worker_services
}

move_forced() {
  log_lag
  if [ "$METHOD" = detach ]; then
    log "$TO_CLUSTER becomes a database of its own: $\{DETACH_EFFECT:-the application needs another address, and home keeps a writer}"
  fi
  confirm "A $\{MOVE_NOUN:-$METHOD} of $APP: $TO takes over BY FORCE. What was not copied from $FROM is lost." "$TO"
  print_heading "Fence $FROM, as far as it answers"
  fence_source
  [ "$SOURCE_SILENT" = yes ] || each_from_worker try_switch_worker_off || true
  if [ "$METHOD" = detach ] && [ "$FENCED" = no ] && [ "$SOURCE_SILENT" = no ]; then
    confirm "NOT CONFIRMED that nothing runs in $FROM: TWO REGIONS MAY WRITE after a $\{MOVE_NOUN:-detach}. Stop it there first, unless you cannot." "$FROM"
  fi
  print_heading "$\{START_HEADING:-Move the writer, and start the capacity in $TO meanwhile}"
  start_database_move "$METHOD"
  hold_target || each_to_service scale_out_unless_worker || true
  # If $FROM does not answer, each call costs 3 seconds, so its workers are disabled while the writer moves.
  [ "$SOURCE_SILENT" = no ] || each_from_worker try_switch_worker_off || true
  [ "$TARGET_HELD" = yes ] || start_worker_services
  run_own_capacity
  await_database_move
  set_switches_after_writer
  [ "$TARGET_HELD" = no ] || start_worker_services
}

finish_promote() {
  print_heading "Capacity in $TO"
  wait_for 900 "$TO" are_user_services_up || die "After 15 minutes too little runs: $PROGRESS. Find the cause: $START_ADVICE"
  print_heading 'Workers and listener'
  # A worker that cannot be disabled in $FROM is a failure only in a switchover. In a forced move, $FROM may be down.
  each_from_worker try_switch_worker_off || [ "$METHOD" != switchover ] || WORKERS_STOPPED=no
  switch_workers_on
  set_switches_before_users
  run_own_ready
  finish_move
  print_heading "Send users to $TO"
  route_to_standby
  route_entrances route_to_standby
  verify_traffic
  run_own_served
  print_outcome
  restore_idle
  log "$APP runs in $TO. Write down the time."
  if [ "$METHOD" != switchover ]; then
    log "There is NO STANDBY now. When $FROM wakes up it must stay quiet, so run this every few minutes: bash $SCRIPT fence"
  else
    log "When all is well, give $FROM its idle capacity: bash $SCRIPT idle"
  fi
  log "The way home, once $FROM is well: $\{WAY_HOME:-bash failback.sh}"
  require_all_moved
}

check_caller
case $ACTION in
  fence | idle)
    require_source_unused
    if [ "$ACTION" = fence ]; then fence_source; each_from_worker try_switch_worker_off; else each_from_service scale_in_service; fi
    exit
    ;;
esac
print_heading 'Check'
check_traffic
prepare_move
if [ "$METHOD" = switchover ]; then move_planned; else move_forced; fi
finish_promote
`;
