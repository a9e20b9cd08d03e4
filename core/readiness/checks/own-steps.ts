import * as v from 'valibot';
import { OWN_STEP_POINTS } from '../../base/config/own-steps.ts';
import { addPlace, checkEach, fail, ignoreAbsent, PASS, type ReadinessCheck } from '../../checks/check.ts';
import { listOwnStepRegions } from '../../plan/own-steps.ts';

/** The response of GetFunctionConcurrency, which is used because GetFunction would expose code and environment variables. */
const ConcurrencyResponse = v.object({ ReservedConcurrentExecutions: v.optional(v.number()) });

export const ownStepsCheck: ReadinessCheck = {
  id: 'own-steps',
  title: 'The functions of your own steps',
  why: 'A step whose function cannot be called pauses the move, and users may wait meanwhile.',
  run: ({ app, read }) => {
    const functions = OWN_STEP_POINTS.flatMap((point) => {
      const step = app.steps?.[point];
      if (step?.function === undefined) return [];
      return listOwnStepRegions(step, app).map((region) => ({ point, region, name: step.function }));
    });
    return checkEach(functions, async ({ point, region, name }) => {
      const input = { FunctionName: name };
      const concurrency = await ignoreAbsent(
        read({ action: 'lambda:GetFunctionConcurrency', region, input, schema: ConcurrencyResponse }),
      );
      const subject = `the function ${name} of steps.${point}`;
      if (concurrency === undefined) {
        const fix = `deploy it in ${region}, or limit the step with steps.${point}.on`;
        return addPlace({ region }, fail(`absent ${point} ${region}`, `${subject} does not exist in ${region}`, fix));
      }
      const fix = `aws lambda delete-function-concurrency --region ${region} --function-name ${name} # first ask whether someone has stopped it on purpose`;
      return concurrency.ReservedConcurrentExecutions === 0
        ? addPlace(
            { region },
            fail(`throttled ${point} ${region}`, `${subject} has a reserved concurrency of 0 in ${region}`, fix),
          )
        : PASS;
    });
  },
};
