import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { APPLICATION_CHANGING_KINDS } from '../../core/base/kinds.ts';
import type { Stream } from '../../core/base/streams.ts';
import { VERSION } from '../../core/base/version.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { listSteps } from '../../core/flows/registry.ts';
import { createNextEvent, serializeEvent } from '../../core/ledger/chain.ts';
import { COMMANDS } from '../../core/slack/commands.ts';
import { stepsPage } from '../../scripts/steps.ts';
import { commandsOf, commandsOfScript, complaint } from './aws-commands.ts';
import { anchorsOf, headingsOf, prose } from './markdown.ts';
import { ROOT, stripComments } from './sources.ts';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const pages = globSync(['README.md', 'CHANGELOG.md', 'SECURITY.md', 'docs/**/*.md', '{simulator,sandbox}/README.md'], {
  cwd: ROOT,
})
  .map((path) => path.replaceAll('\\', '/'))
  .sort();
const { files: PACKED_GLOBS } = JSON.parse(read('package.json')) as { files: string[] };
/** The files of the package. npm adds the README and the licence, and all that a folder holds. */
const PACKED = new Set(
  globSync(['README.md', 'LICENSE', ...PACKED_GLOBS.flatMap((glob) => [glob, `${glob}/**`])], { cwd: ROOT }),
);
/** The pages whose commands people type during an incident. */
const runbook = pages
  .filter((page) =>
    /^docs\/(operate|on-call\/.+|reference\/(steps|by-hand|databases|ledger|replication))\.md$/.test(page),
  )
  .map(read)
  .join('\n');

test('VERSION matches the version in package.json', () => {
  expect(VERSION).toBe((JSON.parse(read('package.json')) as { version: string }).version);
});

test('the install instructions and the changelog name the current version', () => {
  const archives = pages.flatMap((page) => read(page).match(/muster-[\d.]+\.tgz/g) ?? []);
  expect(new Set(archives)).toEqual(new Set([`muster-${VERSION}.tgz`]));
  expect(headingsOf(read('CHANGELOG.md'), '2')).toContain(VERSION);
});

test('the npm package includes every file under docs/', () => {
  expect(globSync('docs/**/*.*', { cwd: ROOT }).filter((file) => !PACKED.has(file))).toEqual([]);
});

describe('docs/reference/steps.md', () => {
  const page = read('docs/reference/steps.md');

  const steps = [...new Set(APPLICATION_CHANGING_KINDS.flatMap((kind) => listSteps(kind)))];
  const readSection = (id: string): string =>
    new RegExp(`\\n## ${id}\\n>.*\\n\\n([^]*?)(?=\\n## |$)`).exec(page)?.[1] ?? '';

  test.each(steps)('the section on $id begins with its purpose', ({ id }) => {
    expect(readSection(id)).toMatch(/^[A-Z*]/);
  });

  // The other steps only handle votes, end an operation, or read something for a drill.
  const acting = steps.filter((step) => step.isRolledBack || !step.runsWithoutApproval || step.id === 'preflight');

  test.each(acting)('the section on $id gives its time limit and manual procedure', ({ id }) => {
    expect(readSection(id)).toContain('**Limit:**');
    expect(readSection(id)).toContain('**By hand');
  });

  const skippable = listSteps('promote')
    .concat(listSteps('failback'))
    .filter((step) => step.afterCrash === 'ask-people' && step.noSkipReason === undefined);

  test.each([...new Set(skippable)])('the section on $id says what Skip risks', ({ id }) => {
    expect(readSection(id)).toContain('**Skip:**');
  });

  test('the step reference lists causes for each step that pauses on timeout', () => {
    const pausing = steps.map(({ id }) => readSection(id)).filter((text) => /\*\*Limit:.* pauses /.test(text));
    expect(pausing.length).toBeGreaterThan(15);
    expect(pausing.filter((text) => !text.includes('**Paused:**'))).toEqual([]);
  });

  test('the docs generator repairs an outdated diagram of the promote', () => {
    const outdated = page.replace(' (verify)\n', ' (gone)\n');
    expect(outdated).not.toBe(page);
    expect(stepsPage(outdated)).toBe(page);
  });

  test('each documented payload for a custom function expands to a JSON event in bash', () => {
    const payloads = page.match(/(?<=fileb:\/\/<\()[^)]+/g) ?? [];
    expect(payloads.length).toBeGreaterThan(5);
    for (const payload of payloads) {
      const event = execFileSync('bash', ['-uc', `APP=shop HOME_R=a STANDBY_R=b; ${payload}`], { encoding: 'utf8' });
      expect(JSON.parse(event)).toMatchObject({ version: 1, application: 'shop' });
    }
  });

  test('the docs generator adds a section for an undocumented step', () => {
    const [before = '', after = ''] = page.split('## verify\n');
    const without = before + after.slice(after.indexOf('\n## ') + 1);
    expect(without).not.toContain('## verify');
    expect(stepsPage(without)).toMatch(/## verify\n> \*\*Verify from outside\*\* .*\n\n## own-served/);
  });
});

describe('the runbook', () => {
  test('every `aws` command in the runbook exists and has valid options', () => {
    const commands = commandsOf(runbook);
    expect(commands.length).toBeGreaterThan(40);
    expect(commands.flatMap((command) => complaint(command) ?? [])).toEqual([]);
  });

  test('every regional `aws` command in the runbook passes --region', () => {
    const global = ['route53'];
    const silent = commandsOf(runbook).filter(
      ({ service, options }) => !global.includes(service) && !options.includes('region'),
    );
    expect(silent.map(({ line }) => line)).toEqual([]);
  });

  test('every Lambda function named in the runbook is deployed', () => {
    const named = [...runbook.matchAll(/(?:\/aws\/lambda\/|--function-name )muster-([a-z-]+)(?![a-z<-])/g)];
    expect(named.length).toBeGreaterThan(3);
    const known = MAIN_FUNCTIONS.map((spec) => spec.name);
    for (const [, name = ''] of named) if (name !== 'step-') expect(known).toContain(name);
  });

  test('the runbook sets every shell variable that it uses', () => {
    const blocks = [...runbook.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map((match) => match[1] ?? '').join('\n');
    const set = new Set([...blocks.matchAll(/\b([A-Z][A-Z_]+)=/g)].map((match) => match[1]));
    const used = [...blocks.matchAll(/\$([A-Z][A-Z_]+)/g)].map((match) => match[1]);
    expect(used.filter((name) => !set.has(name))).toEqual([]);
  });
});

test('every /dr command in the docs exists or is marked as not yet available', () => {
  const known: readonly string[] = COMMANDS.map((command) => command.name);
  const unknown = pages.flatMap((page) =>
    read(page)
      .split('\n')
      .filter((line) => !/\b(no|not)\b.*\byet\b|later/i.test(line))
      .flatMap((line) => [...line.matchAll(/`\/dr ([a-z-]+)/g)].map((match) => match[1] ?? ''))
      .filter((name) => !known.includes(name))
      .map((name) => `${page}: /dr ${name}`),
  );
  expect(unknown).toEqual([]);
});

describe.each(pages)('%s', (page) => {
  const text = prose(read(page));
  const links = [...text.matchAll(/\[[^\]]*\]\(([^)\s]+)\)/g)].map(([, target = '']) => ({ target }));
  const local = links.filter(({ target }) => !/^[a-z]+:/.test(target));
  const fileOf = (target: string): string =>
    target.startsWith('#') ? page : posix.join(posix.dirname(page), target.split('#')[0] ?? '');

  test('every relative link on the page points to an existing file and heading', () => {
    const dead = local.filter(({ target }) => {
      const file = fileOf(target);
      if (!existsSync(join(ROOT, file))) return true;
      const anchor = target.split('#')[1];
      return anchor !== undefined && !anchorsOf(read(file)).includes(anchor);
    });
    expect(dead).toEqual([]);
  });

  test('a packaged page links only to packaged files', () => {
    if (!PACKED.has(page)) return;
    expect(local.filter(({ target }) => !PACKED.has(fileOf(target)))).toEqual([]);
  });

  test('every symbol that the page cites is declared in the cited file', () => {
    const named = [...text.matchAll(/`([A-Za-z_]\w*)`(?:\s+in\s+`|\]\()([\w./-]+\.ts)[`)]/g)];
    const missing = named.flatMap(([, symbol, path = '']) => {
      const file = existsSync(join(ROOT, fileOf(path))) ? fileOf(path) : path;
      const declared = new RegExp(`\\b(function|const|class|interface|type)\\s+${symbol}\\b`);
      return declared.test(stripComments(read(file))) ? [] : [`${symbol} in ${file}`];
    });
    expect(missing).toEqual([]);
  });

  test('every repository path on the page exists', () => {
    const named = [...text.matchAll(/`([^`\s]+)`/g)]
      .map((match) => match[1] ?? '')
      .filter((name) =>
        /^(core|lambdas|infra|client|statemachines|simulator|sandbox|cli|scripts|test|docs|bench)\/[\w./-]*$/.test(
          name,
        ),
      );
    expect(named.filter((name) => !existsSync(join(ROOT, name)))).toEqual([]);
  });
});

describe('the script that verifies the ledger', () => {
  const STREAM = 'op#us-west-2#promote-shop-20261120-2314-7f3a';
  const shell = read('examples/verify-stream.sh');
  const script = /node -e '\n([\s\S]*?)\n?'$/m.exec(shell)?.[1] ?? '';
  const folder = mkdtempSync(join(tmpdir(), 'muster-docs-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const run = (rows: readonly (readonly string[])[]): string => {
    writeFileSync(join(folder, 'stream.json'), JSON.stringify(rows));
    return execFileSync(process.execPath, ['-e', script], { cwd: folder, env: { STREAM }, encoding: 'utf8' });
  };
  const rows = chain(STREAM, 3);

  test('the ledger verification script uses valid AWS CLI commands', () => {
    const commands = commandsOfScript(shell);
    expect(commands.map(({ service }) => service)).toEqual(['dynamodb', 'kms']);
    expect(commands.flatMap((command) => complaint(command) ?? [])).toEqual([]);
  });

  test('the verification script prints NO EVENTS for an empty stream', () => {
    expect(run([])).toBe('NO EVENTS\n');
  });

  test('the verification script accepts an intact stream and writes its digests and MACs for KMS', () => {
    expect(run(rows)).toBe('');
    const [, mac = '', body = ''] = rows[1] ?? [];
    const digest = createHash('sha256').update(body, 'utf8').digest();
    expect(readFileSync(join(folder, 'digest.2'))).toEqual(digest);
    expect(readFileSync(join(folder, 'mac.2')).toString('base64url')).toBe(mac);
    expect(statSync(join(folder, 'mac.2')).size).toBe(32);
  });

  test('the verification script detects a gap in the events', () => {
    expect(run(rows.filter((_, index) => index !== 1))).toMatch(/GAP at 2/);
  });

  test('the verification script detects a stream copied from another operation', () => {
    expect(run(chain('op#us-west-2#promote-shop-20261101-0000-0000', 2))).toMatch(
      /OF ANOTHER STREAM 1\nOF ANOTHER STREAM 2/,
    );
  });

  test('the verification script detects a replaced event', () => {
    const [first = [], second = [], third = []] = rows;
    const forged = [second[0] ?? '', Buffer.alloc(32, 9).toString('base64url'), second[2] ?? ''];
    expect(run([first, forged, third])).toMatch(/NOT CHAINED 3/);
  });
});

/** `[seq, mac, body]` as the runbook's query answers, with MACs of the right form. */
function chain(stream: Stream, length: number): readonly (readonly [string, string, string])[] {
  const made: [string, string, string][] = [];
  let last: { event: LedgerEvent; body: string; mac: string } | undefined;
  for (let seq = 1; seq <= length; seq += 1) {
    const wanted = { type: 'application-locked', by: 'muster', data: { reason: `reason ${seq}, ünïcödé` } } as const;
    const event = createNextEvent(stream, last, wanted, `id-${seq}`, '2026-11-20T23:14:00.000Z');
    const body = serializeEvent(event);
    const mac = createHash('sha256').update(`key ${body}`).digest('base64url');
    last = { event, body, mac };
    made.push([String(seq), mac, body]);
  }
  return made;
}

describe('the next action in a message', () => {
  const said = globSync('{core,lambdas}/**/*.ts', { cwd: ROOT }).map((path) => stripComments(read(path)));

  test('a message that cites a section of the docs also names its file', () => {
    const named = said.flatMap((text) => [...text.matchAll(/.{0,50}section \\?"[^"$]+"/gi)].map(([found]) => found));
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((words) => !/docs\/[\w/-]+\.md, section/.test(words))).toEqual([]);
  });

  test('no message suggests a voting method that does not exist', () => {
    expect(said.filter((text) => /command line \(|does not need Slack/.test(text))).toEqual([]);
  });
});
