import type { EventEmitter } from 'node:events';
import { OpenList } from '../../open-list.ts';
import type { Connection } from '../port.ts';
import type { Inside } from './inside.ts';

/** The connection of a request without a pool. */
export const UNPOOLED: Connection = { isDead: false, keep: () => undefined };

interface Idle {
  readonly since_ms: number;
  readonly freezes: number;
}

/** Holds idle connections by host and, like Node's agent, reuses the most recent first. Connecting takes no time. */
export class ConnectionPool {
  readonly #inside: Inside;
  #idle = new Map<string, Idle[]>();

  constructor(inside: Inside) {
    this.#inside = inside;
  }

  take(host: string): Connection {
    const { clock, gate, conditions } = this.#inside;
    const idle = this.#idle.get(host) ?? [];
    this.#idle.set(host, idle);
    const last = idle.pop();
    const wasFrozen = last !== undefined && last.freezes < gate.freezes;
    return {
      isDead: wasFrozen && clock.now_ms() - last.since_ms >= conditions.idleConnection_ms,
      keep: () => idle.push({ since_ms: clock.now_ms(), freezes: gate.freezes }),
    };
  }

  clear(): void {
    this.#idle = new Map();
  }
}

/** The members of an HTTP request that an agent uses. */
export interface AgentRequest extends EventEmitter {
  useConnection(connection: Connection): void;
  destroy(error?: Error): unknown;
}

export interface RequestAgent {
  addRequest(request: AgentRequest, options: { readonly host: string }): void;
}

/** `http.Agent`. It has no limit of sockets: every request gets a connection at once. */
export function agentClass(inside: Inside) {
  return class Agent implements RequestAgent {
    readonly options: Readonly<Record<string, unknown>>;
    readonly keepAlive: boolean;
    readonly keepAliveMsecs: number;
    readonly maxSockets: number;
    readonly sockets = {};
    readonly freeSockets = {};
    readonly requests = {};
    readonly #pool = new ConnectionPool(inside);
    readonly #open = new OpenList<AgentRequest>();

    constructor(options: Readonly<Record<string, unknown>> = {}) {
      this.options = options;
      this.keepAlive = options['keepAlive'] === true;
      this.keepAliveMsecs = Number(options['keepAliveMsecs'] ?? 1000);
      this.maxSockets = Number(options['maxSockets'] ?? Number.POSITIVE_INFINITY);
    }

    addRequest(request: AgentRequest, { host }: { readonly host: string }): void {
      this.#open.add(request);
      request.once('close', () => this.#open.delete(request));
      request.useConnection(this.keepAlive ? this.#pool.take(host) : UNPOOLED);
    }

    /** Also ends the requests that are under way, as Node does. */
    destroy(): void {
      this.#pool.clear();
      for (const request of this.#open.list()) request.destroy();
    }
  };
}
