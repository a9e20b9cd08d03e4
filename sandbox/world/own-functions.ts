import type { OwnStepEvent } from '../../core/aws/changes.ts';
import { OWN_STEP_POINTS, type OwnStepPoint } from '../../core/base/config/own-steps.ts';
import type { Config } from '../../core/base/config/schema.ts';
import type { FaultPoint } from '../../simulator/aws/faults.ts';
import type { Clock } from '../../simulator/clock.ts';
import type { FunctionOptions } from '../../simulator/lambda/spec.ts';
import type { Accounts } from './accounts.ts';

/** What a team's function can do, as the body of its handler. */
const HANDLERS = {
  done: 'return { status: "done" };',
  again: 'return { status: "again", detail: "2 of 6 are ready" };',
  failed: 'return { status: "failed", detail: "the provider refused" };',
  throws: 'throw new Error("the token has expired");',
  silent: 'await new Promise((resolve) => setTimeout(resolve, 3_600_000));',
} as const;
type FunctionAnswer = keyof typeof HANDLERS;
export const FUNCTION_ANSWERS = Object.keys(HANDLERS) as readonly FunctionAnswer[];
export const QUESTION_ANSWERS = ['yes', 'silent'] as const;

/**
 * The scripted answers of the team's own steps, in call order, for each step point and for `do: "undo"`. The last
 * answer repeats. The default is `done` for a function and `yes` for a question.
 */
export type OwnAnswers = Readonly<Partial<Record<OwnStepPoint | 'undo', readonly (FunctionAnswer | 'yes')[]>>>;

export const getAnswer = (answers: OwnAnswers, key: keyof OwnAnswers, index: number) =>
  answers[key]?.[index] ?? answers[key]?.at(-1);

const buildFunction = (name: string, answer: FunctionAnswer): FunctionOptions => ({
  name,
  source: `exports.handler = async () => { ${HANDLERS[answer]} };`,
  handler: 'index.handler',
  // Longer than Muster waits for a call.
  timeout_s: 60,
  memory_mb: 256,
  retries: 0,
  maximumAge_s: 60,
  environment: {},
});

/** Creates the functions that `steps` of muster.yaml names, in both regions. */
export function seedOwnFunctions(config: Config, accounts: Accounts): void {
  for (const app of Object.values(config.applications)) {
    for (const name of OWN_STEP_POINTS.flatMap((point) => app.steps?.[point]?.function ?? [])) {
      for (const region of [app.home, app.standby]) accounts.of(app).lambda.define(region, buildFunction(name, 'done'));
    }
  }
}

export interface ReceivedCall extends OwnStepEvent {
  readonly at_ms: number;
  readonly region: string;
  readonly answer: FunctionAnswer;
}

/**
 * Gives each call of a team's function its answer, and returns the growing list of calls. A function cannot count its
 * calls itself, because Lambda replaces its environments.
 */
export function answerOwnCalls(
  world: { config: Config; accounts: Accounts; clock: Clock; onArrival: ((at: FaultPoint) => void)[] },
  answers: OwnAnswers,
): readonly ReceivedCall[] {
  const calls: ReceivedCall[] = [];
  world.onArrival.push(({ action, region, input }) => {
    const { FunctionName: name, Payload } = input as { FunctionName?: string; Payload?: Uint8Array };
    if (action !== 'Invoke' || name === undefined || name.startsWith('muster-')) return;
    const call = parseCall(Payload);
    const app = call && world.config.applications[call.application];
    if (call === undefined || app?.steps?.[call.point]?.function !== name) return;
    const before = calls.filter(
      (one) => one.application === call.application && one.point === call.point && one.do === call.do,
    );
    const planned = getAnswer(answers, call.do === 'undo' ? 'undo' : call.point, before.length);
    const answer = planned === undefined || planned === 'yes' ? 'done' : planned;
    calls.push({ ...call, at_ms: world.clock.now_ms(), region, answer });
    const { lambda } = world.accounts.of(app);
    const [deployed, wanted] = [lambda.find(region, name), buildFunction(name, answer)];
    if (deployed !== undefined && deployed.spec.source !== wanted.source) lambda.define(region, wanted);
  });
  return calls;
}

/** Any client of the sandbox may invoke a function, with any payload. */
function parseCall(payload: Uint8Array | undefined): OwnStepEvent | undefined {
  try {
    return JSON.parse(Buffer.from(payload ?? []).toString()) ?? undefined;
  } catch {
    return undefined;
  }
}
