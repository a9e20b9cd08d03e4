import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { checkBreakGlass } from '../../../cli/doctor/break-glass.ts';
import { checkSignInRegions, enforcesSessionName } from '../../../cli/doctor/sign-in.ts';
import { type MusterConnection, RemoteCommandError } from '../../../client/connection.ts';
import { buildTestConfig } from '../../core/fixture.ts';
import { clientError, fakeAws, listCallNames } from '../../lambdas/aws.ts';

const HOMES = ['us-east-1'];

describe('checkSignInRegions', () => {
  const sso = (sso_region: string) => ({ me: { sso_session: 'work' }, 'sso-session.work': { sso_region } });
  const role = { role_arn: 'arn:aws:iam::1:role/on-call', region: 'us-west-2' };
  test.each<[string, Parameters<typeof checkSignInRegions>[0], Record<string, string>, string[]]>([
    ['IAM Identity Center, in the region that may be lost', sso('us-east-1'), { AWS_PROFILE: 'me' }, ['warn']],
    ['IAM Identity Center elsewhere', sso('eu-west-1'), { AWS_PROFILE: 'me' }, ['ok']],
    ['IAM Identity Center in a legacy profile', { default: { sso_region: 'us-east-1' } }, {}, ['warn']],
    [
      'a role assumed through IAM Identity Center',
      { ...sso('us-east-1'), b: { ...role, source_profile: 'me' } },
      { AWS_PROFILE: 'b' },
      ['warn'],
    ],
    ['a role without a source', { default: { role_arn: 'r' } }, {}, ['unknown']],
    [
      'a role with its own keys',
      { default: { ...role, source_profile: 'default', aws_access_key_id: 'AKIA' } },
      {},
      ['ok'],
    ],
    ['a web identity', { default: { ...role, web_identity_token_file: 'token' } }, {}, []],
    ['a session in a profile', { default: { aws_access_key_id: 'ASIA', aws_session_token: 't' } }, {}, ['unknown']],
    [
      'a process, which the SDK prefers',
      { default: { sso_region: 'eu-west-1', credential_process: 'vault' } },
      {},
      ['unknown'],
    ],
    ['an empty AWS_PROFILE', {}, { AWS_PROFILE: '', AWS_ACCESS_KEY_ID: 'AKIA' }, ['ok']],
    ['long-term access keys', {}, { AWS_ACCESS_KEY_ID: 'AKIA' }, ['ok']],
    ['temporary credentials', {}, { AWS_ACCESS_KEY_ID: 'ASIA', AWS_SESSION_TOKEN: 't' }, ['unknown']],
    ['a missing profile', {}, { AWS_PROFILE: 'gone' }, ['unknown']],
    [
      'circular source profiles',
      { a: { ...role, source_profile: 'b' }, b: { ...role, source_profile: 'a' } },
      { AWS_PROFILE: 'a' },
      ['unknown'],
    ],
  ])('doctor checks whether sign-in depends on the home region: %s', (_, profiles, environment, statuses) => {
    expect(checkSignInRegions(profiles, environment, HOMES).map(({ status }) => status)).toEqual(statuses);
  });
});

const allow = (Action: string | string[], Condition?: object) => ({
  Effect: 'Allow',
  Action,
  ...(Condition && { Condition }),
});
const named = (value: string | string[], operator = 'StringEquals') => ({
  [operator]: { 'sts:RoleSessionName': value },
});
const OWN = `\${aws:username}`;
const trust = (...Statement: object[]): string => JSON.stringify({ Version: '2012-10-17', Statement });

describe('enforcesSessionName', () => {
  test.each([
    ['demands the caller’s own name', trust(allow('sts:AssumeRole', named(OWN)))],
    ['allows only SAML sign-in', trust(allow(['sts:AssumeRoleWithSAML', 'sts:TagSession']))],
  ])('a trust policy enforces session names if it %s', (_, policy) => expect(enforcesSessionName(policy)).toBe(true));
  test.each([
    ['has no condition', trust(allow('sts:AssumeRole'))],
    ['takes any of several names', trust(allow('sts:AssumeRole', named([OWN, 'ana'])))],
    ['requires the same name from every caller', trust(allow('sts:AssumeRole', named('ana')))],
    ['uses StringNotEquals', trust(allow('sts:AssumeRole', named(OWN, 'StringNotEquals')))],
    ['has a second, unconditional statement', trust(allow('sts:AssumeRole', named(OWN)), allow('sts:Assume*'))],
    ['uses NotAction', trust({ Effect: 'Allow', NotAction: 'sts:TagSession' })],
  ])('a trust policy does not enforce session names if it %s', (_, policy) =>
    expect(enforcesSessionName(policy)).toBe(false),
  );
});

describe('muster doctor --break-glass', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'muster-sign-in-'));
    await writeFile(
      join(folder, 'config'),
      '[profile me]\nsso_session = work\n[sso-session work]\nsso_region = us-east-1\n',
    );
    vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
    vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'none'));
    vi.stubEnv('AWS_PROFILE', 'me');
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
    await rm(folder, { recursive: true });
  });

  const connection = (status: number, text: object): MusterConnection => ({
    url: new URL('https://abc.lambda-url.us-west-2.on.aws/'),
    region: 'us-west-2',
    loadCredentials: async () => ({ accessKeyId: 'AKIA', secretAccessKey: 'any' }),
    now_ms: () => Date.now(),
    sleep: async () => undefined,
    createId: () => 'id',
    send: async () => ({ status, text: JSON.stringify(text) }),
  });
  const ROLES = buildTestConfig((raw) => Object.assign(raw, { breakGlass: { rolesWithNamedSessions: ['on-call'] } }));
  const examined = async (Arn: string, policy: string, connect: () => Promise<MusterConnection>) => {
    const AssumeRolePolicyDocument = encodeURIComponent(policy);
    const calls = fakeAws({
      GetCallerIdentity: { Account: '1', Arn },
      GetRole: { Role: { AssumeRolePolicyDocument } },
    });
    const { findings, ready } = await checkBreakGlass(ROLES, 'us-west-2', connect);
    return { ready, calls: listCallNames(calls), says: findings.map(({ area, status }) => `${area}: ${status}`) };
  };

  test('doctor --break-glass reports ready for a listed caller, using only read calls', async () => {
    const good = trust(allow('sts:AssumeRole', named(OWN)));
    const answers = async () => connection(200, { said: ['Yes.'], answer: null });
    expect(await examined('arn:aws:iam::111122223333:user/ana', good, answers)).toEqual({
      ready: true,
      calls: ['us-west-2 GetCallerIdentity', 'us-west-2 GetRole'],
      says: ['you: ok', 'Muster: ok', 'signing in: warn', 'roles: ok'],
    });
  });

  const listHomes = (region: string) => ({ data: { applications: [{ home: { region } }] } });
  test.each([
    ['home is the region of the sign-in', 200, listHomes('us-east-1'), ['ok', 'ok', 'warn']],
    ['home is another region', 200, listHomes('eu-west-1'), ['ok', 'ok', 'ok']],
    ['Muster refuses the caller', 403, { Message: 'Forbidden' }, ['ok', 'bad', 'warn']],
  ])('without a file, doctor --break-glass goes by Muster’s answer: %s', async (_, status, answer, expected) => {
    fakeAws({ GetCallerIdentity: { Account: '1', Arn: 'arn:aws:iam::111122223333:user/ana' } });
    const { findings, verdict } = await checkBreakGlass(undefined, 'us-west-2', async () => connection(status, answer));
    expect(findings.map((finding) => finding.status)).toEqual(expected);
    expect(verdict.notChecked.join()).toContain('whether you may approve');
  });

  test('doctor --break-glass fails an unlisted caller, an unreachable Muster and a lax trust policy', async () => {
    const gone = async () => {
      throw new RemoteCommandError('no answer', 'unanswered');
    };
    const stranger = await examined('arn:aws:iam::111122223333:user/eve', trust(allow('sts:AssumeRole')), gone);
    expect(stranger).toMatchObject({
      ready: false,
      says: ['you: bad', 'Muster: bad', 'signing in: warn', 'roles: bad'],
    });
    const refused = async () => connection(403, { Message: 'Forbidden' });
    fakeAws({ GetCallerIdentity: clientError('InternalFailure'), GetRole: clientError('AccessDenied') });
    const { findings } = await checkBreakGlass(ROLES, 'us-west-2', refused);
    expect(findings.map(({ status }) => status)).toEqual(['bad', 'bad', 'warn', 'unknown']);
    fakeAws({ GetCallerIdentity: clientError('ExpiredToken') });
    const signedOut = await checkBreakGlass(ROLES, 'us-west-2', refused);
    expect(signedOut.findings.map(({ area }) => area)).toEqual(['you', 'signing in']);
  });
});
