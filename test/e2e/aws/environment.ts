import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { FunctionConfiguration } from '@aws-sdk/client-lambda';
import { STANDBY } from '../shop.ts';

export interface Result {
  readonly payload: string;
  readonly hasFailed: boolean;
}

/** An execution environment: a process of AWS's runtime client, which is frozen between invocations. */
export interface Environment {
  invoke(payload: string): Promise<Result>;
  isAlive(): boolean;
  stop(): void;
}

const formatFailure = (errorType: string, errorMessage: string): Result => ({
  payload: JSON.stringify({ errorType, errorMessage }),
  hasFailed: true,
});

/**
 * Returns when the function has loaded, or its process has ended.
 * `runtime` is the entry point of aws-lambda-ric, and `folder` has the function's unpacked archive.
 */
export async function startEnvironment(
  runtime: string,
  folder: string,
  configuration: FunctionConfiguration,
): Promise<Environment> {
  const { FunctionArn = '', Timeout = 3 } = configuration;
  /** The runtime's request for its next invocation, or undefined if it has ended. */
  let next = createDeferred<ServerResponse | undefined>();
  let result = createDeferred<Result>();
  let isAlive = true;
  const api = createServer({ keepAliveTimeout: 0, requestTimeout: 0 }, async (request, response) => {
    if (request.url?.endsWith('/next')) return next.resolve(response);
    result.resolve({ payload: await text(request).catch(String), hasFailed: request.url?.endsWith('/error') === true });
    response.writeHead(202).end();
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');
  const child = spawnRuntime(runtime, folder, configuration, (api.address() as AddressInfo).port);
  child.on('exit', (code, signal) => {
    isAlive = false;
    result.resolve(formatFailure('Runtime.ExitError', `Runtime exited with ${code ?? signal}`));
    next.resolve(undefined);
    api.close();
  });

  async function invoke(payload: string): Promise<Result> {
    const waiting = await next.promise;
    if (waiting === undefined) return result.promise;
    [next, result] = [createDeferred(), createDeferred()];
    waiting
      .writeHead(200, {
        'content-type': 'application/json',
        'content-length': Buffer.byteLength(payload),
        'lambda-runtime-aws-request-id': randomUUID(),
        'lambda-runtime-invoked-function-arn': FunctionArn,
        'lambda-runtime-deadline-ms': Date.now() + Timeout * 1000,
      })
      .end(payload);
    child.kill('SIGCONT');
    const limit = setTimeout(() => {
      result.resolve(formatFailure('Sandbox.Timedout', `Task timed out after ${Timeout} seconds`));
      child.kill('SIGKILL');
    }, Timeout * 1000);
    await Promise.all([result.promise, next.promise]);
    clearTimeout(limit);
    child.kill('SIGSTOP');
    return result.promise;
  }
  await next.promise;
  return { invoke, isAlive: () => isAlive, stop: () => child.kill('SIGKILL') };
}

function createDeferred<T>(): { readonly promise: Promise<T>; readonly resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => {};
  const promise = new Promise<T>((given) => {
    resolve = given;
  });
  return { promise, resolve };
}

function spawnRuntime(
  runtime: string,
  folder: string,
  configuration: FunctionConfiguration,
  port: number,
): ChildProcess {
  const { FunctionName = '', MemorySize = 128, Handler, Runtime, Environment } = configuration;
  const log = openSync(`${FunctionName}.log`, 'a');
  const flags = [
    '--no-experimental-require-module',
    '--no-experimental-detect-module',
    `--max-old-space-size=${Math.floor(MemorySize * 0.9)}`,
  ];
  const child = spawn(process.execPath, [...flags, runtime], {
    cwd: folder,
    // Its own session: the kernel hangs up a process group with frozen members when the shell that started it ends.
    detached: true,
    stdio: ['ignore', log, log],
    env: {
      ...Environment?.Variables,
      TZ: ':UTC',
      LAMBDA_TASK_ROOT: folder,
      _HANDLER: Handler,
      AWS_REGION: STANDBY,
      AWS_DEFAULT_REGION: STANDBY,
      AWS_EXECUTION_ENV: `AWS_Lambda_${Runtime}`,
      AWS_LAMBDA_RUNTIME_API: `127.0.0.1:${port}`,
      AWS_LAMBDA_LOG_FORMAT: 'JSON',
      AWS_LAMBDA_FUNCTION_NAME: FunctionName,
      AWS_LAMBDA_FUNCTION_VERSION: '$LATEST',
      AWS_LAMBDA_FUNCTION_MEMORY_SIZE: String(MemorySize),
      AWS_LAMBDA_LOG_GROUP_NAME: `/aws/lambda/${FunctionName}`,
      AWS_LAMBDA_LOG_STREAM_NAME: 'e2e',
      AWS_EC2_METADATA_DISABLED: 'true',
      // The key tells the front which function calls.
      AWS_ACCESS_KEY_ID: FunctionName,
      AWS_SECRET_ACCESS_KEY: 'example',
      AWS_SESSION_TOKEN: 'example',
      AWS_ENDPOINT_URL: 'https://127.0.0.1',
      NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
    },
  });
  closeSync(log);
  return child;
}
