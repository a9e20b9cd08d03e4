import type { Config } from '../../core/base/config/schema.ts';
import { listStackDrivers, listStackFunctions, listStackKinds } from '../../core/flows/deployed.ts';
import { WEBHOOK_FUNCTION } from '../../core/flows/functions.ts';
import { countRoles } from '../doctor/limits.ts';

/** Returns the size of the main stack in a sentence. test/infra/observe-only.slow.test.ts compares it with templates. */
export function formatStackSize({ deployment, applications }: Config): string {
  const optional = [...listStackDrivers({ applications }), ...(deployment.webhooks ? [WEBHOOK_FUNCTION] : [])];
  const functions = [...listStackFunctions(deployment), ...optional];
  const machineCount = listStackKinds(deployment).length;
  const hasExperimentRole = !deployment.observeOnly && Object.values(applications).some(({ drill }) => drill?.isolate);
  const roleCount = countRoles(functions, machineCount) + (hasExperimentRole ? 1 : 0);

  const machinesText = machineCount === 1 ? '1 state machine' : `${machineCount} state machines`;
  const reason = deployment.observeOnly ? ' With deployment.observeOnly, it has no step of a drill or a move.' : '';
  return `The stack will have ${functions.length} functions, ${machinesText} and ${roleCount} IAM roles.${reason}`;
}
