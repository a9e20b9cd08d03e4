import type { ArcTraffic } from './rules.ts';

/** A safety rule of a control panel (ARC Developer Guide, "Creating safety rules for routing control"). */
export interface SafetyRule {
  readonly name: string;
  /** The controls whose states it evaluates. */
  readonly controls: readonly string[];
  /** The controls that a gating rule guards. An assertion rule has none: it guards those that it evaluates. */
  readonly targets?: readonly string[];
  /** So many of `controls` must be On. */
  readonly minOn: number;
  readonly isInverted: boolean;
}

/** Returns the ARN of a control's panel. */
export const getControlPanel = (control: string): string => control.replace(/\/routingcontrol\/.*/, '');

/** Returns the rules that a change of these two controls has to pass. */
export const listRulesOfMove = (rules: readonly SafetyRule[], { home, standby }: ArcTraffic['controls']) =>
  rules.filter(({ controls, targets = controls }) => targets.includes(home) || targets.includes(standby));

/**
 * Returns a rule that refuses to set the standby's control On and home's Off. `areOn` has the controls whose state is
 * known. A rule counts only if it refuses whatever the others are.
 */
export function findRefusingRule(
  rules: readonly SafetyRule[],
  move: ArcTraffic['controls'],
  areOn: ReadonlyMap<string, boolean>,
): SafetyRule | undefined {
  if (areOn.get(move.home) === false && areOn.get(move.standby) === true) return undefined;
  const afterwards = new Map([...areOn, [move.home, false], [move.standby, true]]);
  return listRulesOfMove(rules, move).find(({ controls, targets, minOn, isInverted }) => {
    const states = controls.map((control) => (targets === undefined ? afterwards : areOn).get(control));
    return isInverted
      ? states.filter((isOn) => isOn === true).length >= minOn
      : states.filter((isOn) => isOn !== false).length < minOn;
  });
}
