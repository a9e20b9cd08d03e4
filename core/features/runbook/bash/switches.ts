import type { ApplicationConfig } from '../../../base/config/schema.ts';
import { bash, formatShellAssignments } from '../../../base/shell.ts';
import type { Side } from '../../../base/side.ts';
import { hasDatabase } from '../../../data/kinds.ts';
import { getSwitchRunbook } from '../../../drivers/switch-bash.ts';

/** By the rules of lambdas/steps/set-switches/step.ts. */
const SWITCHES_BASH = bash`
# ---- Switches: what follows the writer ----
LONGEST_SETTLE_S=0
set_switch() {
  if ! "observe_$\{SWITCH_KIND}_switch"; then
    if wait_for 600 "the switch $SWITCH" "set_$\{SWITCH_KIND}_switch" && wait_for 600 "the switch $SWITCH" "observe_$\{SWITCH_KIND}_switch"; then
      LONGEST_SETTLE_S=$(max "$LONGEST_SETTLE_S" "$SETTLE_S")
    else
      confirm "The switch $SWITCH DOES NOT LEAD to $TO: $PROGRESS. Set it by hand. Without it, $APP may go on using $FROM." "$SWITCH"
      return 0
    fi
  fi
  log "the switch $SWITCH leads to $TO"
}
set_switches() {
  print_heading "Lead the switches to $TO"
  each_switch set_switch
  [ "$LONGEST_SETTLE_S" = 0 ] || log "waits $LONGEST_SETTLE_S s: then no old answer lives any more"
  sleep "$LONGEST_SETTLE_S"
}
`;

/** Returns `set_switches_after_writer` and `set_switches_before_users`. The first works with a database, and the second without. */
export function listSwitchesBashParts(app: ApplicationConfig, to: Side): readonly string[] {
  const { switches = [] } = app;
  const renderHook = (name: string, isUsed: boolean): string =>
    `${name}() { ${isUsed && switches.length > 0 ? 'set_switches' : ':'}; }`;
  const hooks = [
    renderHook('set_switches_after_writer', hasDatabase(app)),
    renderHook('set_switches_before_users', !hasDatabase(app)),
  ].join('\n');
  if (switches.length === 0) return [hooks];
  const runbooks = switches.map((config) => ({ name: config.name, ...getSwitchRunbook(config, app, to) }));
  // Only the call gets these variables, so those of the traffic's own function stay.
  const calls = runbooks.map(
    ({ name, variables }) => `  ${formatShellAssignments({ SWITCH: name, ...variables })} "$@"`,
  );
  return [
    SWITCHES_BASH,
    ...new Set(runbooks.map(({ script }) => script)),
    ['each_switch() {', ...calls, '}'].join('\n'),
    hooks,
  ];
}
