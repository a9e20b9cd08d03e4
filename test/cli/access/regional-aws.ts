import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { STSClient } from '@aws-sdk/client-sts';
import type { HttpRequest } from '@smithy/types';
import { onTestFinished } from 'vitest';
import { serve, stubEnvironment } from '../audit-servers.ts';

export const [HOME, STANDBY, THIRD] = ['us-east-1', 'us-west-2', 'eu-west-1'] as const;
export const ROLE_PREFIX = 'arn:aws:iam::111122223333:role/';

/** How a region answers every call. */
export type Fault = (response: ServerResponse) => unknown;
export const reset: Fault = (response) => response.destroy();
export const refuse =
  (code: string): Fault =>
  (response) =>
    response
      .writeHead(403)
      .end(`<ErrorResponse><Error><Code>${code}</Code><Message>${code}</Message></Error></ErrorResponse>`);

/**
 * Starts a mock of AWS, and selects one of the profiles below. Returns the log: each call's region, action and key. A
 * role's key is its name. The test file must call `removeGuardAfterEach`.
 */
export async function openRegionalAws(
  profile: string,
  faults: Readonly<Record<string, Fault>> = { [HOME]: reset },
): Promise<readonly string[]> {
  const log: string[] = [];
  const url = await serve(async (request, response) => {
    const { Action, RoleArn = '', TokenCode } = Object.fromEntries(new URLSearchParams(await text(request)));
    const [, key, signedRegion] = /Credential=([\w-]+)\/\d+\/([\w-]+)/.exec(request.headers.authorization ?? '') ?? [];
    const region = signedRegion ?? String(request.headers['x-region']);
    const action = Action ?? (request.url?.startsWith('/federation') ? 'GetRoleCredentials' : 'other');
    log.push([region, action, key, TokenCode].filter(Boolean).join(' '));
    const expiration = Date.now() + 3_600_000;
    if (faults[region] !== undefined) return faults[region](response);
    if (action === 'GetRoleCredentials')
      return response.end(
        JSON.stringify({
          roleCredentials: { accessKeyId: 'sso', secretAccessKey: 's', sessionToken: 't', expiration },
        }),
      );
    if (!/^(AssumeRole|GetCallerIdentity)/.test(action))
      return response.writeHead(403, { 'x-amzn-errortype': 'AccessDeniedException' }).end();
    const keys = `<AccessKeyId>${RoleArn.replace(ROLE_PREFIX, '')}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>${new Date(expiration).toISOString()}</Expiration>`;
    const identity = '<Account>111122223333</Account><Arn>arn:aws:iam::111122223333:user/ana</Arn>';
    return response.end(`<R><${action}Result><Credentials>${keys}</Credentials>${identity}</${action}Result></R>`);
  });
  const folder = writeProfiles();
  stubEnvironment({
    HOME: folder,
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
    AWS_PROFILE: profile,
    AWS_ACCESS_KEY_ID: undefined,
    AWS_REGION: undefined,
    AWS_ENDPOINT_URL: url,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
    ...(profile === '' && { AWS_ROLE_ARN: `${ROLE_PREFIX}pod`, AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token') }),
  });
  addRegionHeader();
  return log;
}

/** Every profile's own region is home. Returns the folder, which serves as the user's home. */
function writeProfiles(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-sign-in-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, '.aws/sso/cache'), { recursive: true });
  writeFileSync(join(folder, 'token'), 'token');
  const formatRole = (name: string, settings: string): string =>
    `[profile ${name}]\nregion = ${HOME}\nrole_arn = ${ROLE_PREFIX}${name}\n${settings}`;
  const addIdentityCenter = (name: string, region: string, token: object = {}): readonly string[] => {
    writeFileSync(
      join(folder, `.aws/sso/cache/${createHash('sha1').update(name).digest('hex')}.json`),
      JSON.stringify({ accessToken: 't', expiresAt: '2099-01-01T00:00:00Z', ...token }),
    );
    return [
      `[profile ${name}]\nregion = ${HOME}\nsso_session = ${name}\nsso_account_id = 1\nsso_role_name = on-call`,
      `[sso-session ${name}]\nsso_region = ${region}\nsso_start_url = firm`,
      formatRole(`via-${name}`, `source_profile = ${name}`),
    ];
  };
  const expired = { expiresAt: '2020-01-01T00:00:00Z' };
  const sections = [
    `[default]\nregion = ${HOME}`,
    '[profile keys]\naws_access_key_id = keys\naws_secret_access_key = s',
    formatRole('role', 'source_profile = keys'),
    formatRole('role-abroad', 'source_profile = keys').replace(HOME, THIRD),
    formatRole('chain', 'source_profile = role'),
    formatRole('mfa', 'source_profile = keys\nmfa_serial = phone'),
    formatRole('via-mfa', 'source_profile = mfa'),
    formatRole('web', `web_identity_token_file = ${join(folder, 'token')}`),
    formatRole('via-web', 'source_profile = web'),
    ...addIdentityCenter('sso', THIRD),
    ...addIdentityCenter('home-sso', HOME),
    ...addIdentityCenter('ended-sso', HOME, expired),
    ...addIdentityCenter('renewable-sso', HOME, { ...expired, clientId: 'c', clientSecret: 's', refreshToken: 'r' }),
  ];
  writeFileSync(join(folder, 'config'), sections.join('\n'));
  return folder;
}

/** Calls to Identity Center, and those with a web identity, have no signature that would name their region. */
function addRegionHeader(): void {
  const clientBase = Object.getPrototypeOf(STSClient.prototype);
  const { send } = clientBase;
  clientBase.send = function (this: STSClient, ...args: unknown[]) {
    this.middlewareStack.add(
      (next) => async (call) => {
        (call.request as HttpRequest).headers['x-region'] = await this.config.region();
        return next(call);
      },
      { step: 'build', name: 'regionHeader', override: true },
    );
    return send.apply(this, args);
  };
}
