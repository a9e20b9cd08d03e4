import { createHmac } from 'node:crypto';
import { vi } from 'vitest';
import type { Credentials, MusterConnection } from '../../client/connection.ts';
import { runRemoteCommand } from '../../client/run.ts';
import type { CliResponse, InboundRequest, SignedRequest, SubmissionResponse } from '../../core/slack/inbound.ts';
import { isSignedWith } from '../../simulator/aws/wire/signature.ts';
import { fakeAws } from './aws.ts';
import type { MemoryLedger } from './memory-ledger.ts';
import { tableOf } from './table.ts';

/** Both ways into Muster without a world around them: STS, Slack's Web API and Lambda as they answer, and nothing else. */
const SIGNING_SECRET = 'a-signing-secret-of-slack-000000';

/** Who has which keys in AWS: access key id -> the rest. */
export type Keys = Readonly<Record<string, Credentials & { readonly arn: string }>>;

/** As STS answers `GetCallerIdentity`: only to a signature that was made with the key, of this very request. */
function answerOfSts(keys: Keys, init: RequestInit): Response {
  const headers = init.headers as Record<string, string>;
  const [, id = ''] = /Credential=([^/]+)\//.exec(headers['authorization'] ?? '') ?? [];
  const { secretAccessKey, sessionToken, arn } = keys[id] ?? {};
  const url = new URL(`https://${headers['host']}/`);
  const body = new TextEncoder().encode(String(init.body));
  const isOwn =
    secretAccessKey !== undefined &&
    headers['x-amz-security-token'] === sessionToken &&
    isSignedWith(secretAccessKey, { method: 'POST', url, headers, body });
  return isOwn
    ? new Response(`<GetCallerIdentityResponse><Arn>${arn}</Arn></GetCallerIdentityResponse>`)
    : new Response('<ErrorResponse><Code>SignatureDoesNotMatch</Code></ErrorResponse>', { status: 403 });
}

/** `guests`: Slack users who are guests; everybody else is a member of the team and of every group. */
export function playNetwork(keys: Keys, team = '', users: readonly string[] = [], guests: readonly string[] = []) {
  return vi.spyOn(globalThis, 'fetch').mockImplementation(async (to, init = {}) => {
    const { host, pathname } = new URL(String(to));
    if (host.startsWith('sts.')) return answerOfSts(keys, init);
    if (pathname === '/api/usergroups.users.list') return Response.json({ ok: true, users });
    if (pathname !== '/api/users.info') throw new Error(`no answer at ${host}${pathname}`);
    const id = new URLSearchParams(String(init.body)).get('user') ?? '';
    const user = { id, team_id: team, deleted: false, is_restricted: guests.includes(id) };
    return Response.json({ ok: true, user });
  });
}

type Handler = (inbound: InboundRequest) => Promise<SubmissionResponse | CliResponse>;

/** Lambda, Secrets Manager and the ledger's table, for the function URL and the function behind it. */
export const playFunctions = (approve: Handler, ledger: MemoryLedger) =>
  fakeAws({
    ...tableOf(ledger),
    GetSecretValue: { SecretString: SIGNING_SECRET },
    Invoke: async ({ Payload }: { readonly Payload: Uint8Array }) => ({
      Payload: Buffer.from(
        JSON.stringify(await approve(JSON.parse(Buffer.from(Payload).toString()) as InboundRequest)),
      ),
    }),
  });

/** As Slack signs what it sends. */
export function signedBySlack(body: string, at_s = Math.floor(Date.now() / 1000)): SignedRequest {
  const mac = createHmac('sha256', SIGNING_SECRET).update(`v0:${at_s}:${body}`).digest('hex');
  return { body, timestamp: String(at_s), signature: `v0=${mac}` };
}

type Api = (event: object) => Promise<{ readonly statusCode: number; readonly body: string }>;

/** A person uses `muster` with these keys. `sent` keeps the requests. */
export async function typed(api: Api, keys: Keys, id: string, text: string, answers: Record<string, string> = {}) {
  const { arn: userArn, ...credentials } = keys[id] ?? { arn: '', accessKeyId: id, secretAccessKey: '' };
  const [lines, sent]: [string[], string[]] = [[], []];
  let nth = 0;
  const connection: MusterConnection = {
    url: new URL('https://api.lambda-url.us-west-2.on.aws/'),
    region: 'us-west-2',
    loadCredentials: async () => credentials,
    now_ms: () => Date.now(),
    sleep: async () => undefined,
    createId: () => {
      nth += 1;
      return `${id}-${text}-${nth}`;
    },
    send: async ({ body }) => {
      sent.push(body);
      const answer = await api({ body, requestContext: { authorizer: { iam: { userArn } } } });
      return { status: answer.statusCode, text: answer.body };
    },
  };
  const say = (line: string): void => void lines.push(line);
  // Each answer once: asked again, because it was wrong, the person leaves.
  const left = new Map(Object.entries(answers));
  const ask = async (question: string) => {
    const [asked, answer] = [...left].find(([words]) => question.includes(words)) ?? [''];
    left.delete(asked);
    return answer;
  };
  const terminal = { print: say, show: say, printError: say, prompt: ask, isColored: false };
  const status = await runRemoteCommand(connection, terminal, {
    commandText: text,
    shouldPrintJson: false,
    shouldWatch: false,
  });
  return { status, said: lines.join('\n'), sent };
}
