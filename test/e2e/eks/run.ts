import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { loadConfigFile } from '../../../infra/config-file.ts';
import { ROOT } from '../../contract/sources.ts';
import { execute, narrate } from '../support.ts';
import { CREDENTIALS, deployEksStack, startAws } from './aws.ts';
import { startCluster } from './cluster.ts';
import { playStory, STANDBY } from './story.ts';

const CONFIG = join(ROOT, 'examples/configs/eks.yaml');

/** Plays the packaged driver against a real API server and its controllers. Throws if it fails. Logs go into `folder`. */
export async function playEks(folder: string): Promise<void> {
  const [service] = loadConfigFile(CONFIG).applications['pay']?.services ?? [];
  if (service === undefined) throw new Error(`${CONFIG} has no service`);
  const packageFolder = join(folder, 'package');
  await execute(process.execPath, ['cli/muster.ts', 'package', '--config', CONFIG, '--out', packageFolder], {
    cwd: ROOT,
    env: { ...process.env, AWS_EC2_METADATA_DISABLED: 'true' },
  });
  const children: ChildProcess[] = [];
  const stopChildren = (): void => {
    for (const child of children) child.kill('SIGKILL');
  };
  process.once('exit', stopChildren);
  const aws = await startAws(STANDBY.cluster);
  // The SDK would prefer a profile to these keys.
  const callersEnv = process.env;
  process.env = { ...CREDENTIALS, AWS_ENDPOINT_URL: aws.url, AWS_EC2_METADATA_DISABLED: 'true' };
  try {
    aws.cluster = await startCluster(folder, `${aws.url}/authenticate`, children);
    deployEksStack(aws, packageFolder, STANDBY.region, children);
    narrate('Every part is up');
    await playStory(aws, aws.cluster, service);
  } finally {
    process.env = callersEnv;
    stopChildren();
    aws.server.close().closeAllConnections();
  }
}
