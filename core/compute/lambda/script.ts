import { bash } from '../../base/shell.ts';
import { PROVISIONED_TAG_PREFIX } from './provisioned.ts';

/** Turns the JSON of `aws lambda list-tags` into lines of `QUALIFIER COUNT`. */
export const READ_RECORDED_COUNTS = String.raw`sed -n 's/^ *"${PROVISIONED_TAG_PREFIX}\([A-Za-z0-9_-]*\)": "\([1-9][0-9]*\)".*/\1 \2/p'`;

/** The count is the number of functions whose reserved concurrency is not 0. */
const FUNCTIONS_BASH = bash`
# ---- Lambda functions. FUNCTIONS has NAME or NAME=RESERVED for each ----

lambda_list_target_groups() { :; }
lambda_restart() { log "$NAME is NOT RESTARTED: restart its functions yourself"; }
lambda_count_remaining() { echo "$COUNT"; }
# Functions have no scaling. It counts as suspended, so that only a start resumes it, and a scale-in changes nothing.
lambda_read_bounds() { echo None None True; }
# Functions run unless someone has stopped them, so a forced move does not wait for Lambda's API.
lambda_is_presumed_up() { [ "$METHOD" != switchover ] && [ -n "$READ_ERROR" ]; }

# Each function serves its own routes, so users need all of them.
lambda_read_count() {
  local entry output
  COUNT=0 MIN_HEALTHY=0
  for entry in $FUNCTIONS; do
    output=$(with_short_timeout aws lambda get-function-concurrency --region "$REGION" --function-name "$\{entry%=*}" \
      --query ReservedConcurrentExecutions 2>&1) || { READ_ERROR=$output; return 1; }
    [ "$output" = 0 ] || COUNT=$((COUNT + 1))
    MIN_HEALTHY=$((MIN_HEALTHY + 1))
  done
  HEALTHY=$COUNT
}

lambda_list_provisioned() {
  aws lambda list-provisioned-concurrency-configs --region "$REGION" --function-name "$1" \
    --query 'ProvisionedConcurrencyConfigs[].[FunctionArn,RequestedProvisionedConcurrentExecutions]'
}
lambda_reserve() {
  aws lambda put-function-concurrency --region "$REGION" --function-name "$1" --reserved-concurrent-executions "$2" >/dev/null
}

# Lambda refuses 0 beside provisioned concurrency. A planned move removes that only once a tag has its count.
lambda_stop() {
  local error found arn count
  error=$(lambda_reserve "$1" 0 2>&1) && return
  if [[ $error != *InvalidParameterValueException* ]] || ! found=$(lambda_list_provisioned "$1") || [ -z "$found" ]; then
    echo "$error" >&2
    return 1
  fi
  while read -r arn count; do
    aws lambda tag-resource --region "$REGION" --resource "$\{arn%:*}" --tags "$TAG_PREFIX$\{arn##*:}=$count" || {
      [ "$\{METHOD:-}" != switchover ] || return 1
      log "NO TAG has the provisioned concurrency of $1:$\{arn##*:} in $REGION. Set it to $count yourself after the next start"
    }
    aws lambda delete-provisioned-concurrency-config --region "$REGION" --function-name "$1" --qualifier "$\{arn##*:}" || return 1
    log "$1:$\{arn##*:} in $REGION has no provisioned concurrency, and cannot be deployed, until it is started again"
  done <<<"$found"
  lambda_reserve "$1" 0
}

# Does not wait for the allocation. A count that was deployed since the stop stays.
lambda_restore_provisioned() {
  local arn=arn:$PARTITION:lambda:$REGION:$ACCOUNT:function:$1 tags found qualifier count failed=0
  tags=$(aws lambda list-tags --region "$REGION" --resource "$arn" --output json) || return 1
  tags=$(lambda_read_recorded <<<"$tags")
  [ -n "$tags" ] || return 0
  found=$(lambda_list_provisioned "$1") || return 1
  while read -r qualifier count; do
    if [[ $found == *"$arn:$qualifier"[[:space:]]* ]] || aws lambda put-provisioned-concurrency-config --region "$REGION" \
      --function-name "$1" --qualifier "$qualifier" --provisioned-concurrent-executions "$count" >/dev/null; then
      aws lambda untag-resource --region "$REGION" --resource "$arn" --tag-keys "$TAG_PREFIX$qualifier" || failed=1
    else
      failed=1
    fi
  done <<<"$tags"
  return "$failed"
}
lambda_finish_start() {
  local entry
  for entry in $FUNCTIONS; do
    with_short_timeout lambda_restore_provisioned "$\{entry%=*}" ||
      log "$\{entry%=*} in $REGION MAY LACK its provisioned concurrency. Its tags $TAG_PREFIX* have the counts, and runbook.md the commands"
  done
}

lambda_set_capacity() {
  local entry failed=0
  if [ "$2" != 0 ]; then
    [ "$4" = false ] && [ "$RUNNING" != "$MIN_HEALTHY" ] || return 0
  fi
  for entry in $FUNCTIONS; do
    case $2/$entry in
      0/*) lambda_stop "$\{entry%=*}" ;;
      *=*) lambda_reserve "$\{entry%=*}" "$\{entry#*=}" ;;
      *) aws lambda delete-function-concurrency --region "$REGION" --function-name "$entry" ;;
    esac || failed=1
  done
  return "$failed"
}
`;

export const LAMBDA_SCRIPT = `${FUNCTIONS_BASH}

TAG_PREFIX=${PROVISIONED_TAG_PREFIX}
lambda_read_recorded() { ${READ_RECORDED_COUNTS}; }`;
