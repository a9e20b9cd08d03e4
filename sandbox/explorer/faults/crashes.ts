import { getDeployedFunctionName } from '../../../core/base/names.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { ACCOUNT_CONCURRENCY } from '../../../simulator/lambda/functions.ts';
import type { Ability, Stage, Trouble } from '../stage.ts';
import { failApi } from './faults.ts';

const STEP_ABILITIES: readonly Ability[] = ['capacity', 'database', 'routing'];
/** Most posts and pages follow from a signed event in the ledger. */
const LEDGER_ABILITIES: readonly Ability[] = [...STEP_ABILITIES, 'slack', 'paging', 'observing'];

function throttleSteps({ world: { deployment, lambda } }: Stage): () => void {
  const { region } = deployment;
  const names = MAIN_FUNCTIONS.filter(({ name }) => name.startsWith('step-'))
    .map(({ name }) => getDeployedFunctionName(name))
    .filter((name) => lambda.find(region, name) !== undefined);

  for (const name of names) lambda.refuse(region, name, 'throttled');
  return () => {
    for (const name of names) lambda.refuse(region, name, undefined);
  };
}

/** Other functions of the account take all concurrency that is not reserved. */
function exhaustConcurrency({ world: { deployment, lambda } }: Stage): () => void {
  lambda.limitConcurrency(deployment.region, 0);
  return () => lambda.limitConcurrency(deployment.region, ACCOUNT_CONCURRENCY);
}

/** Faults under which a step's function fails more often than Step Functions retries it. */
export const CRASHES: Readonly<Record<string, Trouble>> = {
  'steps-throttled': { hinders: STEP_ABILITIES, isPassing: true, begin: throttleSteps },
  'functions-throttled': { hinders: LEDGER_ABILITIES, isPassing: true, begin: exhaustConcurrency },
  'ledger-fails': failApi({ service: 'dynamodb', how: '500' }, LEDGER_ABILITIES, 'standby'),
  'kms-fails': failApi({ service: 'kms', how: '500' }, LEDGER_ABILITIES),
};
