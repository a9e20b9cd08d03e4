import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash, formatShellAssignments } from '../../base/shell.ts';
import type { Side } from '../../base/side.ts';
import { getDatabaseRules, hasDatabase } from '../../data/kinds.ts';
import { getSwitchRunbook } from '../../drivers/switch-bash.ts';

/** Bash functions that point the `switches` entries to the target region, following lambdas/steps/set-switches/step.ts. */
const SWITCHES_BASH = bash`
# ---- Switches: what follows the writer ----
LONGEST_SETTLE_S=0
set_switch() {
  if ! "observe_$\{SWITCH_KIND}_switch"; then
    if wait_for 600 "the switch $SWITCH" "set_$\{SWITCH_KIND}_switch" && wait_for 600 "the switch $SWITCH" "observe_$\{SWITCH_KIND}_switch"; then
      LONGEST_SETTLE_S=$(max "$LONGEST_SETTLE_S" "$SETTLE_S")
    else
      confirm "The switch $SWITCH DOES NOT POINT to $TO: $PROGRESS. Set it by hand. Without it, $APP may go on using $FROM." "$SWITCH"
      return 0
    fi
  fi
  log "the switch $SWITCH points to $TO"
}
set_switches() {
  print_heading "Set the switches to $TO"
  each_switch set_switch
  [ "$LONGEST_SETTLE_S" = 0 ] || log "waits $LONGEST_SETTLE_S s: then no old answer lives any more"
  sleep "$LONGEST_SETTLE_S"
  [ "$TARGET_HELD" = no ] || release_target
}

# hold_target keeps the services in $TO stopped until the switches have settled, because tasks would stay connected to an
# old database that is still writable. Returns 1 if they need not be stopped.
hold_unless_set() { "observe_$\{SWITCH_KIND}_switch" || TARGET_HELD=yes; }
hold_target() {
  local SOURCE_SILENT=no SOURCE_ANSWERED=yes
  [ "$OLD_DATABASE_STAYS" = yes ] || [ "$METHOD" = detach ] || return 1
  each_switch hold_unless_set
  [ "$TARGET_HELD" = yes ] || return 1
  log "$TO stays stopped until the switches have moved: its services may be connected to the old database"
  each_to_service stop_service || true
}
is_service_at_zero() { read_service && [ "$RUNNING" = 0 ]; }
release_target() {
  PROGRESS=''
  if [ "$SERVICE_COUNT" = 0 ] || ! wait_for 130 "$TO" each_to_service is_service_at_zero; then
    log "NOT RESTARTED: services in $TO may write to the old database. Restart them by hand."
  fi
  each_to_service scale_out_unless_worker || true
}
`;

/**
 * Returns the bash code for an application's switches, including `hold_target`. The switches are set in
 * `set_switches_after_writer` if the application has a database, and otherwise in `set_switches_before_users`.
 */
export function listSwitchesBashParts(app: ApplicationConfig, to: Side): readonly string[] {
  const { switches = [] } = app;
  const renderHook = (name: string, isUsed: boolean): string =>
    `${name}() { ${isUsed && switches.length > 0 ? 'set_switches' : ':'}; }`;
  const hooks = [
    'TARGET_HELD=no',
    renderHook('set_switches_after_writer', hasDatabase(app)),
    renderHook('set_switches_before_users', !hasDatabase(app)),
  ].join('\n');
  if (switches.length === 0) return [`${hooks}\nhold_target() { return 1; }`];
  const runbooks = switches.map((config) => ({ name: config.name, ...getSwitchRunbook(config, app, to) }));
  // Set the variables for this call only, so that they do not overwrite those of the `function` traffic strategy.
  const calls = runbooks.map(
    ({ name, variables }) => `  ${formatShellAssignments({ SWITCH: name, ...variables })} "$@"`,
  );
  return [
    SWITCHES_BASH,
    `OLD_DATABASE_STAYS=${getDatabaseRules(app).plannedFenceScope === 'everything' ? 'yes' : 'no'}`,
    ...new Set(runbooks.map(({ script }) => script)),
    ['each_switch() {', ...calls, '}'].join('\n'),
    hooks,
  ];
}
