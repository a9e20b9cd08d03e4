import type { Clock } from '../clock.ts';
import type { Random } from '../random.ts';
import {
  type Caller,
  type DirectAnswer,
  type DirectCall,
  NetworkFailure,
  type WireRequest,
  type WireResponse,
} from '../wire.ts';
import { directError, directInput, directOutput } from './direct.ts';
import type { CallRecord, Fault, FaultPoint, FaultRule } from './faults.ts';
import { isKnownRegion } from './places.ts';
import type { Rates } from './rates.ts';
import { Recorder } from './recorder.ts';
import { AwsError, type Call, type Service } from './service.ts';
import { identify, type KnownIdentities, SAYS_STALE, type Stale, signerOf } from './signer.ts';
import type { StaleReads } from './stale-reads.ts';
import { type Address, addressOf, addressOfHost, scopeOf } from './wire/address.ts';
import { type OpenedRequest, openRequest, writeOutput } from './wire/codec.ts';
import { foreignError, writeError } from './wire/errors.ts';
import { modelOf, type OperationModel, type ServiceModel } from './wire/model.ts';
import { nameMalformed, validateInput } from './wire/validate.ts';

interface EndpointOptions {
  readonly services: readonly Service[];
  readonly clock: Clock;
  readonly random: Random;
  readonly accountId: string;
  /** Regions that exist although places.ts lacks them. */
  readonly newRegions?: readonly string[] | undefined;
  /** The services of the other accounts. An account sees its own resources only. */
  readonly others?: ReadonlyMap<string, readonly Service[]>;
  /** If left out, every request is made in `accountId`, whatever its access key. */
  readonly identities?: KnownIdentities;
  /** Without a rule every request is answered at once. */
  readonly faults?: FaultRule;
  /** If left out, AWS throttles no call. */
  readonly rates?: Rates;
  /** If left out, every read shows the newest state. */
  readonly staleReads?: StaleReads;
  readonly onCall?: (record: CallRecord) => void;
  /** Called when a call reaches its service, whatever its result. */
  readonly onArrival?: (at: FaultPoint) => void;
  /** A call has had its effect, at this very instant; its caller does not know yet. */
  readonly onEffect?: (at: FaultPoint) => void;
}

export interface Endpoint {
  /**
   * Serves an HTTP request. Rejects with NetworkFailure when the connection is refused, and never settles when the
   * server does not answer. A request that was sent takes effect even if the client gives up first.
   */
  handle(request: WireRequest, caller: Caller): Promise<WireResponse>;
  /** Like `handle`, but for an SDK call that was not serialised into an HTTP request. */
  call(call: DirectCall, caller: Caller): Promise<DirectAnswer>;
  /** Returns the host name that the SDK would send the call to. Throws for a service that no account has. */
  hostOf(call: DirectCall): string;
  /**
   * Calls an operation in process, without serialisation. Faults and call records apply as for `handle`. Rejects with
   * AwsError or NetworkFailure.
   */
  invoke(
    region: string,
    serviceId: string,
    action: string,
    input: object,
    caller: Caller,
    signal?: AbortSignal,
  ): Promise<object>;
  /** Records the calls that are still open: no answer came, and the client has not given up. */
  flush(): void;
}

/** A decoded call, ready to run. */
interface Prepared {
  readonly served: Served;
  readonly action: string;
  readonly region: string;
  readonly input: Readonly<Record<string, unknown>>;
  /** Set when the operation does not accept the input; answered at the instant of the effect, like any other error. */
  readonly refusal: unknown;
  readonly caller: Caller;
  readonly userAgent: string;
  readonly signal: AbortSignal | undefined;
}

interface Served {
  readonly service: Service;
  readonly model: ServiceModel;
  readonly random: Random;
}

type Outcome =
  | { readonly kind: 'output'; readonly output: object }
  | { readonly kind: 'error'; readonly error: AwsError; readonly status?: number };

const ANSWER_AT_ONCE: Fault = { kind: 'answer', latency_ms: 0 };

export function createEndpoint(options: EndpointOptions): Endpoint {
  const { clock, accountId } = options;
  const random = options.random.split('aws');
  const requestIds = random.split('request-ids');
  const servedBy = (services: readonly Service[], draws: Random): readonly Served[] =>
    services.map((service) => ({ service, model: modelOf(service), random: draws.split(service.id) }));
  const accounts = new Map<string, readonly Served[]>([[accountId, servedBy(options.services, random)]]);
  for (const [id, services] of options.others ?? []) accounts.set(id, servedBy(services, random.split(id)));
  const servedTo = ({ role }: Caller): readonly Served[] => accounts.get(role?.accountId ?? accountId) ?? [];
  const recorder = new Recorder(clock, options.onCall);

  const effect = async (prepared: Prepared, end: (outcome: string) => void): Promise<Outcome> => {
    const { served: target, action, input, region, caller } = prepared;
    try {
      if (prepared.refusal !== undefined) throw prepared.refusal;
      const operation = target.service.operations[action];
      if (operation === undefined) throw notSimulated(target.service.id, action);
      const account = caller.role?.accountId ?? accountId;
      options.rates?.take({ account, region, service: target.service.id }, action, input);
      const call: Call = { clock, random: target.random, accountId: account, region, caller };
      const { staleReads } = options;
      const output =
        staleReads === undefined ? operation(input, call) : staleReads.run(target.service, action, input, call);
      const done: Outcome = { kind: 'output', output: await output };
      options.onEffect?.({ region, service: target.service.id, action, input, caller });
      return done;
    } catch (error) {
      if (error instanceof AwsError) return { kind: 'error', error };
      end('SandboxDefect'); // a bug of the sandbox must surface, not look like an answer of AWS
      throw error;
    }
  };

  const serve = async (prepared: Prepared): Promise<Outcome> => {
    const { region, action, input, caller } = prepared;
    const service = prepared.served.service.id;
    const at: FaultPoint = { region, service, action, input, caller };
    const fault = options.faults?.(at) ?? ANSWER_AT_ONCE;
    options.onArrival?.(at);
    const end = recorder.begin(
      { region, service, action, input, caller, userAgent: prepared.userAgent },
      prepared.signal,
    );
    const pause = async (): Promise<void> => {
      if (fault.latency_ms > 0) await clock.sleep(fault.latency_ms / 2);
    };
    await pause();
    if (fault.kind === 'hang') return never();
    const takesEffect = fault.kind !== 'error' && fault.kind !== 'refuse-connection';
    const outcome = takesEffect ? await effect(prepared, end) : undefined;
    if (fault.kind === 'effect-then-hang') return never();
    await pause();
    if (fault.kind === 'refuse-connection') {
      end('ECONNREFUSED');
      throw new NetworkFailure('ECONNREFUSED', `connect ECONNREFUSED ${service}.${region}.amazonaws.com:443`);
    }
    const answer = outcome === undefined || fault.kind === 'effect-then-error' ? faultOutcome(fault) : outcome;
    end(answer.kind === 'output' ? 'ok' : answer.error.code);
    return answer;
  };

  const handle = async (request: WireRequest, caller: Caller): Promise<WireResponse> => {
    const requestId = requestIds.uuid();
    const response = await answer(request, caller, requestId);
    const headers = { ...response.headers, date: new Date(clock.now_ms()).toUTCString() };
    return request.method === 'HEAD' ? { ...response, headers, body: new Uint8Array() } : { ...response, headers };
  };

  const isRegion = (name: string): boolean => isKnownRegion(name) || options.newRegions?.includes(name) === true;

  const answer = async (request: WireRequest, from: Caller, requestId: string): Promise<WireResponse> => {
    const address = addressOf(request);
    const signer = signerOf(options, request, from);
    const { caller } = signer;
    const stale = address === undefined || isRegion(address.region) ? signer.stale : 'misplaced';
    const target = address === undefined ? undefined : select(servedTo(caller), address, request);
    if (address === undefined || target === undefined) return foreignError(refuse(address), request, requestId);
    const userAgent = request.headers['user-agent'] ?? request.headers['x-amz-user-agent'] ?? '';
    const prepared = { served: target, region: address.region, caller, userAgent, signal: request.signal };
    const opened = open(target.model, request, address);
    if (opened instanceof AwsError) {
      const outcome = await serve({ ...prepared, action: '', input: {}, refusal: opened });
      return outcome.kind === 'error' ? writeError(target.model, outcome.error, requestId, outcome.status) : never();
    }
    const { operation } = opened;
    const read = readInput(target.model, opened);
    const refusal = stale === undefined ? read.refusal : staleKey(target.model, stale);
    const outcome = await serve({ ...prepared, action: operation.name, ...read, refusal });
    if (outcome.kind === 'output') return writeOutput(target.model, operation, outcome.output, requestId);
    return writeError(target.model, outcome.error, requestId, outcome.status);
  };

  const call = async (direct: DirectCall, from: Caller): Promise<DirectAnswer> => {
    const requestId = requestIds.uuid();
    const { service: id, operation: name, credentials, userAgent, signal } = direct;
    const { caller, stale } = identify(options, credentials?.accessKeyId, credentials?.sessionToken, from);
    const target = servedTo(caller).find(({ service }) => service.id === id);
    const operation = target?.model.operations.get(name);
    const region = addressOfHost(hostOf(direct))?.region;
    if (target === undefined || operation === undefined || region === undefined)
      throw new Error(`The sandbox has no operation ${id}:${name} in ${region}.`);
    const { model } = target;
    const read = readInput(model, { operation, readInput: () => directInput(model, operation, direct.input) });
    const refusal = stale === undefined ? read.refusal : staleKey(model, stale);
    const prepared = { served: target, region, caller, userAgent, signal, action: name, ...read, refusal };
    const outcome = await serve(prepared);
    if (outcome.kind === 'output') {
      const output = directOutput(operation, outcome.output);
      return { status: operation.http?.[2] ?? 200, requestId, result: { ok: true, output } };
    }
    const { status, error } = directError(model, operation, outcome.error, outcome.status);
    return { status, requestId, result: { ok: false, error } };
  };

  const hostOf = ({ service: id, region, input }: DirectCall): string => {
    for (const served of accounts.values()) {
      const found = served.find(({ service }) => service.id === id);
      const bucket = input['Bucket'];
      if (found !== undefined) return found.model.hostOf(region, typeof bucket === 'string' ? bucket : undefined);
    }
    throw new Error(`The sandbox has no service ${id}.`);
  };

  const invoke: Endpoint['invoke'] = async (region, serviceId, action, input, caller, signal) => {
    const target = servedTo(caller).find(({ service }) => service.id === serviceId);
    const operation = target?.model.operations.get(action);
    if (target === undefined || operation === undefined)
      throw new Error(`The sandbox has no operation ${serviceId}:${action}.`);
    const checked = checkInput(target.model, operation, structuredClone(input) as Record<string, unknown>);
    const outcome = await serve({ served: target, action, region, caller, userAgent: '', signal, ...checked });
    if (outcome.kind === 'error') throw outcome.error;
    return structuredClone(outcome.output);
  };

  return { handle, call, hostOf, invoke, flush: () => recorder.flush() };
}

/** Each family of services has its own code (API references, "Common errors"; S3, "Error responses"). */
function staleKey({ id, protocol }: ServiceModel, stale: Stale): AwsError {
  const json = protocol.startsWith('awsJson') || protocol === 'restJson1';
  if (stale === 'forged' || stale === 'misplaced') {
    return new AwsError(json ? 'InvalidSignatureException' : 'SignatureDoesNotMatch', SAYS_STALE[stale]);
  }
  if (stale === 'expired') {
    return new AwsError(json ? 'ExpiredTokenException' : 'ExpiredToken', SAYS_STALE.expired);
  }
  const query = id === 's3' ? 'InvalidAccessKeyId' : 'InvalidClientTokenId';
  return new AwsError(json ? 'UnrecognizedClientException' : query, SAYS_STALE.unknown);
}

/**
 * Two services may share a signing name. The target header tells Application Auto Scaling from Auto Scaling, and S3
 * Control names an account in each request.
 */
function select(served: readonly Served[], address: Address, request: WireRequest): Served | undefined {
  const isControl = address.signingName === 's3' && request.headers['x-amz-account-id'] !== undefined;
  if (isControl || address.signingName === 's3-control')
    return served.find(({ service }) => service.id === 's3-control');
  const target = (request.headers['x-amz-target'] ?? '').split('.')[0];
  const named = served.filter(({ model }) => model.signingName === address.signingName);
  const shared = address.signingName === 'autoscaling' ? served.filter(({ model }) => model.target === target) : [];
  return shared[0] ?? named.find(({ model }) => model.target === target) ?? named[0];
}

function open(model: ServiceModel, request: WireRequest, address: Address): OpenedRequest | AwsError {
  try {
    if (scopeOf(request) === undefined) throw unsigned(model);
    return openRequest(model, request, address.bucket);
  } catch (error) {
    const named = nameMalformed(model, error);
    if (named instanceof AwsError) return named;
    throw named;
  }
}

function readInput(
  model: ServiceModel,
  { operation, readInput: read }: OpenedRequest,
): Pick<Prepared, 'input' | 'refusal'> {
  try {
    return checkInput(model, operation, read());
  } catch (error) {
    if (error instanceof AwsError) return { input: {}, refusal: error };
    throw error;
  }
}

function checkInput(
  model: ServiceModel,
  operation: OperationModel,
  input: Record<string, unknown>,
): Pick<Prepared, 'input' | 'refusal'> {
  try {
    validateInput(model, operation.input, input);
    return { input, refusal: undefined };
  } catch (refusal) {
    return { input, refusal };
  }
}

function notSimulated(service: string, action: string): AwsError {
  return new AwsError('NotImplemented', `The sandbox does not simulate ${service}:${action}.`);
}

function unsigned(model: ServiceModel): AwsError {
  if (model.id === 's3') return new AwsError('AccessDenied', 'Access Denied');
  return new AwsError('MissingAuthenticationToken', 'Request is missing Authentication Token');
}

function refuse(address: Address | undefined): AwsError {
  if (address === undefined)
    return new AwsError('MissingAuthenticationToken', 'Request is missing Authentication Token');
  return new AwsError('NotImplemented', `The sandbox does not simulate the service ${address.signingName}.`);
}

function faultOutcome(fault: Fault): Outcome {
  if (fault.kind !== 'error' && fault.kind !== 'effect-then-error')
    throw new Error(`A fault of kind ${fault.kind} answers nothing.`);
  return { kind: 'error', error: new AwsError(fault.code, fault.message), status: fault.status };
}

function never(): Promise<never> {
  return new Promise(() => undefined);
}
