import { formatOverrideCommand } from '../base/printed-commands.ts';
import { FORGET_PREFIX, parseOverrides } from './deploys.ts';

/** In `-c deployDuringOperation=`, lets `deployment.observeOnly` delete the logs of past operations. */
export const FORGET_LOGS = `${FORGET_PREFIX}logs`;

const REMOVAL_ADVICE = "Remove the key: `mode: observe` alone takes away Muster's permissions.";

/**
 * Returns the refusal of a deployment with `deployment.observeOnly` that would delete the state machine of a running
 * operation, or the logs of a past one. Only the second has an override. Pure.
 */
export function findDeletedLogsRefusal(
  runningIds: readonly string[],
  loggedIds: readonly string[],
  overridesText: string,
): string | undefined {
  if (runningIds.length > 0)
    return `Nothing was deployed: deployment.observeOnly would delete the state machine and the steps of ${runningIds[0]}, which is running. ${REMOVAL_ADVICE}`;

  const overrides = parseOverrides(overridesText);
  if (loggedIds.length === 0 || overrides.includes(FORGET_LOGS)) return undefined;
  const operationsText =
    loggedIds.length === 1 ? loggedIds[0] : `${loggedIds.length} operations, such as ${loggedIds[0]}`;
  return `Nothing was deployed: deployment.observeOnly would delete the steps of drills and moves, and with them the logs of ${operationsText}. ${REMOVAL_ADVICE} To delete those logs, pass this value to muster package --deploy-during-operation, or run: ${formatOverrideCommand([...overrides, FORGET_LOGS])}`;
}
