import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { formatCdkInstallCommand } from '../../core/base/cdk-versions.ts';
import { formatCdkCommand } from '../../core/base/printed-commands.ts';
import { findPackageManager, getCdkSearchPath } from '../installed-cdk.ts';
import { RUN_AGAIN_HINT, SetupError } from './context.ts';
import { SECRET_ENV_VARIABLES } from './secrets.ts';

/** Turns off CDK's own question about IAM changes. */
export const NO_APPROVAL_ARGS = ['--require-approval', 'never'] as const;

export function addProfile(args: readonly string[]): readonly string[] {
  const profile = process.env['AWS_PROFILE'];
  return profile ? [...args, '--profile', profile] : args;
}

/** Returns a command that signs in as setup has, also in a shell that lacks setup's `--profile`. */
export const formatOwnCdkCommand = (args: readonly string[]): string => formatCdkCommand(addProfile(args));

/** Throws SetupError if CDK cannot be started, or fails. */
export async function runCdk(args: readonly string[], cwd: string, region: string, failureNote = ''): Promise<void> {
  const secretNames: readonly string[] = Object.values(SECRET_ENV_VARIABLES);
  const safeEnv = Object.fromEntries(Object.entries(process.env).filter(([name]) => !secretNames.includes(name)));
  // Set AWS_REGION, because CDK would otherwise call STS in us-east-1, which may be the lost region.
  // With CDK_CI, CDK prints only errors to stderr, so reading them leaves its questions and tables in order.
  const env = { ...safeEnv, PATH: getCdkSearchPath(cwd), AWS_REGION: region, CDK_CI: 'true' };
  // Beside keys in the environment, the SDK prefers AWS_PROFILE, and CDK prefers the keys.
  // Without keys, the flag could only hide an instance's role from a profile that names just a region.
  const allArgs = process.env['AWS_ACCESS_KEY_ID'] ? addProfile(args) : args;
  const child = spawn('cdk', allArgs, { cwd, env, stdio: ['inherit', 'inherit', 'pipe'] });
  let errorText = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errorText += text;
    process.stderr.write(text);
  });
  const [status] = await once(child, 'close').catch((error: Error) => {
    throw new SetupError(
      `cdk cannot be started (${error.message}): ${formatCdkInstallCommand(findPackageManager(cwd))}, ${RUN_AGAIN_HINT}`,
    );
  });
  if (status === 0) return;
  if (errorText.includes('No stacks match'))
    throw new SetupError(
      `the app of cdk.json lacks Muster's stacks. Move muster.yaml into a folder of its own, and run setup there. Or call addMuster in that app (docs/reference/deployment.md#in-your-own-cdk-app), ${RUN_AGAIN_HINT}`,
    );
  const limit_mb = MEMORY_REFUSAL_PATTERN.exec(errorText)?.[1];
  const advice =
    limit_mb === undefined
      ? 'fix the cause that it names above'
      : `Lambda allows only ${limit_mb} MB for a function in this account. Set deployment.maxMemory_mb: ${limit_mb}`;
  throw new SetupError(`cdk ${args[0]} failed: ${advice}${failureNote}, ${RUN_AGAIN_HINT}`);
}

/** Lambda's refusal in a new account. No API shows this limit beforehand. */
const MEMORY_REFUSAL_PATTERN = /MemorySize.{0,120}?less\s+than\s+or\s+equal\s+to\s+(\d+)/is;
