import { bash } from '../../../base/shell.ts';

/** Bash functions that wait for DynamoDB to replicate the last writes, following core/data/dynamodb-table/last-writes.ts. */
export const AWAIT_LAST_WRITES_BASH = bash`
# ---- Tables that only one region may write to ----

# Prints ten times the largest replication latency of the last 10 minutes, in seconds.
estimate_replication_s() {
  local now table latency largest=1000
  now=$(date +%s)
  for table in $ONE_REGION_TABLES; do
    latency=$(with_short_timeout aws cloudwatch get-metric-statistics --region "$FROM" --namespace AWS/DynamoDB \
      --metric-name ReplicationLatency --dimensions "Name=TableName,Value=$table" "Name=ReceivingRegion,Value=$TO" \
      --period 60 --statistics Maximum --start-time "$(format_utc $((now - 600)))" --end-time "$(format_utc "$now")" \
      --query 'sort_by(Datapoints,&Maximum)[-1].Maximum') || latency=30000
    [ "$latency" = None ] || largest=$(max "$largest" "$\{latency%.*}")
  done
  echo $((largest / 100 + 1))
}
await_last_writes() {
  local copied_s
  copied_s=$(estimate_replication_s)
  log "waits $copied_s s: then the last writes are copied"
  sleep "$copied_s"
}
`;

/** A bash function that stops all writes in the source region, following lambdas/steps/stop-writes/step.ts. */
export const STOP_WRITES_BASH = bash`
stop_writes() {
  print_heading "Stop $FROM: only one region may write to $ONE_REGION_TABLES"
  SOURCE_SILENT=no
  each_from_service stop_service || die "A service in $FROM could not be stopped: two regions would write."
  each_from_worker switch_worker off || die "A worker in $FROM could not be stopped: two regions would write."
  wait_for 900 "$FROM" are_services_stopped || die "Services in $FROM do not end: $PROGRESS"
  await_last_writes
}
`;

/**
 * The `stop_writes` function for when muster.yaml names no service or worker. It asks the operator to stop the writers
 * by hand, as does the notice in core/plan/single-writer-tables.ts.
 */
export const MANUAL_STOP_WRITES_BASH = bash`
stop_writes() {
  print_heading "Stop $FROM by hand: only one region may write to $ONE_REGION_TABLES"
  confirm "muster.yaml names no service in $FROM that this script could stop. STOP BY HAND everything that writes to $ONE_REGION_TABLES there.
Users get errors from then on until they reach $TO. Go on only when nothing in $FROM writes any more." "$FROM"
  await_last_writes
}
`;
