import { logError } from '../../base/log.ts';
import { startTimeBudget, type TimeBudget } from './calls.ts';
import { type ReceiverEnvironment, readReceiverEnvironment } from './environment.ts';
import type { ReceiverRequest } from './forward.ts';
import { createBoltHandler } from './listeners.ts';
import { type ReceivedPayload, readPayload } from './payload.ts';
import { createSecretReader } from './secret.ts';
import { CANNOT_VERIFY, FOREIGN_APP_TEXT } from './texts.ts';
import {
  isCertificateCheck,
  isSigned,
  parseUrlEvent,
  type ReceivedRequest,
  textResponse,
  toSignedRequest,
  type UrlEvent,
  type UrlResponse,
} from './verify.ts';

/** Slack allows 3 s from the click to the arrival of the answer. A cold start and the network need the rest. */
const ANSWER_LIMIT_MS = 2_400;

export type UrlHandler = (event: UrlEvent, context: unknown) => Promise<UrlResponse>;

export interface ReceiverDependencies {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly now_ms: () => number;
}

/** Verifies, then lets Bolt answer. Keeps nothing between requests but the secret and what is made of it. */
export function createHandler(deps: ReceiverDependencies): UrlHandler {
  let state: ReceiverState | undefined;
  return async (event) => {
    const budget = startTimeBudget(deps.now_ms, ANSWER_LIMIT_MS);
    const result = parseUrlEvent(event);
    if (!result.ok) return result.failure;
    const request = result.value;
    if (request.signature === '')
      return isCertificateCheck(request) ? textResponse(200, '') : textResponse(401, 'Not signed.');
    let signer: Signer;
    try {
      state ??= createReceiverState(deps);
      signer = await (request.isSelfTest ? state.selfTest(budget) : state.slack(budget));
    } catch (error) {
      logError(`cannot verify requests: ${String(error)}`);
      return rejectUnverifiable(request);
    }
    return await handleSigned(state, signer, request, budget, deps.now_ms());
  };
}

/** A possible signer of requests, with the Bolt app that handles them. */
interface Signer {
  readonly key: string;
  readonly bolt: ReturnType<typeof createBoltHandler>;
}

interface ReceiverState {
  readonly env: ReceiverEnvironment;
  /** Throws when the secret that proves who sent it cannot be read. */
  readonly slack: (budget: TimeBudget) => Promise<Signer>;
  readonly selfTest: (budget: TimeBudget) => Promise<Signer>;
}

function createReceiverState(deps: ReceiverDependencies): ReceiverState {
  const env = readReceiverEnvironment(deps.variables);
  const { signing, botToken, selfTest } = env.secrets;
  const read = (id: string) => createSecretReader(env, id, deps.now_ms);
  const [readSigning, readToken, readTest] = [read(signing), read(botToken), read(selfTest)];
  const [slackBolt, testBolt] = [createSignerCache(env), createSignerCache(env)];
  return {
    env,
    // Only dialogs need the token, and they are best effort. Muster verifies Slack's signature without it.
    slack: async (budget) => {
      const [key, token] = await Promise.all([readSigning(budget), readToken(budget).catch(handleMissingToken)]);
      return slackBolt(key, token);
    },
    // The self-test opens no dialog, so it needs no token.
    selfTest: async (budget) => testBolt(await readTest(budget), ''),
  };
}

function handleMissingToken(error: unknown): string {
  logError(`no dialogs: ${String(error)}`);
  return '';
}

/** Bolt keeps the signing secret it was made with, so a rotated one makes a new Bolt. */
function createSignerCache(env: ReceiverEnvironment): (key: string, token: string) => Signer {
  let cached: (Signer & { readonly token: string }) | undefined;
  return (key, token) => {
    if (cached?.key !== key || cached.token !== token) {
      cached = { key, token, bolt: createBoltHandler(env, { signingSecret: key, botToken: token }) };
    }
    return cached;
  };
}

async function handleSigned(
  state: ReceiverState,
  signer: Signer,
  request: ReceivedRequest,
  budget: TimeBudget,
  now_ms: number,
): Promise<UrlResponse> {
  if (!isSigned(request, signer.key, now_ms)) return textResponse(401, 'The signature does not match.');
  if (isCertificateCheck(request)) return textResponse(200, '');
  const signed = toSignedRequest(request);
  const parsed = readPayload(request, state.env);
  if (signed === undefined || parsed.kind === 'malformed') return textResponse(400, 'The request cannot be read.');
  if (parsed.kind === 'foreign') return rejectForeign(parsed.payload);
  // `command` and `approve` check in detail. Here it is enough that the self-test's key cannot sign people's requests.
  if (request.isSelfTest && !parsed.isSelfTest) return textResponse(403, 'The self-test may ask for itself alone.');
  return (await signer.bolt(toBoltEvent(request, { signed, time: budget }), undefined)) as UrlResponse;
}

/**
 * Returns the event in the form that Bolt's receiver reads safely: plain text, and a content type without parameters.
 */
function toBoltEvent(
  request: ReceivedRequest,
  muster: ReceiverRequest,
): Parameters<ReturnType<typeof createBoltHandler>>[0] & { muster: ReceiverRequest } {
  return {
    version: '2.0',
    routeKey: '$default',
    rawPath: '/',
    rawQueryString: '',
    headers: {
      'content-type': request.contentType,
      'x-slack-request-timestamp': request.timestamp,
      'x-slack-signature': request.signature,
    },
    requestContext: {},
    body: muster.signed.body,
    isBase64Encoded: false,
    muster,
  };
}

function rejectForeign(payload: ReceivedPayload): UrlResponse {
  logError('a signed request names another Slack app or workspace');
  if (payload.kind === 'command') return ephemeralResponse(FOREIGN_APP_TEXT);
  if (payload.kind === 'submission' && payload.firstInput !== undefined) {
    return jsonResponse({ response_action: 'errors', errors: { [payload.firstInput]: FOREIGN_APP_TEXT } });
  }
  return textResponse(403, FOREIGN_APP_TEXT);
}

/**
 * Slack shows the answer to a slash command. For a button or a dialog, only an error status makes Slack report the
 * failure.
 */
function rejectUnverifiable({ body }: ReceivedRequest): UrlResponse {
  const isInteraction = body.subarray(0, 8).toString() === 'payload=';
  return isInteraction ? textResponse(503, CANNOT_VERIFY) : ephemeralResponse(CANNOT_VERIFY);
}

/** Slack shows the text to the person only if the status is 200. */
function ephemeralResponse(text: string): UrlResponse {
  return jsonResponse({ response_type: 'ephemeral', text });
}

function jsonResponse(value: object): UrlResponse {
  return { statusCode: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}
