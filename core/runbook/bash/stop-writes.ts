import { ALIAS_TTL_S } from '../../aws/alias.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { getTrafficTtl_s } from '../../base/config/traffic-zone.ts';
import { bash, formatShellAssignments } from '../../base/shell.ts';
import { listGuardedTables, listSingleWriterTables } from '../../data/stores.ts';
import { awaitsDrain } from '../../plan/one-writer.ts';

const NO_STOP_BASH = ['plan_stop', 'stop_writes', 'restore_idle'].map((name) => `${name}() { :; }`).join('\n');

/** Follows core/plan/one-writer.ts, lambdas/steps/stop-writes/step.ts and core/data/dynamodb-table/last-writes.ts. */
const STOP_WRITES_BASH = bash`
# ---- Tables: a planned move stops the old region before the new one writes ----

is_strongly_consistent() {
  local DENIAL_FILE=/dev/null
  [ "$(with_short_timeout aws dynamodb describe-table --region "$TO" --table-name "$1" --query Table.MultiRegionConsistency 2>/dev/null)" = STRONG ]
}
is_not_stopped() { [ "$WORKER" = yes ] || ! with_short_timeout read_service || ! is_below_idle; }
is_below_idle() { [ "$COUNT" = 0 ] || [ "$COUNT" -lt "$IDLE_DESIRED" ]; }

# Sets STOP_TABLES. A rescue waits only for tables with 'writes: one-region'. An earlier run's stop is no outage.
plan_stop() {
  local table
  STOP_TABLES=''
  for table in $GUARDED_TABLES; do
    if [[ " $ONE_REGION_TABLES " == *" $table "* ]] || ! is_strongly_consistent "$table"; then STOP_TABLES="$\{STOP_TABLES:+$STOP_TABLES }$table"; fi
  done
  [ -n "$STOP_TABLES" ] || return 0

  if [ -z "$ONE_REGION_TABLES" ] && is_source_failing && each_from_service is_not_stopped; then
    PLANNED_EFFECT="$FROM fails and is not stopped first, so late writes to $STOP_TABLES may be overwritten"
    STOP_TABLES=''
    return 0
  fi
  for table in $STOP_TABLES; do
    if shows_stall "$table"; then
      confirm "The replication of $table may have stalled: its ReplicationLatency in $FROM is 0. Writes that $TO lacks CAN BE LOST.
If you can wait, stop here, and run this script again when that latency is above 0." "$TO"
    fi
  done
  PLANNED_EFFECT="$FROM stops first, so users get errors for some minutes, until they reach $TO"
  [ -n "$ONE_REGION_TABLES" ] || PLANNED_EFFECT="$PLANNED_EFFECT. With 'writes: any-region' on $STOP_TABLES, a move needs no stop"
}

# read_latency_ms TABLE FIELD: prints the largest (Maximum) or newest (Timestamp) replication latency of the last 12
# minutes. AWS may publish one only for every five, and late.
read_latency_ms() {
  local now
  now=$(date +%s)
  with_short_timeout aws cloudwatch get-metric-statistics --region "$FROM" --namespace AWS/DynamoDB \
    --metric-name ReplicationLatency --dimensions "Name=TableName,Value=$1" "Name=ReceivingRegion,Value=$TO" \
    --period 60 --statistics Maximum --start-time "$(format_utc $((now - 720)))" --end-time "$(format_utc "$now")" \
    --query "sort_by(Datapoints,&$2)[-1].Maximum"
}
shows_stall() {
  local DENIAL_FILE=/dev/null
  [[ "$(read_latency_ms "$1" Timestamp 2>/dev/null)" =~ ^0([.]0+)?$ ]]
}

# Prints ten times the largest replication latency, in seconds. A stall counts like a latency that cannot be read.
estimate_replication_s() {
  local table latency largest=1000
  for table in $STOP_TABLES; do
    latency=$(read_latency_ms "$table" Maximum) || latency=30000
    [ "$latency" = None ] || largest=$(max "$largest" "$\{latency%.*}")
    if shows_stall "$table"; then largest=$(max "$largest" 30000); fi
  done
  echo $((largest / 100 + 1))
}

# A task that only drains gets no new request from an Application Load Balancer.
has_only_draining_targets() {
  local target_arn
  [ "$AWAITS_DRAIN" = no ] && [ "$WORKER" = no ] && [ -n "$TARGET_GROUP" ] || return 1
  for target_arn in $(list_target_groups); do
    [ "$(aws elbv2 describe-target-health --region "$REGION" --target-group-arn "$target_arn" \
      --query "length(TargetHealthDescriptions[?TargetHealth.State!='draining'])")" = 0 ] || return 1
  done
}
takes_no_requests() { is_service_stopped || has_only_draining_targets; }
are_requests_stopped() {
  PROGRESS='still running:'
  each_from_service takes_no_requests
}

stop_writes() {
  local copied_s SOURCE_SILENT=no risk="two regions would write. Users get errors from what has stopped, so run this script again soon."
  [ -n "$STOP_TABLES" ] || return 0
  print_heading "Stop $FROM: only one region may write to $STOP_TABLES"
  if [ "$SERVICE_COUNT" = 0 ]; then
    confirm "muster.yaml names no service in $FROM that this script could stop. STOP BY HAND everything that writes to $STOP_TABLES there.
Users get errors from then on until they reach $TO. Go on only when nothing in $FROM writes any more." "$FROM"
  fi
  each_from_service stop_service || die "A service in $FROM could not be stopped: $risk"
  wait_for 900 "$FROM" are_requests_stopped || die "Services in $FROM do not end: $PROGRESS"

  # The last requests may still run, and a disabled rule would drop their events.
  sleep 10
  each_from_worker switch_worker off || die "A worker in $FROM could not be stopped: $risk"
  copied_s=$(estimate_replication_s)
  log "waits $copied_s s: then the last writes are copied"
  sleep "$copied_s"
}

start_idle_service() {
  [ "$WORKER" = no ] || return 0
  read_service && read_scaling_bounds || return 1
  is_below_idle || return 0
  [ "$SCALING_MIN" = None ] || SCALING_MIN=$IDLE_MIN SCALING_MAX=$IDLE_MAX
  "$KIND"_set_capacity "$SCALING_MIN" "$IDLE_DESIRED" "$SCALING_MAX" false && log "$NAME in $REGION has its idle capacity"
}

# Prints the TTL that each resolver has left for NAME_HOST. A CNAME of another listed name keeps no user in $FROM.
list_host_ttls() {
  local resolver ttl value
  for resolver in $RESOLVERS; do
    dig +noall +answer +time=3 "@$resolver" "$NAME_HOST" A 2>/dev/null | while read -r _ ttl _ _ value; do
      [[ ! $ttl =~ ^[0-9]+$ || ", $ALL_NAMES, " == *", $\{value%.}, "* ]] || echo "$ttl"
    done
  done
}
list_ttls() { each_host list_host_ttls; }
# The records may have a longer TTL than muster.yaml states. An old answer expires at most a minute after a new one,
# because name servers get a change within that time.
estimate_cache_s() {
  local ttl longest=$DNS_TTL_S
  for ttl in $(list_ttls; ! declare -F each_entrance >/dev/null || each_entrance in_entrance list_ttls); do
    longest=$(max "$longest" $((ttl + 60)))
  done
  echo "$longest"
}

# A stopped region could not serve users if $TO failed, so it starts again once they have left it.
restore_idle() {
  local cache_s again="It cannot take over until you run this script again, or start it by hand"
  [ -n "$\{STOP_TABLES:-}" ] && [ -z "$ONE_REGION_TABLES" ] || return 0
  if [ "$SERVICE_COUNT" = 0 ]; then
    log "$FROM STAYS STOPPED. Start it by hand when users have left it"
  elif ! are_users_seen || [ -n "$FAILED_ENTRANCES" ]; then
    log "$FROM STAYS STOPPED, because users may still reach it. $again"
  else
    cache_s=$(estimate_cache_s)
    log "waits $cache_s s: then no cached answer points to $FROM, and it gets its idle capacity"
    sleep "$cache_s"
    each_from_service start_idle_service || log "$FROM STAYS STOPPED at least in part. $again"
    each_from_service finish_start
  fi
}
`;

/** Returns the functions `plan_stop`, `stop_writes` and `restore_idle` of a planned move. */
export function renderStopWritesBash(app: ApplicationConfig): string {
  const tables = listGuardedTables(app);
  if (tables.length === 0) return NO_STOP_BASH;

  const settings = formatShellAssignments({
    GUARDED_TABLES: tables.join(' '),
    ONE_REGION_TABLES: listSingleWriterTables(app).join(' '),
    AWAITS_DRAIN: awaitsDrain(app) ? 'yes' : 'no',
    DNS_TTL_S: Math.max(ALIAS_TTL_S, getTrafficTtl_s(app.traffic)),
  });
  return `${STOP_WRITES_BASH}\n${settings}`;
}
