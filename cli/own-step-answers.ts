import { OWN_STEP_POINTS } from '../core/base/config/own-steps.ts';
import type { Config } from '../core/base/config/schema.ts';
import { PAUSE_CHOICES, type Scenario } from '../sandbox/rehearsal/scenario.ts';
import { FUNCTION_ANSWERS, QUESTION_ANSWERS } from '../sandbox/world/own-functions.ts';
import { UsageError } from './usage.ts';

/** Returns the scenario with `--answer` and `--decide` of `muster rehearse`. Throws UsageError. */
export function withOwnStepAnswers(
  scenario: Scenario,
  config: Config,
  { answer = [], decide }: { readonly answer?: readonly string[]; readonly decide?: string },
): Scenario {
  const { steps } = (scenario.config?.(config) ?? config).applications[scenario.application] ?? {};
  const atOwnPause = PAUSE_CHOICES.find((choice) => choice === decide);
  if (decide !== undefined && atOwnPause === undefined)
    throw new UsageError(`--decide is '${decide}': write one of ${PAUSE_CHOICES.join(', ')}`);
  const answerEntries = answer.map((input) => {
    const [, name, answersText = ''] = /^(\w+)=(.+)$/.exec(input) ?? [];
    const point = OWN_STEP_POINTS.find((ownPoint) => ownPoint === name);
    if (point === undefined)
      throw new UsageError(`--answer is '${input}': write POINT=WORD[,WORD] with one of ${OWN_STEP_POINTS.join(', ')}`);
    const step = steps?.[point];
    if (step === undefined)
      throw new UsageError(`--answer ${point}: ${scenario.application} has no steps.${point} in muster.yaml`);
    const validAnswers: readonly string[] = step.function === undefined ? QUESTION_ANSWERS : FUNCTION_ANSWERS;
    const invalidAnswer = answersText.split(',').find((word) => !validAnswers.includes(word));
    if (invalidAnswer !== undefined)
      throw new UsageError(`--answer ${point} has '${invalidAnswer}': write ${validAnswers.join(', ')}`);
    return [point, answersText.split(',')];
  });
  const ownAnswers = { ...scenario.changes?.ownAnswers, ...Object.fromEntries(answerEntries) };
  return { ...scenario, changes: { ...scenario.changes, ownAnswers }, ...(atOwnPause && { atOwnPause }) };
}
