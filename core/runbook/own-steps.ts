import { OWN_STEP_POINTS, type OwnStepPoint } from '../base/config/own-steps.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { shellQuote } from '../base/shell.ts';
import type { Side } from '../base/side.ts';
import { buildOwnStepEvent, findOwnStep } from '../plan/own-steps.ts';
import type { Plan } from '../plan/plan.ts';

type Move = Pick<Plan, 'application' | 'kind' | 'from' | 'to' | 'forced'>;

const EXPECTED_INVOKE_RESULT = 'the status "done". Type it again while the status is "again".';

/**
 * Returns the command or question for running a team's own step by hand, or undefined if `point` has no step.
 * `fileb://` works with both versions of the AWS CLI.
 */
export function buildManualOwnStep(point: OwnStepPoint, app: ApplicationConfig, move: Move) {
  const step = findOwnStep(point, app, move);
  if (step === undefined) return undefined;
  if (step.function === undefined) return { title: step.title, shellLine: `# ${step.ask}`, expectedResult: 'yes.' };
  const eventTemplate = JSON.stringify(buildOwnStepEvent(`${move.kind}-${move.application}-by-hand-%s`, point, move));
  const payload = `fileb://<(printf ${shellQuote(eventTemplate)} "$(date -u +%Y%m%d-%H)")`;
  const shellLine = `aws lambda invoke --region ${move.to} --function-name ${step.function} --payload ${payload} /dev/stdout`;
  return { title: step.title, shellLine, expectedResult: EXPECTED_INVOKE_RESULT };
}

/**
 * Returns the bash functions `run_own_capacity`, `run_own_ready` and `run_own_served`. Each prints its step, and waits
 * for the operator to perform and confirm it.
 */
export function renderOwnStepsBash(application: string, app: ApplicationConfig, targetSide: Side): string {
  const move =
    targetSide === 'standby'
      ? ({ application, kind: 'promote', from: app.home, to: app.standby } as const)
      : ({ application, kind: 'failback', from: app.standby, to: app.home } as const);
  return OWN_STEP_POINTS.flatMap((point) => {
    const [plannedStep, forcedStep] = [false, true].map((forced) =>
      buildManualOwnStep(point, app, { ...move, forced }),
    );
    if (plannedStep === undefined || forcedStep === undefined) return [`run_own_${point}() { :; }`];
    return [
      `run_own_${point}() {`,
      `  local line=${shellQuote(plannedStep.shellLine)}`,
      `  [ "$METHOD" = switchover ] || line=${shellQuote(forcedStep.shellLine)}`,
      `  print_heading ${shellQuote(plannedStep.title)}`,
      `  printf '%s\\n' "$line"`,
      `  confirm ${shellQuote(`This step is yours. Expect: ${plannedStep.expectedResult}`)} yes`,
      '}',
    ];
  }).join('\n');
}
