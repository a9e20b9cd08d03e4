import type { ArcTraffic } from './rules.ts';

/** A safety rule of a control panel (ARC Developer Guide, "Creating safety rules for routing control"). */
export interface SafetyRule {
  readonly name: string;
  /** The controls whose states it evaluates. */
  readonly controls: readonly string[];
  /** The controls that a gating rule guards. An assertion rule has none: it guards those that it evaluates. */
  readonly targets?: readonly string[];
  readonly minControlsOn: number;
  readonly isInverted: boolean;
}

export const getControlPanelArn = (control: string): string => control.replace(/\/routingcontrol\/.*/, '');

/** Returns the rules that a change of these two controls has to pass. */
export const listRulesOfMove = (rules: readonly SafetyRule[], { home, standby }: ArcTraffic['controls']) =>
  rules.filter(({ controls, targets = controls }) => targets.includes(home) || targets.includes(standby));

/**
 * Returns a rule that refuses to set the standby's control On and home's Off. `isOnByControl` has the controls whose state is
 * known. A rule counts only if it refuses whatever the others are.
 */
export function findRefusingRule(
  rules: readonly SafetyRule[],
  movedControls: ArcTraffic['controls'],
  isOnByControl: ReadonlyMap<string, boolean>,
): SafetyRule | undefined {
  if (isOnByControl.get(movedControls.home) === false && isOnByControl.get(movedControls.standby) === true)
    return undefined;
  const isOnAfterMove = new Map([...isOnByControl, [movedControls.home, false], [movedControls.standby, true]]);
  return listRulesOfMove(rules, movedControls).find(({ controls, targets, minControlsOn, isInverted }) => {
    const states = controls.map((control) => (targets === undefined ? isOnAfterMove : isOnByControl).get(control));
    return isInverted
      ? states.filter((isOn) => isOn === true).length >= minControlsOn
      : states.filter((isOn) => isOn !== false).length < minControlsOn;
  });
}
