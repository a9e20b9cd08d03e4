import { execFile } from 'node:child_process';
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../contract/sources.ts';

interface Archive {
  readonly filename: string;
  readonly size: number;
  readonly files: readonly { readonly path: string }[];
}

/** Writes the archive of the built package into `folder`. */
export async function packArchive(folder: string, env: NodeJS.ProcessEnv): Promise<Archive> {
  const args = ['pack', '--json', '--ignore-scripts', '--pack-destination', folder];
  const { stdout } = await promisify(execFile)('npm', args, { cwd: ROOT, env, maxBuffer: 1e8 });
  return (JSON.parse(stdout) as [Archive])[0];
}

/** The command needs no network, because it leaves CDK to `linkCdk`. */
export const formatInstallCommand = (archive: string): string =>
  `npm install --legacy-peer-deps --no-audit --no-fund ${archive}`;

/** Links this checkout's CDK into a repository, where npm would install it. */
export async function linkCdk(folder: string): Promise<void> {
  const modules = join(folder, 'node_modules');
  for (const name of ['aws-cdk-lib', 'constructs', 'aws-cdk'])
    await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  await symlink('../aws-cdk/bin/cdk', join(modules, '.bin/cdk'));
}
