import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { printText } from '../../client/layout.ts';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { isPlaceholderSlackId } from '../../core/base/placeholders.ts';
import { getSecretName } from '../../core/base/secrets.ts';
import { getOrganisationId } from '../../core/base/slack-account.ts';
import { DEFAULT_SLASH_COMMAND } from '../../core/base/slash-command.ts';
import { isNotFoundError } from '../../lambdas/base/errors.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { readSlackRequestUrl } from '../doctor/deployment.ts';
import {
  findSecretProblem,
  isPlaceholderSecret,
  isRotatingToken,
  ROTATING_TOKEN_TEXT,
  readSecret,
  SECRET_LABELS,
  SLACK_SECRET_KINDS,
  type SlackSecretKind,
} from '../doctor/secret.ts';
import { readAppId } from '../doctor/slack.ts';
import { createSlackCaller, type SlackCall } from '../doctor/slack-api.ts';
import { buildManifest, SLACK_BOT_SCOPES } from '../manifest.ts';
import { promptUntilValid } from '../prompt.ts';
import { UsageError } from '../usage.ts';
import { FAILED_DEPLOYMENT_GUIDE, RUN_AGAIN_HINT, requirePrompt, type SetupContext, SetupError } from './context.ts';

export const SECRET_ENV_VARIABLES = { signing: 'SLACK_SIGNING_SECRET', botToken: 'SLACK_BOT_TOKEN' } as const;
const SECRET_LOCATIONS = {
  signing: 'the Signing Secret under "Basic Information"',
  botToken: 'the Bot User OAuth Token (xoxb-...) under "OAuth & Permissions"',
} as const;

/** The installed Slack app, as its bot token shows it. */
export interface InstalledSlackApp {
  readonly callSlack: SlackCall;
  /** Undefined if the app is installed in a whole organisation. */
  readonly teamId: string | undefined;
  readonly appId: string;
  readonly organisationId: string | undefined;
}

/** Stores the secrets that are missing, once Slack has accepted the token. No message quotes a secret. */
export async function ensureSlackSecrets(context: SetupContext): Promise<InstalledSlackApp> {
  const { target, flags } = context;
  const storedValues = {
    signing: await readStoredSecret(context, 'signing'),
    botToken: await readStoredSecret(context, 'botToken'),
  };
  if (Object.values(storedValues).some(isPlaceholderSecret)) await printCreateAppLink(context);
  const newValues = { ...storedValues };
  for (const secret of SLACK_SECRET_KINDS) {
    const envValue = process.env[SECRET_ENV_VARIABLES[secret]]?.trim() || undefined;
    const name = getSecretName(secret);
    if (flags.secrets === true || isPlaceholderSecret(storedValues[secret]))
      newValues[secret] = await readNewSecret(context, secret, envValue);
    else if (findSecretProblem(secret, storedValues[secret], '') !== undefined)
      throw new SetupError(
        `${name} does not contain ${SECRET_LABELS[secret]}: replace it with npx --no-install muster setup --secrets`,
      );
    else if (envValue !== undefined && envValue !== storedValues[secret])
      printText(`${SECRET_ENV_VARIABLES[secret]} differs from ${name}, which stays as it is: --secrets replaces it.`);
  }
  const slack = await verifyBotToken(context, newValues.botToken);
  const changedSecrets = SLACK_SECRET_KINDS.filter((secret) => newValues[secret] !== storedValues[secret]);
  const secretsManager = new SecretsManagerClient(createCliClientConfig(target.region));
  for (const secret of changedSecrets) {
    const SecretId = getSecretName(secret);
    await secretsManager.send(new PutSecretValueCommand({ SecretId, SecretString: newValues[secret] }));
    printText(`Stored ${SecretId}.`);
  }
  if (changedSecrets.length > 0) printText('Running functions keep an old secret for up to 30 seconds.');
  return slack;
}

async function readStoredSecret({ target }: SetupContext, secret: SlackSecretKind): Promise<string> {
  try {
    return (await readSecret(target, secret)).SecretString?.trim() ?? '';
  } catch (error) {
    if (!isNotFoundError(error)) throw error;
    throw new SetupError(
      `there is no secret ${getSecretName(secret)} in ${target.region}, so the stack ${NAME_PREFIX} is incomplete: check its status in CloudFormation (${FAILED_DEPLOYMENT_GUIDE}), ${RUN_AGAIN_HINT}`,
    );
  }
}

async function printCreateAppLink({ config, target }: SetupContext): Promise<void> {
  const url = await readSlackRequestUrl(target);
  if (url === undefined)
    throw new SetupError("Slack's request URL cannot be read: npx --no-install muster doctor says why");
  const manifest = buildManifest({ url, command: config.slack.command ?? DEFAULT_SLASH_COMMAND, name: 'Muster' });
  printText('\nOpen this link, create the Slack app, and press "Install to Workspace":\n');
  printText(`https://api.slack.com/apps?new_app=1&manifest_json=${encodeURIComponent(JSON.stringify(manifest))}\n`);
  printText(`Then copy ${SECRET_LOCATIONS.signing}, and ${SECRET_LOCATIONS.botToken}.`);
}

async function readNewSecret(
  context: SetupContext,
  secret: SlackSecretKind,
  envValue: string | undefined,
): Promise<string> {
  if (envValue !== undefined) return requireSecretFormat(secret, envValue, SECRET_ENV_VARIABLES[secret]);
  const prompt = requirePrompt(context, `set ${SECRET_ENV_VARIABLES[secret]} to ${SECRET_LOCATIONS[secret]}`);
  const promptForSecret = () => prompt(`Paste ${SECRET_LOCATIONS[secret]}. It is not shown: `, { isHidden: true });
  return promptUntilValid(promptForSecret, (text) => requireSecretFormat(secret, text, 'this'));
}

/** Throws UsageError unless `text` has the format of the secret. `source` names its origin in the error message. */
function requireSecretFormat(secret: SlackSecretKind, text: string, source: string): string {
  const detectedSecret = SLACK_SECRET_KINDS.find(
    (slackSecret) => findSecretProblem(slackSecret, text, '') === undefined,
  );
  if (detectedSecret === secret) return text;
  if (secret === 'botToken' && isRotatingToken(text))
    throw new UsageError(`${source} is a rotating token. ${ROTATING_TOKEN_TEXT}`);
  const fallbackLabel = /^(xoxe\.)?xoxp-/.test(text)
    ? 'a user token, which acts as that person'
    : `not ${SECRET_LABELS[secret]}`;
  const givenLabel =
    detectedSecret === undefined
      ? fallbackLabel
      : `${SECRET_LABELS[detectedSecret]}, so the two secrets may be swapped`;
  throw new UsageError(`${source} is ${givenLabel}: give ${SECRET_LOCATIONS[secret]}`);
}

/** Throws SetupError unless Slack accepts the token, for the workspace and the app that the file names. */
async function verifyBotToken({ config, configFile }: SetupContext, token: string): Promise<InstalledSlackApp> {
  const callSlack = createSlackCaller(token);
  const authTest = await callSlack('auth.test');
  const replaceHint = `give ${SECRET_LOCATIONS.botToken} to npx --no-install muster setup --secrets`;
  if (!authTest.ok) throw new SetupError(`Slack refuses the bot token (${authTest.error}): ${replaceHint}`);
  const missingScopesText = SLACK_BOT_SCOPES.filter((scope) => !authTest.scopes.includes(scope)).join(', ');
  if (missingScopesText !== '')
    throw new SetupError(
      `the app lacks the scopes ${missingScopesText}: add them under "OAuth & Permissions", reinstall it, ${RUN_AGAIN_HINT}`,
    );
  const teamId = authTest.body['is_enterprise_install'] === true ? undefined : String(authTest.body['team_id']);
  const { appId, error } = await readAppId(callSlack, authTest);
  if (appId === undefined) throw new SetupError(`Slack does not name the token's app (${error}): ${replaceHint}`);
  for (const [key, noun, id] of [
    ['team_id', 'workspace', teamId],
    ['app_id', 'app', appId],
  ] as const) {
    const configuredId = config.slack[key];
    if (id !== undefined && !isPlaceholderSlackId(configuredId) && configuredId !== id)
      throw new SetupError(
        `the bot token is of the ${noun} ${id}, and ${configFile} names ${configuredId}: correct slack.${key}, or give the right token to npx --no-install muster setup --secrets`,
      );
  }
  return { callSlack, teamId, appId, organisationId: getOrganisationId(authTest.body) };
}
