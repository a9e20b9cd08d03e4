import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { TOOLS } from '../../../scripts/tools.ts';
import { execute } from '../support.ts';
import { type Aws, CREDENTIALS, PERSON_KEY_ID } from './aws.ts';
import { KUBERNETES_BIN } from './cluster.ts';

/** Runs commands in the bash of a person with kubectl and the AWS command line. Returns the output, and throws if they fail. */
export type Terminal = (commands: string) => Promise<string>;

/** Keeps the real command line on loopback. It signs only one token, because each start of it takes a second of CPU. */
const AWS_WRAPPER = `#!/usr/bin/env bash
run() { PATH=$TOOLS_PATH command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }
[[ " $* " == *' get-token '* ]] || { run "$@"; exit; }
[ -s ~/token.json ] || run "$@" >~/token.json
cat ~/token.json
`;

export function createTerminal(aws: Aws, folder: string): Terminal {
  const home = join(folder, 'person');
  mkdirSync(home);
  writeFileSync(join(home, 'aws'), AWS_WRAPPER, { mode: 0o755 });
  const env = {
    ...CREDENTIALS,
    AWS_ACCESS_KEY_ID: PERSON_KEY_ID,
    AWS_ENDPOINT_URL: aws.url,
    AWS_EC2_METADATA_DISABLED: 'true',
    HOME: home,
    KUBECONFIG: join(folder, 'admin.json'),
    PATH: [home, KUBERNETES_BIN, TOOLS.path].join(delimiter),
    TOOLS_PATH: TOOLS.path,
  };
  return async (commands) => {
    writeFileSync(join(home, 'typed.sh'), commands);
    return (await execute('bash', ['-o', 'pipefail', 'typed.sh'], { cwd: home, env, timeout: 300_000 })).stdout;
  };
}
