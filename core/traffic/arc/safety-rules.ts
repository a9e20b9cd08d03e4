import type { ArcTraffic } from './rules.ts';

/** A safety rule of a control panel (ARC Developer Guide, "Creating safety rules for routing control"). */
export interface SafetyRule {
  readonly name: string;
  readonly evaluatedControls: readonly string[];
  /** The controls that a gating rule guards. An assertion rule has none: it guards those that it evaluates. */
  readonly targetControls?: readonly string[];
  readonly minControlsOn: number;
  readonly isInverted: boolean;
}

export const getControlPanelArn = (controlArn: string): string => controlArn.replace(/\/routingcontrol\/.*/, '');

/** Returns the rules that a change of these two controls has to pass. */
export const listSafetyRulesOfMove = (rules: readonly SafetyRule[], { home, standby }: ArcTraffic['controls']) =>
  rules.filter(
    ({ evaluatedControls, targetControls = evaluatedControls }) =>
      targetControls.includes(home) || targetControls.includes(standby),
  );

/**
 * Returns a safety rule that would refuse to turn the standby's control On and home's Off. `isOnByControl` holds the
 * known control states. A rule is returned only if it refuses for every possible state of the unknown controls.
 */
export function findRefusingSafetyRule(
  rules: readonly SafetyRule[],
  controls: ArcTraffic['controls'],
  isOnByControl: ReadonlyMap<string, boolean>,
): SafetyRule | undefined {
  if (isOnByControl.get(controls.home) === false && isOnByControl.get(controls.standby) === true) return undefined;
  const isOnAfterMove = new Map([...isOnByControl, [controls.home, false], [controls.standby, true]]);
  return listSafetyRulesOfMove(rules, controls).find(
    ({ evaluatedControls, targetControls, minControlsOn, isInverted }) => {
      const states = evaluatedControls.map((control) =>
        (targetControls === undefined ? isOnAfterMove : isOnByControl).get(control),
      );
      return isInverted
        ? states.filter((isOn) => isOn === true).length >= minControlsOn
        : states.filter((isOn) => isOn !== false).length < minControlsOn;
    },
  );
}
