import { REBOOT_CAUTION, RESTART_CAUTION } from '../../base/printed-commands.ts';
import type { Readiness } from '../readiness.ts';

const WITHDRAWN_FIX =
  'an earlier version of Muster stored an unsafe fix. When both regions answer, the next check shows a new one';

/** The harmful parts of fixes that versions up to 0.6.0 have stored, and their replacements. */
const CORRECTIONS: readonly (readonly [RegExp, string])[] = [
  [/(--(?:db-instance-class|engine-version) \S+) --apply-immediately.*/, `$1 # ${RESTART_CAUTION}`],
  [/(MaxCapacity=\S+) --apply-immediately.*/, `$1 # ${REBOOT_CAUTION}`],
  [/--master-user-password PASSWORD\b/, '--master-user-password file://PASSWORD_FILE'],
  [/--value \.{3}/, '--value file://VALUE_FILE'],
  [/^let it ask \S+$/, WITHDRAWN_FIX],
  [/^make the web ACL .* equal to .*/, WITHDRAWN_FIX],
  [/^give (the DB .* the values of|its rules the actions of) .*/, WITHDRAWN_FIX],
  [/^create one private hosted zone for each region, both with the same name\..*/, WITHDRAWN_FIX],
];

/** Corrects the fixes of a stored state. A finding keeps its stored fix for as long as its check cannot read home. */
export const correctReleasedFixes = (state: Readiness): Readiness => ({
  ...state,
  findings: state.findings.map((finding) => ({
    ...finding,
    fix: CORRECTIONS.reduce((fix, [pattern, replacement]) => fix.replace(pattern, replacement), finding.fix),
  })),
});
