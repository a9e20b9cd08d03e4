import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { checkBreakGlass } from '../../cli/doctor/break-glass.ts';
import { checkSignInRegions, enforcesSessionName } from '../../cli/doctor/sign-in.ts';
import { type MusterConnection, RemoteCommandError } from '../../client/connection.ts';
import { config } from '../core/fixture.ts';
import { fakeAws, namesOf, no } from '../lambdas/aws.ts';

const HOMES = ['us-east-1'];

describe('the check of the regions that sign-in depends on', () => {
  const sso = (sso_region: string) => ({ me: { sso_session: 'work' }, 'sso-session.work': { sso_region } });
  const role = { role_arn: 'arn:aws:iam::1:role/on-call', region: 'us-west-2' };
  test.each<[string, Parameters<typeof checkSignInRegions>[0], Record<string, string>, string[]]>([
    ['IAM Identity Center, in the region that may be lost', sso('us-east-1'), { AWS_PROFILE: 'me' }, ['warn']],
    ['IAM Identity Center elsewhere', sso('eu-west-1'), { AWS_PROFILE: 'me' }, ['ok']],
    ['the same, as profiles said it before', { default: { sso_region: 'us-east-1' } }, {}, ['warn']],
    [
      'both, for a role',
      { ...sso('us-east-1'), b: { ...role, source_profile: 'me' } },
      { AWS_PROFILE: 'b' },
      ['ok', 'warn'],
    ],
    ['STS where the profile names no region', { default: { role_arn: 'r' } }, {}, ['warn']],
    ['nothing, by keys of one’s own', {}, { AWS_ACCESS_KEY_ID: 'AKIA' }, ['ok']],
    ['an unknown region, by a session’s key', {}, { AWS_ACCESS_KEY_ID: 'ASIA', AWS_SESSION_TOKEN: 't' }, ['unknown']],
    ['an unknown region, by a missing profile', {}, { AWS_PROFILE: 'gone' }, ['unknown']],
    [
      'an unknown region, by profiles that refer to each other in a circle',
      { a: { ...role, source_profile: 'b' }, b: { ...role, source_profile: 'a' } },
      { AWS_PROFILE: 'a' },
      ['ok', 'ok', 'unknown'],
    ],
  ])('rates a sign-in through %s', (_, profiles, environment, statuses) => {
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

describe('a trust policy', () => {
  test.each([
    ['demands the caller’s own name', trust(allow('sts:AssumeRole', named(OWN)))],
    ['lets no caller choose', trust(allow(['sts:AssumeRoleWithSAML', 'sts:TagSession']))],
  ])('enforces session names if it %s', (_, policy) => expect(enforcesSessionName(policy)).toBe(true));
  test.each([
    ['asks for nothing', trust(allow('sts:AssumeRole'))],
    ['takes any of several names', trust(allow('sts:AssumeRole', named([OWN, 'ana'])))],
    ['takes one name of everybody', trust(allow('sts:AssumeRole', named('ana')))],
    ['takes every other name', trust(allow('sts:AssumeRole', named(OWN, 'StringNotEquals')))],
    ['has a second way in', trust(allow('sts:AssumeRole', named(OWN)), allow('sts:Assume*'))],
    ['allows all but something', trust({ Effect: 'Allow', NotAction: 'sts:TagSession' })],
  ])('does not enforce session names if it %s', (_, policy) => expect(enforcesSessionName(policy)).toBe(false));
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
  const ROLES = config((raw) => Object.assign(raw, { breakGlass: { rolesWithNamedSessions: ['on-call'] } }));
  const examined = async (Arn: string, policy: string, connect: () => Promise<MusterConnection>) => {
    const AssumeRolePolicyDocument = encodeURIComponent(policy);
    const calls = fakeAws({
      GetCallerIdentity: { Account: '1', Arn },
      GetRole: { Role: { AssumeRolePolicyDocument } },
    });
    const { findings, ready } = await checkBreakGlass(ROLES, 'us-west-2', connect);
    return { ready, calls: namesOf(calls), says: findings.map(({ area, status }) => `${area}: ${status}`) };
  };

  test('checks the caller’s identity, Muster’s reply and whether sign-in depends on home, using only reads', async () => {
    const good = trust(allow('sts:AssumeRole', named(OWN)));
    const answers = async () => connection(200, { said: ['Yes.'], answer: null });
    expect(await examined('arn:aws:iam::111122223333:user/ana', good, answers)).toEqual({
      ready: true,
      calls: ['us-west-2 GetCallerIdentity', 'us-west-2 GetRole'],
      says: ['you: ok', 'Muster: ok', 'signing in: warn', 'roles: ok'],
    });
  });

  test('reports not ready for an unlisted caller, an unreachable Muster, or a role that allows any session name', async () => {
    const gone = async () => {
      throw new RemoteCommandError('no answer', 'unanswered');
    };
    const stranger = await examined('arn:aws:iam::111122223333:user/eve', trust(allow('sts:AssumeRole')), gone);
    expect(stranger).toMatchObject({
      ready: false,
      says: ['you: bad', 'Muster: bad', 'signing in: warn', 'roles: bad'],
    });
    const refused = async () => connection(403, { Message: 'Forbidden' });
    fakeAws({ GetCallerIdentity: no('ExpiredToken'), GetRole: no('AccessDenied') });
    const { findings } = await checkBreakGlass(ROLES, 'us-west-2', refused);
    expect(findings.map(({ status }) => status)).toEqual(['bad', 'bad', 'warn', 'unknown']);
  });
});
