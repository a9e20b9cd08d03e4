import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { PARTS, SHARDS } from '../runner/parts.ts';
import { formatReplay, formatTestCommand } from '../runner/replay.ts';
import { ROOT } from './sources.ts';

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');
const run = (...args: string[]) => spawnSync(join(ROOT, '.ci/run'), args, { encoding: 'utf8' });
const listCommands = (...stages: string[]) =>
  run('--list', ...stages)
    .stdout.trim()
    .split('\n');

/** A checkout with a copy of the script. Its npm passes one test in each job, unless `cases` has a branch for its arguments. */
function makeCheckout(shard: string | Buffer = '1') {
  const home = mkdtempSync(join(tmpdir(), 'muster-ci-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const folder = join(home, 'a checkout');
  const write = (file: string, text: string | Buffer) => writeFileSync(join(folder, file), text, { mode: 0o755 });
  cpSync(join(ROOT, '.ci/run'), join(folder, '.ci/run'));
  write('.ci/shard', shard);
  write('.ci/tools', '#!/bin/sh\necho "$TOOLS_SAY"');
  write('.gitignore', 'dist/');
  spawnSync('git', ['init', '--quiet', folder]);

  const play = (stages: string[], cases = '', TOOLS_SAY = '') => {
    const npm = `#!/bin/sh\ncase "$*" in ${cases} ci* | *check*) ;; *) echo '1 passed, 0 failed' ;; esac`;
    writeFileSync(join(home, 'npm'), npm, { mode: 0o755 });
    const env = { PATH: `${home}:/usr/bin:/bin`, HOME: home, SHLVL: '1', TOOLS_SAY };
    const { status, stdout, stderr } = spawnSync(join(folder, '.ci/run'), stages, { encoding: 'utf8', env });
    return { status, stdout, stderr, jobs: stdout.match(/(?<=^== ).*/gm)?.join(' ') ?? '' };
  };
  return { folder, write, play };
}

const runCopy = (shard: string | Buffer, cases = '') => makeCheckout(shard).play([], cases);

// macOS has bash 3, which lacks the script's tables.
describe.runIf(process.platform === 'linux')('.ci/run', () => {
  test('`all` plays the checks, every part of the tests, and thirteen end-to-end scenarios', () => {
    const commands = listCommands('all');
    expect(commands.filter((command) => !command.includes('e2e'))).toEqual([
      'npm run check',
      'npm run test',
      ...['core', ...SHARDS].map((part) => `npm run test -- --${part}`),
      'npm run test:denials',
      'npm run test -- --pinned',
      'npm run test -- --privilege',
    ]);
    expect(commands.filter((command) => /^npm run test( |$)/.test(command))).toHaveLength(PARTS.length);
    const scenarios = commands.flatMap((command) => /e2e -- (?:--jobs=2 )?(.*)/.exec(command)?.[1]?.split(' ') ?? []);
    expect(scenarios.sort()).toEqual([
      'addresses',
      'closed',
      'eks',
      'forced',
      'lost-rows',
      'mysql',
      'names',
      'partial',
      'planned',
      'resume',
      'serverless',
      'setup',
      'writes',
    ]);
  });

  test('the workflow plays the same as `all`, with the shards side by side', () => {
    const { jobs } = parse(read('.github/workflows/ci.yaml'));
    const { stage } = jobs.test.strategy.matrix;
    expect(stage).toEqual(['core', ...SHARDS, 'denials', 'pinned']);
    expect([jobs.privilege.needs, jobs.privilege.steps.at(-1).run]).toEqual(['test', '.ci/run privilege']);
    expect(listCommands(...stage, 'privilege')).toEqual(listCommands('all'));
  });

  test.each(['3', '3\r\n', '\ufeff3\n', Buffer.from('\ufeff3\r\n', 'utf16le')])(
    'it plays the core and the shard of .ci/shard, however that was saved (%#)',
    (shard) => {
      const { status, stdout, jobs } = runCopy(shard);
      expect(jobs).toBe('install check test core e2e-core shard-3 e2e-3');
      expect([status, stdout]).toEqual([0, expect.stringMatching(/\n5 passed, 0 failed\n$/)]);
    },
  );

  test.each(['', '5', '1 2', 'one'])('it refuses the shard %j', (shard) => {
    expect(runCopy(shard)).toMatchObject({ status: 2, stderr: expect.stringContaining('a number from 1 to 4') });
  });

  test.each([
    ['the lint fails', '*check*) exit 1 ;;', /FAILED in check.*5 passed, 1 failed\n$/s],
    [
      'a job beside another fails',
      '*forced) echo "0 passed, 2 failed"; exit 1 ;;',
      /in e2e-core.*4 passed, 2 failed\n$/s,
    ],
    ['a job counts nothing', '*shard-1) ;;', /FAILED in shard-1.*4 passed, 1 failed\n$/s],
    ['npm ci fails', 'ci*) exit 1 ;;', /no test ran.*0 passed, 1 failed\n$/s],
  ])('it fails if %s', (_, cases, ending) => {
    expect(runCopy('1', cases)).toMatchObject({ status: 1, stdout: expect.stringMatching(ending) });
  });

  test('a red run gives one command for each failure, or else that of its job', () => {
    const lines = Array.from({ length: 20 }, (_, n) => [`FAILED a.test.ts > row ${n}`, formatReplay(`play ${n}`)]);
    const output = [...lines.flat(), 'FAILED vitest, outside a test', '0 passed, 21 failed'].join('\\n');
    const { stdout } = runCopy('1', `*shard-1) printf '${output}\\n'; exit 1 ;; *check*) exit 1 ;;`);

    expect(stdout.match(/(?<=^FAILED in .*\n {2}).*/gm)).toEqual([
      'npm run check',
      ...lines.map((_, n) => `play ${n}`),
      'npm run test -- --shard-1',
    ]);
  });

  describe('`all`', () => {
    const FAILING_SHARD = '*shard-2) echo "0 passed, 1 failed"; exit 1 ;;';
    const getLeft = (stdout: string) => stdout.match(/(?<=^Left: ).*/gm);

    test('goes on with what has not passed, and counts the earlier sittings', () => {
      const { play } = makeCheckout();
      play(['core']);

      const first = play(['all'], FAILING_SHARD);
      expect(first.jobs).toMatch(/^install shard-1 e2e-1 shard-2 e2e-2 .* denials privilege pinned$/);
      expect([first.status, getLeft(first.stdout)]).toEqual([
        1,
        [`${SHARDS.join(' ')} denials pinned privilege`, 'shard-2'],
      ]);

      const total = new RegExp(`\\nLeft: nothing\\n\\n${listCommands('all').length - 1} passed, 0 failed\\n$`);
      expect(play(['all'])).toMatchObject({ status: 0, jobs: 'install shard-2', stdout: expect.stringMatching(total) });
      expect(play(['all'])).toMatchObject({ status: 0, jobs: '', stdout: expect.stringMatching(total) });
    });

    test('plays a stage again that has failed since it passed', () => {
      const { play } = makeCheckout();
      play(['all']);
      expect(play(['shard-2'], FAILING_SHARD).jobs).toBe('install shard-2 e2e-2');
      expect(play(['all']).jobs).toBe('install shard-2');
    });

    test('begins anew after any change of the tree, also one that is not committed', () => {
      const { play, write } = makeCheckout();
      const { jobs } = play(['all']);
      write('new.ts', '');
      expect(play(['all']).jobs).toBe(jobs);
    });

    test('does not trust a job during which the tree changed', () => {
      const { play, folder } = makeCheckout();
      play(['denials'], '*denials*) touch new.ts; echo "1 passed, 0 failed" ;;');
      rmSync(join(folder, 'new.ts'));
      expect(play(['all']).jobs).toContain('denials');
    });

    test('does not trust a job whose tools were missing', () => {
      const { play } = makeCheckout();
      play(['shard-1'], '', 'NOT INSTALLED: chromium');
      expect(play(['all']).jobs).toContain('shard-1');
    });

    test('is refused outside a git checkout, where the other stages still play', () => {
      const { play, folder } = makeCheckout();
      rmSync(join(folder, '.git'), { recursive: true });
      expect(play(['all'])).toMatchObject({ status: 2, jobs: '', stderr: expect.stringContaining('git checkout') });
      expect(play([]).status).toBe(0);
    });
  });

  test('a misspelt stage is refused before anything is installed', () => {
    const { status, stdout, stderr } = run('tset');
    expect([status, stdout, stderr]).toEqual([
      2,
      '',
      expect.stringMatching(/no stage 'tset'.*e2e explore.*rest.*test/),
    ]);
  });
});

test.each(["it's `$HOME` (2 * 3) [a|b] > c?", 'a\\d {1} "two" ^ +.'])(
  'the command for the title %j selects it alone',
  (title) => {
    const printArguments = `npx() { printf %s "$5"; }; ${formatTestCommand('a.test.ts', title)}`;
    const pattern = new RegExp(spawnSync('bash', ['-c', printArguments], { encoding: 'utf8' }).stdout);
    expect([title, `${title}!`, `!${title}`].map((one) => pattern.test(one))).toEqual([true, false, false]);
  },
);

const { scripts }: { scripts: Record<string, string> } = JSON.parse(read('package.json'));

test('the release workflow draws no new seed', () => {
  const expand = (text: string): string[] =>
    [...text.matchAll(/npm run (?:-s )?([\w:-]+)/g)].flatMap(([, name = '']) => [
      `${scripts[name]}`,
      ...expand(`${scripts[name]}`),
    ]);
  const commands = expand(read('.github/workflows/release.yaml'));
  expect(commands).toContain(scripts['test:stories']);
  expect(commands.filter((command) => /\$\$|\$RANDOM/.test(command))).toEqual([]);
});

test('the contributor’s table names every npm script', () => {
  const [, table = ''] = /^## Scripts\n(.*?)^## /ms.exec(read('docs/internals/contributing.md')) ?? [];
  expect(Object.keys(scripts).filter((name) => !table.includes(`\`${name}\``))).toEqual([]);
});

test('toMatchObject fails if a bare regular expression does not match the text', () => {
  expect(() => expect({ why: 'one text' }).toMatchObject({ why: /another/ })).toThrow();
});

test('.ci/tools refuses a call without a folder', () => {
  // If it went on, it would stop at the unknown purpose, before it installs anything.
  const { status, stderr } = spawnSync('/bin/bash', [join(ROOT, '.ci/tools'), '', 'none'], { encoding: 'utf8' });
  expect(stderr).toMatch(/^.*usage: \.ci\/tools FOLDER.*\n$/);
  expect(status).not.toBe(0);
});
