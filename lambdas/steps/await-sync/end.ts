import { isRebuildOnly } from '../../../core/data/rebuild.ts';
import { getApprovedApp } from '../../../core/plan/terms.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import type { StepDependencies } from '../../runner/dependencies.ts';
import { tryPassNoReturn } from '../../runner/no-return.ts';
import { endOperation, requireOperation, STOP_RESULT } from '../../runner/step-events.ts';

/** Wraps `await-sync` so that it ends a reprotect, whose last step it is, once the new database replicates. */
export const withEndOfRebuild =
  <Deps extends StepDependencies>(run: (input: StepInput, deps: Deps) => Promise<StepResult>) =>
  async (input: StepInput, deps: Deps): Promise<StepResult> => {
    const result = await run(input, deps);
    if (result.status !== 'done') return result;
    const operation = await requireOperation(deps, input.operation);
    const { application, ended, plan, steps } = operation;
    if (!isRebuildOnly(plan) || ended !== undefined) return result;
    if (!(await tryPassNoReturn(deps, operation, 'await-sync', { kind: 'end-operation' }, 'ended'))) return STOP_RESULT;
    const app = getApprovedApp(operation);
    const writerRegion = plan.to === app?.home ? app.standby : app?.home;
    const why = `${application} is protected again: ${plan.to} follows ${writerRegion}, ${steps.get('await-sync')?.detail}`;
    await endOperation(deps, operation.id, 'await-sync', { outcome: 'succeeded', why });
    return result;
  };
