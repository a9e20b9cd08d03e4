import { findIntendedRegion } from '../../core/operation/intent.ts';
import { previewDeploy } from '../../lambdas/deploy-check/preview.ts';
import { createLedger } from '../../lambdas/ledger/ledger.ts';
import { toEnvironment } from '../doctor/deployment-target.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import { listOwnStopTraffics } from './stacks.ts';

/** Applies the rules of Muster's deploy check to every stack. Returns the applications whose flag keeps them away. */
export async function requireNoOperation(
  { account, config, target }: SetupContext,
  /** What remains to do, if this run may have deployed a stack already. */
  waiting: readonly string[] = [],
): Promise<readonly string[]> {
  const environment = toEnvironment(target, account);
  const { decision, histories } = await previewDeploy({ config, environment, ledger: createLedger(environment) }, '');
  if (!decision.isAllowed && waiting.length > 0)
    throw new SetupError(`an operation is open, so ${waiting.join(', ')} must wait: let it end, ${RUN_AGAIN_HINT}`, 3);
  if (!decision.isAllowed) throw new SetupError(`setup stops here: the next stack is refused. ${decision.why}`);

  const away = histories.filter(({ operations }) => findIntendedRegion(operations) === target.region);
  const names = listOwnStopTraffics(config).map(([name]) => name);
  return names.filter((name) => away.some(({ operations }) => operations[0]?.application === name));
}
