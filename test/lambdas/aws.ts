import { ECSClient } from '@aws-sdk/client-ecs';
import { vi } from 'vitest';

/**
 * AWS as a test says it answers, below every client of the SDK: a table of commands. What a step or an adapter makes of
 * an answer that is wrong, partial, late or of another shape is seen without a scenario around it. Names, signatures and
 * the wire are the simulator's business (the folders `test` below simulator/).
 */
export interface Call {
  /** `DescribeServices`. */
  readonly name: string;
  readonly region: string;
  readonly input: Readonly<Record<string, unknown>>;
}

/** An `Error` is thrown; a function is called each time. */
export type Answer = object | Error | ((input: never, call: Call) => object | Error | Promise<object | Error>);

interface Sending {
  send(command: { readonly input: Call['input']; readonly constructor: { readonly name: string } }): Promise<unknown>;
  readonly config: { region(): Promise<string> };
}

/** The class below every client: one place for all of them. */
const base = Object.getPrototypeOf(ECSClient.prototype) as Sending;

/**
 * Answers every call of every client from `answers`, until the test's mocks are restored. The calls, in the order in which
 * they were made. A command that is not in the table fails, and `unexpected` names it.
 */
export function fakeAws(answers: Readonly<Record<string, Answer>> = {}): Call[] {
  const calls: Call[] = [];
  vi.spyOn(base, 'send').mockImplementation(async function (this: Sending, command) {
    const name = command.constructor.name.replace(/Command$/, '');
    const call = { name, region: await this.config.region(), input: command.input };
    calls.push(call);
    const answer = answers[name];
    if (answer === undefined) throw silence(`no answer for ${name} ${JSON.stringify(command.input)}`);
    const given =
      typeof answer === 'function' ? await (answer as (...of: unknown[]) => unknown)(call.input, call) : answer;
    if (given instanceof Error) throw given;
    return given;
  });
  return calls;
}

/** One after the other, and the last for ever. */
export function inTurn(...answers: readonly (object | Error)[]): () => object | Error {
  let nth = 0;
  return () => {
    const answer = answers[Math.min(nth, answers.length - 1)] ?? {};
    nth += 1;
    return answer;
  };
}

/** AWS refused, so the call had no effect. */
export const no = (name: string, attempts = 1): Error => answered(name, 400, attempts);
/** S3's answer to HEAD for a bucket that is in this other region. */
export const redirect = (region: string): Error =>
  Object.assign(answered('Unknown', 301, 1), { $response: { headers: { 'x-amz-bucket-region': region } } });
/** AWS answered with a failure of its own. */
export const fails = (name = 'InternalFailure'): Error => answered(name, 500, 4);
/** No answer at all. */
/** What a caller sees of `silence`. */
export const SILENT = { name: 'TimeoutError' };
export const silence = (words = 'no answer'): Error => Object.assign(new Error(words), { name: 'TimeoutError' });

const answered = (name: string, httpStatusCode: number, attempts: number): Error =>
  Object.assign(new Error(`AWS says ${name}`), { name, $metadata: { httpStatusCode, attempts } });

/** `region Name`, in order. */
export const namesOf = (calls: readonly Call[]): string[] => calls.map(({ region, name }) => `${region} ${name}`);
export const inputsOf = (calls: readonly Call[], name: string): Call['input'][] =>
  calls.filter((call) => call.name === name).map(({ input }) => input);
