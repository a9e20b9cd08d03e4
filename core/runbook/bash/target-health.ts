import { SERVER_FAILURE_GLOB } from '../../aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash, shellQuote } from '../../base/shell.ts';
import type { Side } from '../../base/side.ts';
import { isServedOnlyByWorkers } from '../../plan/capacity/capacity-calls.ts';
import { COUNTED_CHECKS } from '../../plan/health/checks.ts';

function findProbeObstacle(app: ApplicationConfig, to: Side): string | undefined {
  if (isServedOnlyByWorkers(app)) return 'only workers serve it, and they start later';
  return to === 'standby' && app.listener !== undefined ? 'its listener may show a maintenance page' : undefined;
}

/** Returns bash functions that check the target before a planned move, following core/plan/health/count-checks.ts. */
export const renderTargetHealthBash = (app: ApplicationConfig, to: Side): string =>
  [
    '# ---- Before a planned move: does the application work where users go? ----',
    `CHECK_COUNT=${COUNTED_CHECKS} NEEDS_WRITER=${app.verify.needsWriter ?? 'unknown'} PROBE_OBSTACLE=${shellQuote(findProbeObstacle(app, to) ?? '')}`,
    `is_server_failure() { case $HTTP_STATUS in ${SERVER_FAILURE_GLOB}) ;; *) return 1 ;; esac; }`,
    TARGET_HEALTH_BASH,
  ].join('\n');

const TARGET_HEALTH_BASH = bash`
# Fails at the second failed request, because one is noise. Sets PASSED_COUNT.
does_target_pass() {
  local attempt
  PASSED_COUNT=0
  for ((attempt = 0; attempt < CHECK_COUNT; attempt++)); do
    send_request GET "$HEALTH_URL" "$TO_TARGET"
    if [[ $HTTP_STATUS == 2?? && $ANSWERED_BY != "$FROM" ]]; then ((++PASSED_COUNT)); elif ((attempt > PASSED_COUNT)); then return 1; fi
  done
}

# Succeeds if the last request may have failed only for lack of the writer. curl's exit codes stand for a connection
# that is refused (7), hangs (28) or breaks (52, 56).
may_lack_writer() {
  is_server_failure || [[ $TURNED_AWAY == no && $CURL_EXIT =~ ^(7|28|52|56)$ ]]
}

does_source_pass() {
  send_request GET "$HEALTH_URL" "$FROM_TARGET"
  [[ $HTTP_STATUS == 2?? && $ANSWERED_BY != "$TO" ]]
}

# One missed request is noise, and a region that turns this computer away may still serve users.
is_source_failing() { has_command curl && ! does_source_pass && ! does_source_pass && [ "$TURNED_AWAY" = no ]; }

# Fails if a move would take served users to a region that fails. Sets PROGRESS.
is_target_fit() {
  local failure
  PROGRESS="$HEALTH_URL passes"
  does_target_pass && return
  failure="$HEALTH_URL answers $HTTP_STATUS"
  PROGRESS="NOT CHECKED: $HEALTH_URL, because $FROM answers in its place"
  [ "$ANSWERED_BY" != "$FROM" ] || return 0
  if [ "$PASSED_COUNT" = 0 ] && may_lack_writer; then
    PROGRESS="NOT CHECKED: $failure, and needs the writer"
    [ "$NEEDS_WRITER" != true ] || return 0
    [ "$NEEDS_WRITER" = false ] || failure="$failure, perhaps only because it needs the writer"
  fi
  PROGRESS=$failure
  # One missed request to the source must not excuse the target.
  if does_source_pass || does_source_pass; then return 1; fi
  PROGRESS="WARNING: $failure. $FROM does not serve this computer either ($HTTP_STATUS), so a move may not help"
  [ "$TURNED_AWAY" = no ] || PROGRESS="NOT CHECKED: $failure, and $FROM is closed to this computer"
}

# New tasks and a lifted fence need a moment.
await_target() { wait_for 30 "$TO" is_target_fit; }

check_target() {
  local obstacle=$PROBE_OBSTACLE
  has_command curl || obstacle='curl is not installed here'
  [ -z "$obstacle" ] || { log "NOT CHECKED: the application in $TO, because $obstacle" && return; }
  await_target && await_entrance_targets && return
  confirm "DO NOT MOVE: $APP fails in $TO, as shown above, while it passes in $FROM. Repair it first, unless the move itself does." "$TO"
}
`;
