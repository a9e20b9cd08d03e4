import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import dnsPacket from 'dns-packet';
import type { World } from '../../sandbox/world/world.ts';
import type { Caller } from '../../simulator/wire.ts';
import { AWS_HOST_SUFFIX, DEFAULT_RESOLVER_LABEL, LOOPBACK } from './protocol.ts';

export interface Destination {
  readonly region: string;
  /** Only a load balancer has an address. */
  readonly address?: string;
}

/** What the ports of all processes share. */
export interface SharedNetwork {
  readonly world: World;
  readonly certificate: { readonly key: Buffer; readonly cert: Buffer };
  readonly destinationsBySource: ReadonlyMap<string, Destination>;
  isUnanswered(name: string): boolean;
}

/** The process that uses the ports. */
interface PortClient {
  getCaller(): Caller;
  /** Returns how far its computing has carried it ahead of the world's clock. */
  getLead_ms(): number;
  /** Must be called whenever something arrives from the process, and before anything is sent to it. */
  recordActivity(): void;
}

export interface Ports {
  readonly httpsPort: number;
  readonly dnsPort: number;
  close(): void;
}

const ROUND_TRIP_MS = { sameRegion: 1, otherRegion: 55, slack: 10 };
const NXDOMAIN = 3;
/** Real time must end nothing on a busy machine. */
const NO_TIMEOUTS = { keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0, handshakeTimeout: 3_600_000 };

/** Serves the simulated world to one process on loopback, with real TLS and DNS packets. */
export async function openPorts(network: SharedNetwork, client: PortClient): Promise<Ports> {
  const travel = async ({ remoteAddress = '' }: net.Socket, roundTrips: number): Promise<void> => {
    const region = network.destinationsBySource.get(remoteAddress)?.region;
    const distance = region === client.getCaller().region ? 'sameRegion' : region ? 'otherRegion' : 'slack';
    client.recordActivity();
    await network.world.clock.sleep(client.getLead_ms() + roundTrips * ROUND_TRIP_MS[distance]);
    client.recordActivity();
  };
  const web = https.createServer({ ...network.certificate, ...NO_TIMEOUTS, ecdhCurve: 'X25519' }, (request, response) =>
    travel(request.socket, 1)
      .then(() => forwardRequest(network, client, request, response))
      .catch(() => {
        client.recordActivity();
        response.destroy();
      }),
  );
  for (const progress of ['keylog', 'secureConnection']) web.on(progress, () => client.recordActivity());
  const tcp = net.createServer({ pauseOnConnect: true, noDelay: true }, async (socket) => {
    socket.on('error', () => socket.destroy());
    await travel(socket, 2);
    web.emit('connection', socket);
  });
  let isOpen = true;
  const udp = createSocket({ type: 'udp4', recvBufferSize: 8_000_000 }, async (packet, peer) => {
    client.recordActivity();
    const reply = await answerQuestion(network, client.getCaller(), packet);
    client.recordActivity();
    if (isOpen && reply !== undefined) udp.send(reply, peer.port, LOOPBACK);
  });
  await once(tcp.listen({ port: 0, host: LOOPBACK, backlog: 4096 }), 'listening');
  await new Promise<void>((resolve) => udp.bind(0, LOOPBACK, resolve));
  const close = (): void => {
    isOpen = false;
    tcp.close();
    udp.close();
  };
  return { httpsPort: (tcp.address() as AddressInfo).port, dnsPort: udp.address().port, close };
}

async function forwardRequest(
  { world, destinationsBySource }: SharedNetwork,
  client: PortClient,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { servername, remoteAddress = '' } = request.socket as TLSSocket;
  const abandoned = new AbortController();
  response.on('close', () => response.writableFinished || abandoned.abort());
  const host = destinationsBySource.get(remoteAddress)?.address ?? request.headers.host;
  const wireRequest = {
    method: request.method ?? 'GET',
    url: new URL(`https://${host}${request.url}`),
    headers: request.headers as Record<string, string>,
    body: new Uint8Array(Buffer.concat(await request.toArray())),
    signal: abandoned.signal,
  };
  const { status, headers, body } = await (String(servername).endsWith(AWS_HOST_SUFFIX)
    ? world.endpoint.handle(wireRequest, client.getCaller())
    : world.network.send(wireRequest, client.getCaller()));
  client.recordActivity();
  const date = new Date(world.clock.now_ms()).toUTCString();
  response.writeHead(status, { 'content-length': body.length, date, ...headers }).end(body);
}

async function answerQuestion(network: SharedNetwork, caller: Caller, packet: Buffer): Promise<Buffer | undefined> {
  const { id, questions = [] } = dnsPacket.decode(packet);
  const { name: labelledName = '', type } = questions[0] ?? {};
  if (type !== 'A' && type !== 'AAAA' && type !== 'NS') throw new Error(`the benchmark serves no ${type} records`);
  const [, name = '', serverLabel = ''] = /^(.*)\.([^.]+)$/.exec(labelledName.toLowerCase()) ?? [];
  if (network.isUnanswered(name)) return undefined;
  const server = serverLabel === DEFAULT_RESOLVER_LABEL ? undefined : serverLabel.replaceAll('-', '.');
  const answer = await network.world.network.resolve(name, type, server, caller).catch(() => undefined);
  return dnsPacket.encode({
    type: 'response',
    id,
    flags: dnsPacket.RECURSION_DESIRED | dnsPacket.RECURSION_AVAILABLE | (answer === undefined ? NXDOMAIN : 0),
    questions,
    answers: (answer?.addresses ?? []).map((data) => ({ type, name: labelledName, data })),
  });
}
