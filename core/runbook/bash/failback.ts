import { bash } from '../../base/shell.ts';

/** The main part of `failback.sh`, in the order of core/flows/failback.ts. */
export const FAILBACK_MAIN_BASH = bash`
# ---- Main steps ----
METHOD=switchover
check_caller
if [ "$ACTION" = idle ]; then
  require_source_unused
  each_from_service scale_in_service
  exit
fi
print_heading 'Check'
check_traffic
check_entrances
prepare_move
start_user_services
run_own_capacity
each_home_listener open_listener
check_target
plan_stop
confirm "A SWITCHOVER of $APP brings $\{MOVED_PARTS:-writer and users} home. $PLANNED_LOSS; $\{PLANNED_EFFECT:-writes fail for one to three minutes}." "$APP"
fence_workers
[ -n "$\{NO_DATABASE:-}" ] || print_heading 'Move the writer'
start_database_move switchover
await_database_move
set_switches_after_writer
stop_writes
start_worker_services

print_heading 'Workers'
each_from_worker switch_worker off || WORKERS_STOPPED=no
switch_workers_on
set_switches_before_users
run_own_ready
finish_move
print_heading "Send users to $TO"
route_home
route_entrances route_home
verify_traffic
run_own_served
print_outcome
restore_idle
log "$APP runs in $TO, and $FROM stands by. When all is well, give $FROM its idle capacity: bash $SCRIPT idle"
log "Does your infrastructure code say where $APP is active? Plan it before anybody applies it."
require_all_moved
`;
