import { ECSClient } from '@aws-sdk/client-ecs';
import { vi } from 'vitest';

/** A call that `fakeAws` has received. */
export interface FakeAwsCall {
  /** The command's name, such as `DescribeServices`. */
  readonly name: string;
  readonly region: string;
  readonly input: Readonly<Record<string, unknown>>;
}

/** A command's response. An `Error` is thrown instead, and a function is called for each request. */
export type FakeAwsAnswer =
  | object
  | Error
  | ((input: never, call: FakeAwsCall) => object | Error | Promise<object | Error>);

interface Sending {
  send(command: {
    readonly input: FakeAwsCall['input'];
    readonly constructor: { readonly name: string };
  }): Promise<unknown>;
  readonly config: { region(): Promise<string> };
}

/** The prototype from which every SDK client inherits `send`, so that one spy covers all clients. */
const base = Object.getPrototypeOf(ECSClient.prototype) as Sending;

/**
 * Makes every SDK client answer from this table of commands, until the test's mocks are restored. A command that is not
 * in the table fails at once with a `timeoutError`. Returns the list to which each call is added. Requests are not
 * validated, signed or retried, so test those parts against the simulator.
 */
export function fakeAws(answers: Readonly<Record<string, FakeAwsAnswer>> = {}): FakeAwsCall[] {
  const calls: FakeAwsCall[] = [];
  vi.spyOn(base, 'send').mockImplementation(async function (this: Sending, command) {
    const name = command.constructor.name.replace(/Command$/, '');
    const call = { name, region: await this.config.region(), input: command.input };
    calls.push(call);
    const answer = answers[name];
    if (answer === undefined) throw timeoutError(`no answer for ${name} ${JSON.stringify(command.input)}`);
    const given =
      typeof answer === 'function' ? await (answer as (...of: unknown[]) => unknown)(call.input, call) : answer;
    if (given instanceof Error) throw given;
    return given;
  });
  return calls;
}

/** Gives these answers one after the other, and then repeats the last. */
export function answerInTurn(...answers: readonly (object | Error)[]): () => object | Error {
  let nth = 0;
  return () => {
    const answer = answers[Math.min(nth, answers.length - 1)] ?? {};
    nth += 1;
    return answer;
  };
}

/**
 * Builds the SDK's error for an HTTP 400, with which AWS refuses a call. If there were several `attempts`, an earlier
 * one may have taken effect.
 */
export const clientError = (name: string, attempts = 1): Error => answered(name, 400, attempts);
/** Builds the error with which S3 answers a HEAD request for a bucket that is in this other region. */
export const redirect = (region: string): Error =>
  Object.assign(answered('Unknown', 301, 1), { $response: { headers: { 'x-amz-bucket-region': region } } });
/** Builds the SDK's error for an HTTP 500 after four attempts. The call may have taken effect. */
export const serverError = (name = 'InternalFailure'): Error => answered(name, 500, 4);
/** Matches a `timeoutError`. */
export const SILENT = { name: 'TimeoutError' };
/** Builds the SDK's error for a call without an answer. The call may have taken effect. */
export const timeoutError = (words = 'no answer'): Error => Object.assign(new Error(words), { name: 'TimeoutError' });

const answered = (name: string, httpStatusCode: number, attempts: number): Error =>
  Object.assign(new Error(`AWS says ${name}`), { name, $metadata: { httpStatusCode, attempts } });

/** Lists each call's region and command, such as `us-west-2 DescribeServices`. */
export const listCallNames = (calls: readonly FakeAwsCall[]): string[] =>
  calls.map(({ region, name }) => `${region} ${name}`);
/** Lists the inputs of all calls of one command. */
export const listInputs = (calls: readonly FakeAwsCall[], name: string): FakeAwsCall['input'][] =>
  calls.filter((call) => call.name === name).map(({ input }) => input);
