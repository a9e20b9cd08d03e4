import { bash } from '../../base/shell.ts';

/**
 * Bash functions for the fence, following core/operation/fence/decide.ts. They stop the old region's services and close
 * its listeners. The fence is best effort, and counts as confirmed only when AWS shows the services stopped.
 */
export const FENCE_BASH = bash`
# ---- The fence: stop all writes in the region that the application leaves ----

# Fence rules carry this marker in their 503 response. Muster adds the host, so that lifting one application's fence leaves
# the others in place.
FENCE_MARKER=muster-fence
list_fence_rules() {
  aws elbv2 describe-rules --region "$HOME_REGION" --listener-arn "$1" --query "Rules[?contains(to_string(Actions), '$FENCE_MARKER')
    && (contains(to_string(Actions), '$FENCE_MARKER $HOST)') || !contains(to_string(Actions), '$FENCE_MARKER '))].RuleArn"
}
count_target_groups() {
  local groups
  groups=$(aws elbv2 describe-rules --region "$HOME_REGION" --listener-arn "$1" --query 'Rules[].Actions[].TargetGroupArn') || return 1
  echo "$groups" | tr -s '[:space:]' '\n' | sort -u | grep -c targetgroup || true
}
close_listener() {
  local rules group_count
  if ! rules=$(with_short_timeout list_fence_rules "$1") || ! group_count=$(with_short_timeout count_target_groups "$1"); then
    log "the rules of $1 could not be read: no user is turned away there"
    return 0
  fi
  [ -z "$rules" ] || return 0
  # The rule below blocks all requests, so skip a listener that may be shared. Only Muster can block one application.
  if [ "$group_count" -gt 1 ]; then
    log "$1 forwards to several target groups, perhaps of other applications: no user is turned away there"
    return 0
  fi
  with_short_timeout aws elbv2 create-rule --region "$HOME_REGION" --listener-arn "$1" --priority 1 \
    --conditions 'Field=path-pattern,Values=*' --query 'Rules[0].RuleArn' \
    --actions "Type=fixed-response,FixedResponseConfig={StatusCode=503,ContentType=text/plain,MessageBody=closed ($FENCE_MARKER)}" ||
    log "users are not turned away at $1"
}
open_listener() {
  local rule rules
  rules=$(list_fence_rules "$1") || die "The load balancer in $HOME_REGION does not answer, and may turn users away."
  for rule in $rules; do aws elbv2 delete-rule --region "$HOME_REGION" --rule-arn "$rule" || die "This rule answers users with 503: $rule"; done
}

are_services_stopped() {
  PROGRESS='still running:'
  each_from_service is_service_stopped
}
are_workers_stopped() {
  PROGRESS=''
  each_from_service is_worker_stopped
}

# Checks both the database and DNS, because a database that has just recovered may wrongly name itself as the writer.
require_source_unused() {
  local risk="what runs in $FROM may be what serves users."
  has_moved || die "$APP is not seen to run in $TO: $risk"
  is_dns_switched || confirm "$LAGGING_HOST is NOT SEEN to point to $TO ($\{PROGRESS# }): $risk
Go on only if you know that users are in $TO." "$FROM"
  confirm_entrances_left
}

# Stops the services in $FROM and, at home, closes the listeners. Sets FENCED=yes only if all services are seen stopped.
fence_source() {
  FENCED=no SOURCE_SILENT=no
  each_from_service stop_service || true
  if [ "$SOURCE_SILENT" = no ]; then
    [ "$FROM" != "$HOME_REGION" ] || each_home_listener close_listener
    # If muster.yaml lists no service, the fence cannot be confirmed.
    if [ "$SERVICE_COUNT" != 0 ] && wait_for 15 "$FROM" are_services_stopped; then FENCED=yes; fi
  fi
  [ "$FENCED" = yes ] || log "NOT CONFIRMED that nothing runs in $FROM. When it wakes up, run: bash $SCRIPT fence"
}
# Stops only the worker services, which run without requests. A switchover makes the old writer read-only anyway.
fence_workers() {
  SOURCE_SILENT=no
  each_from_service stop_if_worker || die "A worker in $FROM could not be stopped: two regions would do the same work."
  wait_for 130 "$FROM" are_workers_stopped || die "Workers in $FROM do not end: $PROGRESS"
}
`;
