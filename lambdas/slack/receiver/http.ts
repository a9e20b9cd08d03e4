import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';

export interface OutgoingRequest {
  readonly method: 'POST';
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly text: string;
}

const MAX_RESPONSE_BYTES = 1_000_000;

/**
 * Uses node:https, because the first call of `fetch` takes 36 ms longer to prepare. Each call opens a connection of its
 * own. A connection that was kept while the environment was frozen may be dead, and then Muster could not tell what
 * arrived.
 */
export function sendHttp(outgoing: OutgoingRequest, signal: AbortSignal): Promise<HttpResponse> {
  const { request } = outgoing.url.protocol === 'http:' ? http : https;
  const headers = { ...outgoing.headers, 'content-length': String(Buffer.byteLength(outgoing.body)) };
  return new Promise((resolve, reject) => {
    const options = { method: outgoing.method, headers, agent: false, signal } as const;
    const clientRequest = request(outgoing.url, options, (incoming) => {
      const { statusCode = 0, headers } = incoming;
      readBody(incoming).then((body) => resolve({ status: statusCode, headers, text: body }), reject);
    });
    clientRequest.on('error', reject);
    clientRequest.end(outgoing.body);
  });
}

async function readBody(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let byteCount = 0;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    byteCount += chunk.length;
    if (byteCount > MAX_RESPONSE_BYTES) throw new Error(`the answer has more than ${MAX_RESPONSE_BYTES} bytes`);
  }
  return Buffer.concat(chunks).toString('utf8');
}
