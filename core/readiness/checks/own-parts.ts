import * as v from 'valibot';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { getDeployedFunctionName } from '../../base/names.ts';
import { type CheckOutcome, checkEach, fail, PASS, type ReadAws, type ReadinessCheck } from '../../checks/check.ts';
import { RESTORE_FIX, readMachineRole } from '../../checks/own-rights.ts';
import { listStackFunctions, listStackKinds } from '../../flows/deployed.ts';
import { listSteps } from '../../flows/registry.ts';

/** Lists the Lambda functions that a promote needs. The daily self-test covers the steps of the other operations. */
const listPromoteFunctions = (): readonly string[] => [
  ...['slack', 'api', 'command', 'approve', 'notify', 'crashed', 'reconciler', 'watch'],
  ...listSteps('promote').map(({ id }) => `step-${id}`),
];

/**
 * Checks that a function exists and is not throttled to zero. Uses GetFunctionConcurrency, because the calls that list
 * or describe functions expose environment variables.
 */
async function checkFunction(read: ReadAws, region: string, name: string): Promise<CheckOutcome> {
  const { ReservedConcurrentExecutions: reserved } = await read({
    action: 'lambda:GetFunctionConcurrency',
    region,
    input: { FunctionName: name },
    schema: v.object({ ReservedConcurrentExecutions: v.optional(v.number()) }),
    ifMissing: { what: `the function ${name} does not exist in ${region}`, fix: RESTORE_FIX },
  });
  if (reserved !== 0) return PASS;
  return fail(
    `throttled ${name}`,
    `the function ${name} has a reserved concurrency of 0, so it cannot run`,
    `ask who stopped it, and why. ${RESTORE_FIX}`,
  );
}

export const ownPartsCheck: ReadinessCheck = {
  id: 'own-parts',
  title: 'Muster’s own state machines and functions',
  why: 'A promote stops at a function that is missing, even if its step has nothing to do.',
  run: async ({ readMusterAccount: read, means, deployment, app: { standby } }) => {
    // Run only in the readiness check. Doctor checks these resources once for the deployment, not for each application.
    if (means?.askedBy !== 'readiness' || read === undefined) return [];
    const checkMachines = (kinds: readonly string[]): Promise<readonly CheckOutcome[]> =>
      checkEach(kinds, (kind) => readMachineRole(read, means, standby, kind).then(() => PASS));
    const kinds = listStackKinds(deployment);
    const stackNames = listStackFunctions(deployment).map(({ name }) => name);
    const names = listPromoteFunctions().filter((name) => stackNames.includes(name));
    const [promote, others, functions] = await Promise.all([
      checkMachines(kinds.filter((kind) => KIND_TRAITS[kind].movesTo === 'standby')),
      checkMachines(kinds.filter((kind) => KIND_TRAITS[kind].movesTo !== 'standby')),
      checkEach(names, (name) => checkFunction(read, standby, getDeployedFunctionName(name))),
    ]);
    return [
      ...promote,
      ...functions,
      ...others.map((one): CheckOutcome => (one.verdict === 'fail' ? { ...one, verdict: 'warn' } : one)),
    ];
  },
};
