import dns from 'node:dns';
import { closeSync, openSync } from 'node:fs';
import https from 'node:https';
import net, { type LookupFunction } from 'node:net';
import tls from 'node:tls';
import {
  AWS_HOST_SUFFIX,
  DEFAULT_RESOLVER_LABEL,
  getSourceForAddress,
  getSourceForName,
  LOOPBACK,
  type RuntimeSettings,
} from '../protocol.ts';
import { counters, sampleDescriptors } from './usage.ts';

type IsLost = (nameOrAddress: string) => boolean;
type ConnectArguments = [options: tls.ConnectionOptions, onConnect?: () => void];

/** By default, glibc sends a question twice and waits 5 s each time (resolv.conf(5)). */
const HANGING_LOOKUP_MS = 10_000;

/** Sends every connection and DNS question of this process to the benchmark's ports on loopback. */
export function redirectNetwork(settings: RuntimeSettings, isLost: IsLost): void {
  // One certificate serves all names. Its signature is still verified.
  Object.assign(tls, { checkServerIdentity: () => undefined });
  Object.assign(dns, { lookup: createLookup(isLost) });
  nameAwsHosts();
  redirectConnections(settings, isLost);
  redirectResolvers(settings);
}

/** Gives each service and region its own name and pool of connections, although all have the same endpoint here. */
function nameAwsHosts(): void {
  const request = new Proxy(https.request, {
    apply(target, self, args: { headers?: Record<string, string>; servername?: string }[]) {
      const options = args.find((argument) => argument?.headers);
      const signature = options?.headers?.['authorization'] ?? options?.headers?.['Authorization'] ?? '';
      const [, region, service] = /Credential=[^/]+\/\d+\/([^/]+)\/([^/]+)/.exec(signature) ?? [];
      if (options && service) options.servername = `${service}.${region}${AWS_HOST_SUFFIX}`;
      counters.requests += 1;
      return Reflect.apply(target, self, args);
    },
  });
  Object.assign(https, { request });
}

/** Models getaddrinfo in libuv: lookups queue for half of the threads, and nothing cancels one. */
function createLookup(isLost: IsLost): LookupFunction {
  let freeThreads = Math.ceil(Number(process.env['UV_THREADPOOL_SIZE'] ?? 4) / 2);
  const queue: (() => void)[] = [];
  const serveQueue = (): void => {
    while (freeThreads > 0 && queue.length > 0) queue.shift()?.();
  };
  return (name, _options, callback) => {
    queue.push(() => {
      if (!isLost(name)) return callback(null, LOOPBACK, 4);
      freeThreads -= 1;
      counters.hangingLookups += 1;
      setTimeout(() => {
        freeThreads += 1;
        callback(Object.assign(new Error(`getaddrinfo EAI_AGAIN ${name}`), { code: 'EAI_AGAIN' }), '');
        serveQueue();
      }, HANGING_LOOKUP_MS);
    });
    process.nextTick(serveQueue);
  };
}

function redirectConnections({ httpsPort, regions }: RuntimeSettings, isLost: IsLost): void {
  net.Socket.prototype.connect = new Proxy(net.Socket.prototype.connect, {
    apply(connect, socket: net.Socket, args: ConnectArguments | [ConnectArguments]) {
      const [{ host = '', servername, lookup: ownLookup }, onConnect] = args.flat() as ConnectArguments;
      const isAddress = net.isIP(host) !== 0;
      const destination = isAddress ? host : servername || host;
      const lookup: LookupFunction = (_name, options, callback) => {
        const proceed = (error: Error | null): void => {
          if (socket.destroyed) return;
          if (error === null && isLost(destination)) dropPackets(socket);
          else callback(error, LOOPBACK, 4);
          sampleDescriptors();
        };
        if (isAddress) process.nextTick(proceed, null);
        else (ownLookup ?? (dns.lookup as LookupFunction))(destination, options, proceed);
      };
      socket.once('error', ({ code }: NodeJS.ErrnoException) => {
        if (code === 'EMFILE') counters.emfileErrors += 1;
      });
      const localAddress = isAddress ? getSourceForAddress(host) : getSourceForName(destination, regions);
      const redirected = { host: 'localhost', family: 4, port: httpsPort, localAddress, lookup };
      return Reflect.apply(connect, socket, [redirected, onConnect]);
    },
  });
}

/** A connection whose packets are dropped occupies a descriptor, and is never established. */
function dropPackets(socket: net.Socket): void {
  try {
    const descriptor = openSync('/dev/null', 'r');
    socket.once('close', () => closeSync(descriptor));
  } catch (error) {
    socket.destroy(error as Error);
  }
}

/** Each question names the server that it was meant for in an added last label. */
function redirectResolvers({ dnsPort }: RuntimeSettings): void {
  class Resolver extends dns.promises.Resolver {
    constructor() {
      // c-ares counts real time, which must end no question on a busy machine.
      super({ timeout: 600_000, maxTimeout: 600_000, tries: 20 });
      this.setServers([`${LOOPBACK}:${dnsPort}`]);
      let serverLabel = DEFAULT_RESOLVER_LABEL;
      this.setServers = ([server = '']) => {
        serverLabel = server.replaceAll('.', '-');
      };
      for (const method of ['resolve4', 'resolve6', 'resolveNs'] as const) {
        const resolve = this[method];
        const resolveWithLabel = (name: string, ...rest: unknown[]): unknown => {
          const answer = Reflect.apply(resolve, this, [`${name.replace(/\.$/, '')}.${serverLabel}`, ...rest]);
          sampleDescriptors();
          return answer;
        };
        Object.assign(this, { [method]: resolveWithLabel });
      }
    }
  }
  Object.assign(dns.promises, { Resolver });
}
