import type { Caller } from '../wire.ts';

/** The request that is about to be served, as passed to a scenario's fault rules. */
export interface FaultPoint {
  readonly region: string;
  readonly service: string;
  readonly action: string;
  /** The decoded input. Empty when the request could not be decoded. */
  readonly input: Readonly<Record<string, unknown>>;
  readonly caller: Caller;
}

/** The simulated outcome of a request. Half of the latency passes before the call takes effect, half after. */
export type Fault =
  | { readonly kind: 'answer'; readonly latency_ms: number }
  /** The call has no effect and gets no response, so the client waits until its timeout. */
  | { readonly kind: 'hang'; readonly latency_ms: number }
  | { readonly kind: 'refuse-connection'; readonly latency_ms: number }
  /** The call has no effect, and the client gets an error. */
  | ({ readonly kind: 'error'; readonly latency_ms: number } & FaultError)
  /** The call has its effect, but the client gets no response. */
  | { readonly kind: 'effect-then-hang'; readonly latency_ms: number }
  /** The call has its effect, but the client gets an error. */
  | ({ readonly kind: 'effect-then-error'; readonly latency_ms: number } & FaultError);

interface FaultError {
  readonly code: string;
  readonly message: string;
  readonly status: number;
}

export type FaultRule = (at: FaultPoint) => Fault;

/** One call, recorded once: when it was answered or when its client gave up. */
export interface CallRecord {
  /** When the request arrived. */
  readonly at_ms: number;
  readonly region: string;
  readonly service: string;
  /** Empty when the request names no operation that the service has. */
  readonly action: string;
  readonly input: Readonly<Record<string, unknown>>;
  /** `ok`, the error's code, `ECONNREFUSED`, or `NoAnswer`: the client gave up, or still waits. */
  readonly outcome: string;
  readonly latency_ms: number;
  readonly caller: Caller;
  /** Empty for an in-process call. */
  readonly userAgent: string;
}
