import {
  type Caller,
  type DirectAnswer,
  type DirectCall,
  type DnsAnswer,
  type DnsType,
  type Network,
  NetworkFailure,
  type WireRequest,
  type WireResponse,
} from '../wire.ts';
import type { Gate } from './gate.ts';
import { runAsWorld } from './host-errors.ts';

/**
 * The callbacks of a module. The port calls exactly one of them, or none if the server does not answer or the
 * environment died.
 */
interface Reply<T> {
  readonly answer: (value: T) => void;
  readonly fail: (error: unknown) => void;
}

const hangUp = (): Promise<never> => Promise.reject(new NetworkFailure('ECONNRESET', 'socket hang up'));

/** The network as one environment sees it: every answer comes through its gate. */
export class Port {
  readonly #network: Network;
  readonly #gate: Gate;
  readonly #caller: () => Caller;
  readonly #onEffect: (call: number) => void;
  readonly #drawCpu_ms: () => number;
  #calls = 0;

  /**
   * The port calls `onEffect` when the n-th request since `countFromZero` has had its effect, before it delivers the
   * answer. `drawCpu_ms` returns the CPU time of one request.
   */
  constructor(
    network: Network,
    gate: Gate,
    caller: () => Caller,
    onEffect: (call: number) => void,
    drawCpu_ms: () => number,
  ) {
    this.#network = network;
    this.#gate = gate;
    this.#caller = caller;
    this.#onEffect = onEffect;
    this.#drawCpu_ms = drawCpu_ms;
  }

  countFromZero(): void {
    this.#calls = 0;
  }

  timesOutInHandshake(url: URL): boolean {
    return this.#network.timesOutInHandshake?.(url) ?? false;
  }

  /** Sends a request. Returns a function that aborts it, without undoing any effect that it has had. */
  send(request: Omit<WireRequest, 'signal'>, connection: Connection, reply: Reply<WireResponse>): () => void {
    return this.#carry((signal) => this.#network.send({ ...request, signal }, this.#caller()), connection, reply);
  }

  /** As `send`, for a call that is not made over HTTP. */
  call(call: Omit<DirectCall, 'signal'>, connection: Connection, reply: Reply<DirectAnswer>): () => void {
    return this.#carry((signal) => this.#network.call({ ...call, signal }, this.#caller()), connection, reply);
  }

  #carry<T>(send: (signal: AbortSignal) => Promise<T>, connection: Connection, reply: Reply<T>): () => void {
    this.#gate.work(this.#drawCpu_ms());
    const giveUp = new AbortController();
    let answered = false;
    const forget = this.#gate.onDeath(() => giveUp.abort());
    // A request that the code makes after it has been frozen leaves when it is thawed.
    this.#gate.deliver(() => {
      if (giveUp.signal.aborted) return;
      this.#calls += 1;
      const call = this.#calls;
      const settle = (fn: () => void): void => {
        answered = true;
        forget();
        if (!this.#gate.dead) this.#onEffect(call);
        this.#gate.deliver(fn);
      };
      runAsWorld(() => (connection.isDead ? hangUp() : send(giveUp.signal))).then(
        (response) => {
          if (!giveUp.signal.aborted) connection.keep();
          settle(() => reply.answer(response));
        },
        (error: unknown) => settle(() => reply.fail(error)),
      );
    });
    return () => {
      forget();
      if (!answered) giveUp.abort();
    };
  }

  resolve(name: string, type: DnsType, server: string | undefined, reply: Reply<DnsAnswer>): void {
    this.#gate.deliver(() => {
      const asked = runAsWorld(() => this.#network.resolve(name, type, server, this.#caller()));
      asked.then(
        (answer) => this.#gate.deliver(() => reply.answer(answer)),
        (error: unknown) => this.#gate.deliver(() => reply.fail(error)),
      );
    });
  }
}

/** The connection of one request. */
export interface Connection {
  /** True if the connection died while the function was frozen. The request fails with ECONNRESET and has no effect. */
  readonly isDead: boolean;
  /** Returns the connection to its pool after the response. */
  readonly keep: () => void;
}
