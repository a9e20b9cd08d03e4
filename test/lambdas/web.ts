import { Resolver } from 'node:dns/promises';
import { EventEmitter } from 'node:events';
import https from 'node:https';
import { vi } from 'vitest';

/** The network that `lambdas/aws/web.ts` reaches in a test: the resolvers and the application. */
export interface Net {
  /** Returns the addresses for `resolver name type`, or undefined if the name does not exist. An `Error` is thrown. */
  resolve: (resolver: string, name: string, type: 'A' | 'AAAA' | 'PTR') => readonly string[] | Error | undefined;
  /** Returns the answer at an address. An `Error` is a connection that breaks, and 'silence' one that never answers. */
  ask: (sent: Sent) => Reply | Error | 'silence';
  readonly looked: string[];
  readonly sent: Sent[];
}
export interface Sent {
  readonly method: string;
  /** The address that the request was sent to. */
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly servername: string;
  readonly headers: Readonly<Record<string, string>>;
}
export interface Reply {
  readonly status?: number;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string | string[]>>;
}

/** The answers of resolvers and of the application, which a test sets, and the requests that they have received. */
export const fakeNetwork: Net = { resolve: () => undefined, ask: () => ({ status: 200 }), looked: [], sent: [] };

/** Replaces `https.request`, with only the features that Muster uses. */
function request(options: Sent, answer: (incoming: EventEmitter) => void) {
  const outgoing = new EventEmitter() as EventEmitter & { end(): void; destroy(error: Error): void };
  outgoing.destroy = (error) => void outgoing.emit('error', error);
  outgoing.end = () => {
    fakeNetwork.sent.push(options);
    const reply = fakeNetwork.ask(options);
    if (reply === 'silence') return;
    setImmediate(() => {
      if (reply instanceof Error) {
        outgoing.emit('error', reply);
        return;
      }
      const incoming = Object.assign(new EventEmitter(), { statusCode: reply.status, headers: reply.headers ?? {} });
      answer(incoming);
      for (const part of (reply.body ?? '').match(/.{1,5}/gs) ?? []) incoming.emit('data', Buffer.from(part));
      incoming.emit('end');
    });
  };
  return outgoing;
}

/**
 * Sends DNS queries and HTTPS requests to `fakeNetwork`, until the test's mocks are restored. It clears the recorded
 * requests.
 */
export function stubNetwork(): void {
  fakeNetwork.looked.length = 0;
  fakeNetwork.sent.length = 0;
  vi.spyOn(https, 'request').mockImplementation(request as never);
  const servers = new WeakMap<object, string>();
  vi.spyOn(Resolver.prototype, 'setServers').mockImplementation(function (this: object, [server]: readonly string[]) {
    servers.set(this, server ?? '');
  });
  const look = (type: 'A' | 'AAAA' | 'PTR') =>
    async function (this: object, name: string) {
      const resolver = servers.get(this) ?? '';
      fakeNetwork.looked.push(`${resolver} ${name} ${type}`);
      const found = fakeNetwork.resolve(resolver, name, type);
      if (found instanceof Error) throw found;
      if (found === undefined) throw Object.assign(new Error('queryA ENOTFOUND'), { code: 'ENOTFOUND' });
      return [...found];
    };
  vi.spyOn(Resolver.prototype, 'resolve4').mockImplementation(look('A') as never);
  vi.spyOn(Resolver.prototype, 'resolve6').mockImplementation(look('AAAA') as never);
  vi.spyOn(Resolver.prototype, 'resolvePtr').mockImplementation(look('PTR') as never);
}
