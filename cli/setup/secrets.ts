import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { secretName } from '../../core/base/secrets.ts';
import { getOrganisationId } from '../../core/base/slack-account.ts';
import { SLASH_COMMAND } from '../../core/base/slash-command.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { findRequestUrl } from '../doctor/deployment.ts';
import {
  findSecretProblem,
  isGeneratedPlaceholder,
  readSecret,
  SECRET_LABELS,
  SLACK_SECRETS,
  type SlackSecret,
} from '../doctor/secret.ts';
import { findAppId } from '../doctor/slack.ts';
import { createSlackCaller, type SlackCall } from '../doctor/slack-api.ts';
import { buildManifest, SCOPES } from '../manifest.ts';
import { isPlaceholder } from '../placeholders.ts';
import { promptUntilValid } from '../questions.ts';
import { UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, requirePrompt, type SetupContext, SetupError } from './context.ts';

export const SECRET_ENV_VARIABLES = { signing: 'SLACK_SIGNING_SECRET', botToken: 'SLACK_BOT_TOKEN' } as const;
const SECRET_LOCATIONS = {
  signing: 'the Signing Secret under "Basic Information"',
  botToken: 'the Bot User OAuth Token (xoxb-...) under "OAuth & Permissions"',
} as const;

/** The installed Slack app, as its bot token shows it. */
export interface SlackApp {
  readonly call: SlackCall;
  /** Undefined if the app is installed in a whole organisation. */
  readonly team: string | undefined;
  readonly app: string;
  readonly organisation: string | undefined;
}

/** Stores the secrets that are missing, once Slack has accepted the token. No message quotes a secret. */
export async function storeSecrets(context: SetupContext): Promise<SlackApp> {
  const { target, flags } = context;
  const read = async (secret: SlackSecret) => (await readSecret(target, secret)).SecretString?.trim() ?? '';
  const stored = { signing: await read('signing'), botToken: await read('botToken') };
  if (Object.values(stored).some(isGeneratedPlaceholder)) await printAppLink(context);
  const values = { ...stored };
  for (const secret of SLACK_SECRETS) {
    const envValue = process.env[SECRET_ENV_VARIABLES[secret]]?.trim() || undefined;
    const name = secretName(target.prefix, secret);
    if (flags.secrets === true || isGeneratedPlaceholder(stored[secret]))
      values[secret] = await obtainSecret(context, secret, envValue);
    else if (findSecretProblem(secret, stored[secret], '') !== undefined)
      throw new SetupError(
        `${name} does not hold ${SECRET_LABELS[secret]}: replace it with npx muster setup --secrets`,
      );
    else if (envValue !== undefined && envValue !== stored[secret])
      console.log(`${SECRET_ENV_VARIABLES[secret]} differs from ${name}, which stays as it is: --secrets replaces it.`);
  }
  const slack = await verifyToken(context, values.botToken);
  const changed = SLACK_SECRETS.filter((secret) => values[secret] !== stored[secret]);
  const manager = new SecretsManagerClient(createCliClientConfig(target.region));
  for (const secret of changed) {
    const SecretId = secretName(target.prefix, secret);
    await manager.send(new PutSecretValueCommand({ SecretId, SecretString: values[secret] }));
    console.log(`Stored ${SecretId}.`);
  }
  if (changed.length > 0) console.log('Running functions keep an old secret for up to 5 minutes.');
  return slack;
}

async function printAppLink({ config, target }: SetupContext): Promise<void> {
  const url = await findRequestUrl(target);
  if (url === undefined) throw new SetupError("Slack's request URL cannot be read: npx muster doctor says why");
  const manifest = buildManifest({ url, command: config.slack.command ?? SLASH_COMMAND, name: 'Muster' });
  console.log('\nOpen this link, create the Slack app, and press "Install to Workspace":\n');
  console.log(`https://api.slack.com/apps?new_app=1&manifest_json=${encodeURIComponent(JSON.stringify(manifest))}\n`);
  console.log(`Then copy ${SECRET_LOCATIONS.signing}, and ${SECRET_LOCATIONS.botToken}.`);
}

async function obtainSecret(context: SetupContext, secret: SlackSecret, envValue: string | undefined): Promise<string> {
  if (envValue !== undefined) return requireSecretFormat(secret, envValue, SECRET_ENV_VARIABLES[secret]);
  const prompt = requirePrompt(context, `set ${SECRET_ENV_VARIABLES[secret]} to ${SECRET_LOCATIONS[secret]}`);
  const promptForSecret = () => prompt(`Paste ${SECRET_LOCATIONS[secret]}. It is not shown: `, { isHidden: true });
  return promptUntilValid(promptForSecret, (text) => requireSecretFormat(secret, text, 'this'));
}

/** Returns the text, or throws Wrong. `source` says where it came from. */
function requireSecretFormat(secret: SlackSecret, text: string, source: string): string {
  const matchingSecret = SLACK_SECRETS.find((slackSecret) => findSecretProblem(slackSecret, text, '') === undefined);
  if (matchingSecret === secret) return text;
  const fallbackLabel = /^(xoxe\.)?xoxp-/.test(text)
    ? 'a user token, which acts as that person'
    : `not ${SECRET_LABELS[secret]}`;
  const label =
    matchingSecret === undefined
      ? fallbackLabel
      : `${SECRET_LABELS[matchingSecret]}, so the two secrets may be swapped`;
  throw new UsageError(`${source} is ${label}: give ${SECRET_LOCATIONS[secret]}`);
}

/** Throws SetupError unless Slack accepts the token, for the workspace and the app that the file names. */
async function verifyToken({ config, file }: SetupContext, token: string): Promise<SlackApp> {
  const call = createSlackCaller(token);
  const authTest = await call('auth.test');
  const replaceHint = `give ${SECRET_LOCATIONS.botToken} to npx muster setup --secrets`;
  if (!authTest.ok) throw new SetupError(`Slack refuses the bot token (${authTest.error}): ${replaceHint}`);
  const missing = SCOPES.filter((scope) => !authTest.scopes.includes(scope)).join(', ');
  if (missing !== '')
    throw new SetupError(
      `the app lacks the scopes ${missing}: add them under "OAuth & Permissions", reinstall it, ${RUN_AGAIN_HINT}`,
    );
  const team = authTest.body['is_enterprise_install'] === true ? undefined : String(authTest.body['team_id']);
  const { app, error } = await findAppId(call, authTest);
  if (app === undefined) throw new SetupError(`Slack does not name the token's app (${error}): ${replaceHint}`);
  for (const [key, noun, id] of [
    ['team_id', 'workspace', team],
    ['app_id', 'app', app],
  ] as const) {
    const configuredId = config.slack[key];
    if (id !== undefined && !isPlaceholder(configuredId) && configuredId !== id)
      throw new SetupError(
        `the bot token is of the ${noun} ${id}, and ${file} names ${configuredId}: correct slack.${key}, or give the right token to npx muster setup --secrets`,
      );
  }
  return { call, team, app, organisation: getOrganisationId(authTest.body) };
}
