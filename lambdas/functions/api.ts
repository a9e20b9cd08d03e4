import { refuseUnknownPrincipal } from '../../core/approvals/principals.ts';
import { findIdentity } from '../../core/base/people.ts';
import { parseCommand } from '../../core/slack/commands.ts';
import { type CliResponse, type InboundRequest, isVoteModal, type SignedRequest } from '../../core/slack/inbound.ts';
import { TEST_PAGE_FORM } from '../../core/watch/test-page/test-page.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { logError } from '../base/log.ts';
import { invokeForCli } from '../slack/functions.ts';
import { parsePayload } from '../slack/slack-payloads.ts';
import { forwardTestPage } from '../watch/test-page/forward.ts';

/** The parts of a function URL's event that matter here (Lambda developer guide, "Invoking Lambda function URLs"). */
interface UrlEvent {
  readonly body?: string;
  readonly isBase64Encoded?: boolean;
  readonly requestContext?: { readonly authorizer?: { readonly iam?: { readonly userArn?: string } } };
}

interface UrlResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Handles the function URL that the command line calls, with IAM authorisation. It rejects callers who are not in
 * `people`, and hands the request to the functions that handle Slack's requests. They verify the signature again.
 */
export async function handler(event: UrlEvent): Promise<UrlResponse> {
  setUserAgentTag('api');
  const principal = event.requestContext?.authorizer?.iam?.userArn;
  if (principal === undefined)
    return toJsonResponse(403, { error: 'AWS did not say who the caller is: this URL must have AWS_IAM' });
  if (findIdentity(config, principal) === undefined) {
    return toJsonResponse(403, { refusal: refuseUnknownPrincipal(config, principal) });
  }
  const signedRequest = parseSignedRequest(event);
  if (signedRequest?.body === TEST_PAGE_FORM)
    return respondWith(async () => ({
      said: [],
      answer: null,
      data: await forwardTestPage({ environment: readEnvironment() }, signedRequest),
    }));
  const route = signedRequest === undefined ? undefined : routeRequest(signedRequest);
  if (route === undefined) {
    return toJsonResponse(400, {
      error: 'Muster cannot read this request: use the command line of the version that is deployed',
    });
  }
  return respondWith(() => invokeForCli(readEnvironment(), route.functionName, route.inbound));
}

async function respondWith(forward: () => Promise<CliResponse>): Promise<UrlResponse> {
  try {
    return toJsonResponse(200, await forward());
  } catch (error) {
    logError(`not answered: ${String(error)}`);
    return toJsonResponse(502, { error: error instanceof Error ? error.message : String(error) });
  }
}

const toJsonResponse = (statusCode: number, value: object): UrlResponse => ({
  statusCode,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(value),
});

function parseSignedRequest({ body = '', isBase64Encoded = false }: UrlEvent): SignedRequest | undefined {
  const text = isBase64Encoded ? Buffer.from(body, 'base64').toString('utf8') : body;
  try {
    const parsedBody = JSON.parse(text) as Partial<SignedRequest> | null;
    const { body: signedBody, timestamp, signature, sessionToken } = parsedBody ?? {};
    if (typeof signedBody !== 'string' || typeof timestamp !== 'string' || typeof signature !== 'string')
      return undefined;
    return {
      body: signedBody,
      timestamp,
      signature,
      ...(typeof sessionToken === 'string' ? { sessionToken } : {}),
    };
  } catch {
    return undefined;
  }
}

interface RoutedRequest {
  readonly functionName: 'command' | 'approve';
  readonly inbound: InboundRequest;
}

/** Returns the function that handles Slack's requests of this form, or undefined for an unknown form. */
function routeRequest(signed: SignedRequest): RoutedRequest | undefined {
  const payload = parsePayload(signed.body);
  switch (payload?.kind) {
    case 'command': {
      const parsed = parseCommand(payload.text, Object.keys(config.applications), config.groups);
      const isVote = parsed.ok && parsed.value.spec.vote !== undefined;
      // The CLI renders dialogs itself and has no Slack view, so the trigger id serves as the view id.
      return {
        functionName: isVote ? 'approve' : 'command',
        inbound: { kind: 'command', signed, viewId: payload.triggerId },
      };
    }
    case 'submission':
      return {
        functionName: isVoteModal(payload.callbackId) ? 'approve' : 'command',
        inbound: { kind: 'submission', signed },
      };
    default:
      return undefined;
  }
}
