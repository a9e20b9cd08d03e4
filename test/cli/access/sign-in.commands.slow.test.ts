import { createInterface } from 'node:readline/promises';
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { withSharedSignIn } from '../../../cli/access/sign-in.ts';
import { initWithTerminal } from '../../../cli/init/init.ts';
import { LOCAL_COMMANDS } from '../../../cli/local-commands.ts';
import { remoteCommand } from '../../../cli/remote.ts';
import { removeGuardAfterEach } from '../audit-servers.ts';
import { type Fault, HOME, openRegionalAws, ROLE_PREFIX, refuse, reset, STANDBY, THIRD } from './regional-aws.ts';

removeGuardAfterEach();

/** Returns what the command prints. */
async function runCommand(line: string): Promise<string> {
  const [name = '', ...args] = line.split(' ');
  const lines: unknown[] = [];
  for (const method of ['log', 'error'] as const)
    vi.spyOn(console, method).mockImplementation((text) => lines.push(text));
  const local = Object.entries(LOCAL_COMMANDS).find(([key]) => key === name)?.[1];
  await withSharedSignIn(async () => (local === undefined ? remoteCommand(name, args) : local.run(args)));
  return lines.join('\n');
}

const COMMAND_LINES = [
  'status',
  `status --region ${STANDBY}`,
  'promote shop',
  'approve shop',
  'cost',
  'ledger verify',
  'ledger export',
  'doctor',
  'doctor --break-glass',
  'setup',
  'adopt-record shop',
  `discover --home ${HOME} --standby ${STANDBY} --out never-written.yaml`,
  'audit --config muster.yaml',
  'debug --force --out dist/sign-in-debug.json',
];

// STS denies the role, so that each command ends at its sign-in.
test.each(COMMAND_LINES)('muster %s signs in through the standby', async (line) => {
  const log = await openRegionalAws('role', { [STANDBY]: refuse('AccessDenied'), [HOME]: refuse('AccessDenied') });
  vi.stubEnv('AWS_REGION', HOME);
  expect(await runCommand(line).catch(String)).toContain("the profile 'role' could not sign in");
  expect(log).toEqual([`${STANDBY} AssumeRole keys`]);
});

test('each command that calls AWS has a line above, because its first call decides where it signs in', () => {
  const missing = Object.entries(LOCAL_COMMANDS).filter(
    ([name, command]) => 'usesNetwork' in command && !COMMAND_LINES.some((line) => line.split(' ')[0] === name),
  );
  // `init` may know no standby yet. The only call of `drift` reads a secret in the standby.
  expect(missing.map(([name]) => name)).toEqual(['init', 'drift']);
});

test.each([
  { args: ['--standby', STANDBY], AWS_REGION: HOME, regions: [STANDBY] },
  { args: [], AWS_REGION: undefined, regions: [THIRD] },
  { args: [], AWS_REGION: HOME, regions: [HOME, THIRD] },
])('init $args with AWS_REGION $AWS_REGION signs in through $regions', async ({ args, AWS_REGION, regions }) => {
  const deny = refuse('AccessDenied');
  const log = await openRegionalAws('role-abroad', { [HOME]: reset, [STANDBY]: deny, [THIRD]: deny });
  vi.stubEnv('AWS_REGION', AWS_REGION);
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await withSharedSignIn(() => initWithTerminal(args, createInterface({ input: new PassThrough() })));
  expect(log).toEqual(regions.map((region) => `${region} AssumeRole keys`));
});

test('doctor --break-glass names the region in which each role was assumed', async () => {
  await openRegionalAws('chain');
  const output = await runCommand('doctor --break-glass');
  for (const role of ['role', 'chain'])
    expect(output).toContain(`✓ you assumed ${ROLE_PREFIX}${role} through STS in ${STANDBY}`);
});

test('doctor --break-glass warns if only home gave a session of the role', async () => {
  const faults: Record<string, Fault> = {
    [STANDBY]: (response) => {
      delete faults[STANDBY];
      refuse('InvalidClientTokenId')(response);
    },
  };
  await openRegionalAws('role', faults);
  expect(await runCommand('doctor --break-glass')).toContain(`! you assumed ${ROLE_PREFIX}role through STS in ${HOME}`);
});

test('a command ends if Identity Center accepts the connection and never answers', { timeout: 20_000 }, async () => {
  await openRegionalAws('home-sso', { [HOME]: () => undefined });
  expect(await runCommand('status')).toContain(`IAM Identity Center in ${HOME} is not available (no answer in time)`);
});
