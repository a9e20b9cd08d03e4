import { Annotations, type Stack } from 'aws-cdk-lib';
import type { Config } from '../core/base/config/schema.ts';
import { getMode } from '../core/base/mode.ts';

export const LOWERING_ORDER_NOTE =
  "If this deployment lowers a mode, deploy Muster's own stack alone first. The stacks for EKS and for other accounts do not check for a fence (docs/guides/upgrade-and-remove.md#lower-a-mode).";

export const hasLoweredApplication = ({ applications }: Config): boolean =>
  Object.values(applications).some((app) => getMode(app) !== 'move');

/** Lets a stack lose its rights only after the deploy check. Another account's credentials cannot deploy `muster`, so people get a note. */
export function orderAfterDeployCheck(stack: Stack, muster: Stack): void {
  if (stack.account === muster.account) stack.addDependency(muster);
  else Annotations.of(stack).addInfo(LOWERING_ORDER_NOTE);
}
