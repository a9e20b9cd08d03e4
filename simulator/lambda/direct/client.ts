import { Agent } from 'node:https';
import { attempt, idempotencyToken, invocationId } from 'simulator:aws';
import { doesIdentityRequireRefresh, isIdentityExpired, memoizeIdentityProvider } from '@smithy/core';
import { ServiceException } from '@smithy/core/client';
import { isServerError, isThrottlingError, isTransientError, StandardRetryStrategy } from '@smithy/core/retry';
import type { AwsCredentialIdentity, Logger, RetryErrorType, RetryStrategyV2, SdkError } from '@smithy/types';
import type { DirectAnswer } from '../../wire.ts';
import type { RequestAgent } from '../modules/connections.ts';
import { FIRST_OF_ENVIRONMENT, NEW_KEY, pass, type Turns, turnsOf } from './turns.ts';

/**
 * In a bundle it stands for the clients and commands of the AWS SDK (plugin.ts): what is sent goes to the simulated
 * world as it is, without HTTP requests, signatures, JSON or XML. Credentials, attempts, pauses, time limits, user agent
 * and errors are the SDK's; the strategies of retrying are its own code.
 */

type Provided<T> = T | (() => Promise<T>);

/** The settings of the SDK that are understood. Any other way of sending (`endpoint`, a handler) is refused. */
interface Settings {
  readonly region?: Provided<string>;
  readonly credentials?: Provided<AwsCredentialIdentity>;
  readonly maxAttempts?: Provided<number>;
  readonly retryStrategy?: RetryStrategyV2;
  readonly requestHandler?: {
    readonly requestTimeout?: number;
    readonly throwOnRequestTimeout?: boolean;
    readonly httpsAgent?: unknown;
  };
  readonly customUserAgent?: string | readonly (readonly [string, string?])[];
  readonly logger?: Logger;
  readonly endpoint?: unknown;
}

const DEFAULT_ATTEMPTS = 3;
/** The SDK's timeout for a silent connection (`defaultSocketTimeout` in the clients' runtimeConfig). */
const SILENCE_MS = 300_000;

const provided = async <T>(value: Provided<T>): Promise<T> =>
  typeof value === 'function' ? (value as () => Promise<T>)() : value;

export class DirectCommand {
  static readonly operation: string = '';
  /** The input's idempotency token members, which the SDK fills in if they are omitted. */
  static readonly tokens: readonly string[] = [];
  /** True if the command's HTTP request would have no body. */
  static readonly bodyless: boolean = false;
  readonly input: Readonly<Record<string, unknown>>;

  constructor(input: Readonly<Record<string, unknown>> = {}) {
    this.input = input;
  }
}

/** Turns of this file's own code: for a call, for the first one of a client and of an environment, and for a key. */
const OWN_TURNS = {
  call: { own: 6, given: 5 },
  first: { own: 2, given: 4 },
  firstOfEnvironment: 1,
  key: 1,
  asked: 2,
} as const;

let isFirst = true;
/** Signing keys that this environment has already made. */
const keys = new Set<string>();
/** The SDK keeps the keys of its last 50 derivations (`getSigningKey` of @smithy/signature-v4). */
const MAX_DERIVATIONS = 50;
const derivations: string[] = [];
const DAY_MS = 86_400_000;

export class DirectClient {
  static readonly service: string = '';
  static readonly clientName: string = '';
  readonly config: Settings;
  readonly #retryStrategy: RetryStrategyV2;
  readonly #credentials: (() => Promise<AwsCredentialIdentity>) | undefined;
  readonly #userAgent: string;
  readonly #agent: RequestAgent;
  /** Until the client's first call has got it ready. */
  #first: Promise<void> | undefined;
  #isReady = false;

  constructor(settings: Settings = {}) {
    const { endpoint, requestHandler, credentials, maxAttempts = DEFAULT_ATTEMPTS } = settings;
    // The region says which of AWS's own endpoints it is.
    if (endpoint !== undefined && !/^https:\/\/[\w.-]+\.amazonaws\.com(\/|$)/.test(String(endpoint)))
      throw new Error('a client with an endpoint of its own has to go over the wire');
    if (requestHandler !== undefined && 'handle' in requestHandler)
      throw new Error('a client with a handler of its own has to go over the wire');
    this.config = settings;
    this.#retryStrategy = settings.retryStrategy ?? new StandardRetryStrategy(() => provided(maxAttempts));
    this.#credentials = memoizeIdentityProvider(credentials, isIdentityExpired, doesIdentityRequireRefresh);
    this.#userAgent = userAgentOf(settings.customUserAgent);
    this.#agent = (requestHandler?.httpsAgent ?? new Agent({ keepAlive: true })) as RequestAgent;
  }

  destroy(): void {}

  async send(command: DirectCommand): Promise<object> {
    const { service } = this.constructor as typeof DirectClient;
    const { operation, tokens, bodyless } = command.constructor as typeof DirectCommand;
    const missing = tokens.filter((name) => command.input[name] === undefined);
    const input =
      missing.length === 0
        ? command.input
        : { ...command.input, ...Object.fromEntries(missing.map((name) => [name, idempotencyToken()])) };
    const region = await provided(this.config.region ?? process.env['AWS_REGION'] ?? '');
    const own = this.#credentials === undefined;
    const turns = turnsOf(service, operation, bodyless, own);
    if (!own) await pass(turns.asked - OWN_TURNS.asked);
    const credentials = await this.#credentials?.();
    await this.#getReady(turns, own);
    await makeKey(`${service} ${region} ${credentials?.accessKeyId} ${Math.floor(Date.now() / DAY_MS)}`);
    const call = { service, operation, input, region, userAgent: this.#userAgent };
    return this.#retry(credentials === undefined ? call : { ...call, credentials });
  }

  /** Waits as long as the SDK takes to make the request, once it has the credentials. */
  async #getReady({ call, first, asked }: Turns, own: boolean): Promise<void> {
    if (!this.#isReady) {
      this.#first ??= this.#become(first - call, own);
      await this.#first;
    }
    await pass(call - asked - OWN_TURNS.call[own ? 'own' : 'given']);
  }

  async #become(turns: number, own: boolean): Promise<void> {
    if (isFirst) await pass(FIRST_OF_ENVIRONMENT - OWN_TURNS.firstOfEnvironment);
    isFirst = false;
    await pass(turns - OWN_TURNS.first[own ? 'own' : 'given']);
    this.#isReady = true;
  }

  /** As the SDK's retryMiddleware. */
  async #retry(call: Parameters<typeof attempt>[0]): Promise<object> {
    const strategy = this.#retryStrategy;
    let token = await strategy.acquireInitialRetryToken('');
    let attempts = 1;
    let totalRetryDelay = 0;
    invocationId();
    for (;;) {
      try {
        const output = await this.#once(call);
        strategy.recordSuccess(token);
        Object.assign(output.$metadata, { attempts, totalRetryDelay });
        return output;
      } catch (thrown) {
        const error = thrown as SdkError;
        try {
          token = await strategy.refreshRetryTokenForRetry(token, { error, errorType: errorType(error) });
        } catch {
          Object.assign(error, { $metadata: { ...error.$metadata, attempts, totalRetryDelay } });
          // The SDK's loggerMiddleware reports a call after its last attempt.
          const { clientName } = this.constructor as typeof DirectClient;
          this.config.logger?.error({ clientName, commandName: `${call.operation}Command`, error });
          throw error;
        }
        attempts = token.getRetryCount() + 1;
        const delay_ms = token.getRetryDelay();
        totalRetryDelay += ((token as Waited).$retryLog?.acquisitionDelay ?? 0) + delay_ms;
        if (delay_ms > 0) await new Promise((resolve) => setTimeout(resolve, delay_ms));
      }
    }
  }

  #once(call: Parameters<typeof attempt>[0]): Promise<Output> {
    const { requestTimeout, throwOnRequestTimeout } = this.config.requestHandler ?? {};
    const throws = throwOnRequestTimeout === true && requestTimeout !== undefined && requestTimeout > 0;
    const limit_ms = throws ? requestTimeout : SILENCE_MS;
    return new Promise((resolve, reject) => {
      const settle = (fn: () => void): void => {
        clearTimeout(timer);
        fn();
      };
      const giveUp = attempt(call, this.#agent, {
        answer: (answer) => settle(() => (answer.result.ok ? resolve(outputOf(answer)) : reject(exceptionOf(answer)))),
        fail: (error) => settle(() => reject(broken(error))),
      });
      const timer = setTimeout(() => {
        giveUp();
        reject(throws ? overdue(limit_ms) : silent(limit_ms));
      }, limit_ms);
    });
  }
}

/** Calls that begin together all make it. */
async function makeKey(key: string): Promise<void> {
  if (keys.has(key)) return;

  derivations.push(key);
  for (const oldest of derivations.splice(0, derivations.length - MAX_DERIVATIONS)) keys.delete(oldest);
  await pass(NEW_KEY - OWN_TURNS.key);
  keys.add(key);
}

interface Waited {
  readonly $retryLog?: { readonly acquisitionDelay: number };
}

interface Output {
  readonly $metadata: object;
}

const metadataOf = ({ status, requestId }: DirectAnswer): object => ({ httpStatusCode: status, requestId });

function outputOf(answer: DirectAnswer): Output {
  return { $metadata: metadataOf(answer), ...(answer.result.ok ? answer.result.output : {}) };
}

function exceptionOf(answer: DirectAnswer): Error {
  if (answer.result.ok) throw new Error('there is no error in an answer');
  const { name, message, fault, retryable, members } = answer.result.error;
  const exception = new ServiceException({ name, message, $fault: fault, $metadata: metadataOf(answer) });
  return Object.assign(exception, members, retryable === undefined ? {} : { $retryable: retryable });
}

/** The SDK's HTTP handler gives these the name of a time limit (node-http-handler, NODEJS_TIMEOUT_ERROR_CODES). */
const AS_TIMEOUT = ['ECONNRESET', 'EPIPE', 'ETIMEDOUT'];

function broken(error: Error & { code?: string }): Error {
  return AS_TIMEOUT.includes(error.code ?? '') ? Object.assign(error, { name: 'TimeoutError' }) : error;
}

function overdue(limit_ms: number): Error {
  const said = `@smithy/node-http-handler - [ERROR] a request has exceeded the configured ${limit_ms} ms requestTimeout.`;
  return Object.assign(new Error(said), { name: 'TimeoutError', code: 'ETIMEDOUT' });
}

function silent(limit_ms: number): Error {
  const said = `@smithy/node-http-handler - the request socket timed out after ${limit_ms} ms of inactivity (service default socket timeout).`;
  return Object.assign(new Error(said), { name: 'TimeoutError' });
}

function errorType(error: SdkError): RetryErrorType {
  if (isThrottlingError(error)) return 'THROTTLING';
  if (isTransientError(error)) return 'TRANSIENT';
  return isServerError(error) ? 'SERVER_ERROR' : 'CLIENT_ERROR';
}

function userAgentOf(custom: Settings['customUserAgent'] = []): string {
  const pairs = typeof custom === 'string' ? [[custom] as const] : custom;
  return ['aws-sdk-js/direct', ...pairs.map((pair) => pair.filter((part) => part !== undefined).join('/'))].join(' ');
}
