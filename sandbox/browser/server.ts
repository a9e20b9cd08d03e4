import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as v from 'valibot';
import { Refused } from '../ports/answer.ts';
import { asSimulated } from '../simulated-words.ts';
import { Act } from './messages.ts';
import type { Stage } from './stage.ts';

/** The static files of the browser UI, keyed by URL path, such as `/` or `/main.js`. */
export type Page = ReadonlyMap<string, { readonly type: string; readonly content: string | Uint8Array }>;

const BODY_BYTES = 64 * 1024;

/** Nothing of another host is loaded, and no script stands in the HTML. */
const HEADERS = {
  'content-security-policy':
    "default-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

/** A report as a page has styles of its own, and may do nothing. */
const OF_FILES = { 'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox" };

/** Serves the browser UI on 127.0.0.1. Resolves with the port, or rejects if the port is in use. */
export async function serve(page: Page, stage: Stage, port: number): Promise<number> {
  const server = createServer((request, response) => {
    answer(page, stage, request, response).catch((error: unknown) => {
      if (response.headersSent) return response.destroy();
      const [status, words] = error instanceof Refused ? [error.status, error.message] : [500, String(error)];
      // The rest of a body that is too long is not read.
      response.writeHead(status, { ...HEADERS, 'content-type': 'text/plain; charset=utf-8', connection: 'close' });
      response.end(`${words}\n`);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(port, '127.0.0.1', resolve);
  });
  return (server.address() as AddressInfo).port;
}

async function answer(page: Page, stage: Stage, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, headers } = request;
  // A page of another site must not reach this server, even if its host name resolves to this machine.
  const { host = '', origin = `http://${host}` } = headers;
  if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(host) || origin !== `http://${host}`)
    throw new Refused(403, 'only pages of this address may send requests');
  const url = URL.parse(request.url ?? '/', 'http://localhost');
  if (url === null) throw new Refused(404, 'that is no path');
  const { pathname, searchParams } = url;
  const file = page.get(pathname);
  const known = file !== undefined || pathname === '/events' || pathname === '/act' || pathname.startsWith('/files/');
  if (!known) throw new Refused(404, `there is no ${pathname}`);
  const wanted = pathname === '/act' ? 'POST' : 'GET';
  if (method !== wanted) throw new Refused(405, `${pathname} takes ${wanted}`);
  if (pathname === '/act') {
    stage.act(actOf(await bodyOf(request)));
    response.writeHead(202, HEADERS).end();
  } else if (pathname === '/events') {
    response.writeHead(200, { ...HEADERS, 'content-type': 'text/event-stream' });
    const close = stage.join(Object.fromEntries(searchParams), (update) => {
      response.write(`data: ${JSON.stringify(update)}\n\n`);
      if (update.ended !== undefined) response.end();
    });
    response.on('close', close);
  } else if (file !== undefined) {
    response.writeHead(200, { ...HEADERS, 'content-type': file.type }).end(file.content);
  } else {
    const posted = stage.file(pathname.slice('/files/'.length));
    if (posted === undefined) throw new Refused(404, `there is no ${pathname}`);
    const type = posted.name.endsWith('.html') ? 'text/html' : 'text/plain';
    const headers = { ...HEADERS, ...OF_FILES, 'content-type': `${type}; charset=utf-8` };
    response.writeHead(200, headers).end(asSimulated(new TextDecoder().decode(posted.content)));
  }
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > BODY_BYTES)
      throw new Refused(413, `the text is too long, because a request may have ${BODY_BYTES / 1024} KB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function actOf(body: string): Act {
  let json: unknown;
  try {
    json = JSON.parse(body);
  } catch {
    throw new Refused(400, 'the body is not JSON');
  }
  const parsed = v.safeParse(Act, json);
  if (parsed.success) return parsed.output;
  throw new Refused(
    400,
    parsed.issues.map((issue) => `${v.getDotPath(issue) ?? 'the body'}: ${issue.message}`).join('; '),
  );
}
