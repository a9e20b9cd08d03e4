import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { ROOT } from '../contract/sources.ts';

const parsed = parseConfig(readFileSync(join(ROOT, 'muster.yaml'), 'utf8'));
if (!parsed.ok) throw new Error('the example is not valid');
export const { config } = parsed.value;
export const shop = config.applications['shop'] as ApplicationConfig;

export const HOME = 'arn:aws:rds:us-east-1:111122223333:cluster:shop-use1';
export const STANDBY = 'arn:aws:rds:us-west-2:111122223333:cluster:shop-usw2';
export const SILENT = '!Connect timeout on endpoint URL: "https://rds.us-east-1.amazonaws.com/"';

/**
 * The output of `aws` for an operation, or for one in a region. With `!` before it, the command fails with this text.
 * `OPERATION.changes` is what the global cluster shows after that call, and `INTERRUPT` presses Ctrl-C during a call.
 * `OPERATION.then` is its output from the second call on. `dig.NAME` is the address of one name, and `dig.sh`
 * replaces the program.
 */
export type Answers = Readonly<Record<string, string>>;
const WELL: Answers = {
  'get-caller-identity': '111122223333\tarn:aws:iam::111122223333:user/ana',
  'list-executions': 'None',
  'describe-db-clusters.us-east-1': 'available',
  'describe-db-clusters.us-west-2': `${STANDBY}\tavailable\tshop-usw2.example\taurora-postgresql`,
  'describe-global-clusters': `available\tNone\t${HOME}\t${STANDBY}\tconnected`,
  'describe-db-instances': 'available',
  'get-metric-statistics': '226.0',
  'describe-services': '6\t6\tACTIVE',
  'describe-scalable-targets': '4\t24\tFalse',
  'describe-target-health': '6',
  curl: '000',
  dig: '203.0.113.10',
};

interface Played {
  readonly code: number | null;
  readonly said: string;
  /** Everything that would have changed something, in its order: `operation region`. */
  readonly changes: readonly string[];
  readonly calls: string;
}

/** Runs a script with answers that are written down, and a clock that each look at it moves on: by minutes, or hours where home copies. */
export function play(script: string, args: readonly string[], typed: string, answers: Answers, app = shop): Played {
  const folder = mkdtempSync(join(tmpdir(), 'muster-decisions-'));
  const bin = join(folder, 'bin');
  mkdirSync(bin, { recursive: true });
  const put = (name: string, text: string): void => {
    writeFileSync(join(bin, name), `#!/usr/bin/env bash\n${text}\n`);
    chmodSync(join(bin, name), 0o755);
  };
  for (const [name, text] of Object.entries({ ...WELL, ...answers })) writeFileSync(join(folder, name), text);
  put('aws', AWS);
  put('curl', answers['curl.sh'] ?? 'cat curl');
  put('dig', answers['dig.sh'] ?? 'if [ -f "dig.$5" ]; then cat "dig.$5"; else cat dig; fi');
  put('sleep', ':');
  put(
    'date',
    `case "$*" in *%s*) read -r now 2>/dev/null <clock || now=1000; echo $((now + ${script === 'failback.sh' ? 9_000 : 600})) | tee clock ;; *) echo 00:00:00 ;; esac`,
  );
  mkdirSync(join(folder, dirname(script)), { recursive: true });
  for (const { name, text } of renderRunbook({ ...config, applications: { shop: app } }, 'shop')) {
    writeFileSync(join(folder, dirname(script), name), text);
  }
  // The answer `missing` names a program that the script does not find, although this machine may have it.
  put('hide', `command() { [ "$*" != '-v ${answers['missing']}' ] && builtin command "$@"; }`);
  // Without SHLVL, bash reads ~/.bashrc, which may put the real `aws` first.
  const env = {
    PATH: `${bin}:${process.env['PATH']}`,
    SHLVL: '1',
    ...(answers['missing'] && { BASH_ENV: join(bin, 'hide') }),
  };
  const { status, stdout, stderr } = spawnSync(
    'bash',
    ['-c', 'echo $$ >pid; exec bash "$@"', 'bash', script, ...args],
    {
      cwd: folder,
      env,
      input: `${typed}\n`,
      encoding: 'utf8',
    },
  );
  const calls = existsSync(join(folder, 'calls')) ? readFileSync(join(folder, 'calls'), 'utf8') : '';
  rmSync(folder, { recursive: true, force: true });
  const changes = calls.split('\n').flatMap((line) => {
    const [, operation = '', region = ''] = line.split(' ');
    return operation === '' || /^(describe|get|list)-/.test(operation) ? [] : [`${operation} ${region}`];
  });
  return { code: status, said: `${stdout}${stderr}`, changes, calls };
}

/** Like `play`, but both clusters are called shop-db, in the configuration and in every answer. */
export function playWithSameNames(script: string, args: readonly string[], typed: string, answers: Answers): Played {
  const rename = <T>(value: T): T => JSON.parse(JSON.stringify(value).replace(/shop-us(e1|w2)/g, 'shop-db'));
  return play(script, args, typed, rename({ ...WELL, ...answers }), rename(shop));
}

const AWS = `while [[ $1 == --* ]]; do shift 2; done
region=none
for ((at = 1; at < $#; at++)); do [ "\${!at}" != --region ] || { next=$((at + 1)); region=\${!next}; }; done
printf '%s %s %s %s\\n' "$1" "$2" "$region" "\${*:3}" | tr '\\n' ' ' >>calls
echo >>calls
answer=$2.$region
[ -f "$answer" ] || answer=$2
[ -f "$answer" ] || exit 0
text=$(<"$answer")
[ ! -f "$answer.then" ] || cp "$answer.then" "$answer"
[ ! -f "$2.changes" ] || cp "$2.changes" describe-global-clusters
[ "$text" != INTERRUPT ] || kill -INT "$(<pid)"
case $text in '!'*) echo "\${text#!}" >&2; exit 255 ;; esac
printf '%s\\n' "$text"`;
