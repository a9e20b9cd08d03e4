import type { Config } from '../../core/base/config/schema.ts';
import { asObjectOrEmpty } from '../../core/base/json.ts';
import { parseSlackEvent, type SlackEvent } from '../../core/slack/events.ts';
import type { SignedRequest } from '../../core/slack/inbound.ts';
import { matchesConfiguredApp, parseRequestOrigin, type RequestOrigin } from '../../core/slack/slack-origin.ts';
import type { Environment } from '../base/environment.ts';
import { readSigningSecret } from '../base/secrets.ts';
import { createLedger } from '../ledger/ledger.ts';
import { connectSlack } from './connect.ts';
import { assertNotAwsIdentity, type RequestContext } from './context.ts';
import { isSignedWithKey } from './receiver/verify.ts';

export interface VerifiedEvent {
  readonly context: RequestContext;
  readonly origin: RequestOrigin;
  /** Undefined for an event that Muster ignores. */
  readonly event: SlackEvent | undefined;
}

/** Verifies and parses an Events API request. Unlike `verifyRequest`, it accepts only Slack's signature. */
export async function verifyEvent(
  config: Config,
  environment: Environment,
  signedRequest: SignedRequest,
  now_ms: number,
): Promise<VerifiedEvent> {
  const [signingSecret, slack] = await Promise.all([readSigningSecret(environment), connectSlack(environment, config)]);
  if (!isSignedWithKey(signedRequest, signingSecret, now_ms))
    throw new Error('the event’s signature is not Slack’s, or too old: nothing was done');
  const body = asObjectOrEmpty(JSON.parse(signedRequest.body));
  const origin = parseRequestOrigin(body);
  if (!matchesConfiguredApp(origin, config.slack))
    throw new Error(`a signed event of another app or team (${origin.appId}, ${origin.team})`);
  const event = parseSlackEvent(body);
  assertNotAwsIdentity(event?.user ?? '');
  return { context: { config, environment, ledger: createLedger(environment), slack }, origin, event };
}
