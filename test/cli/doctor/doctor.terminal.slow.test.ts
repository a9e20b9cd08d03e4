import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DoctorReport } from '../../../cli/doctor/report.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { buildCli } from '../../../scripts/build-cli.ts';
import { expectNothingBroken, HAS_PSEUDO_TERMINAL, listWords, runInTerminal } from '../pseudo-terminal.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

const MORE_NAMES = ['admin', 'billing', 'chat', 'docs', 'login', 'mail', 'media', 'orders', 'search', 'wiki'];

function addCopiesOfBlog(config: Config): Config {
  const blog = JSON.stringify(config.applications['blog']);
  const copies = MORE_NAMES.map((name) => [name, JSON.parse(blog.replaceAll('blog', name))]);
  return { ...config, applications: { ...config.applications, ...Object.fromEntries(copies) } };
}

let cli: CliWorld;
let piped: Awaited<ReturnType<CliWorld['muster']>>;

/** Leaves out the numbers, because the report names the clock's skew and the minutes until the next hourly run. */
const listStableWords = (text: string | readonly string[]) => listWords(text).map((word) => word.replace(/^\d+$/, 'N'));

/** Runs doctor in a terminal, and checks what holds for every report. */
async function runAndCheck(columns: number, env: NodeJS.ProcessEnv = {}) {
  const program = [process.execPath, await buildCli()];
  const screen = await runInTerminal(['doctor'], {
    columns,
    program,
    cwd: cli.folder,
    env: { ...cli.environment, ...env },
  });
  expectNothingBroken(screen);
  expect(screen.status).toBe(piped.status);
  expect(listStableWords(screen.lines)).toEqual(listStableWords(piped.out));
  return { ...screen, lastScreen: listWords(screen.rows.slice(-20)).join(' ') };
}

describe.skipIf(!HAS_PSEUDO_TERMINAL)('two sound applications', () => {
  beforeAll(async () => {
    cli = await openCliWorld();
    await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
    piped = await cli.muster(['doctor']);
  });
  afterAll(() => cli.close());

  test.each([60, 80, 100])('doctor ends with the verdict and one step at %i columns', async (columns) => {
    const { rows, lastScreen, raw } = await runAndCheck(columns);
    expect(lastScreen).toMatch(/READY, EXCEPT for shop, blog, .* Next: for shop, [^.]*minutes?$/);
    expect(raw).toContain('Checking blog (2 of 2)');
    expect(raw).toContain('\x1b[32m✓');
    if (columns === 100) expect(rows.length).toBeLessThanOrEqual(45);
  });

  test('NO_COLOR removes the colours, and a pipe has neither escapes nor wrapped lines', async () => {
    const { raw } = await runAndCheck(100, { NO_COLOR: '1' });
    expect(raw.replaceAll('\r\x1b[K', '')).not.toContain('\x1b');
    expect(piped).toMatchObject({ status: 0, err: '', out: expect.not.stringContaining('\x1b') });
    expect(piped.out).toMatch(/^Not checked: .{200,}\.$/m);
  });

  test('the short report keeps the notices, and --verbose lists every finding of --json', async () => {
    expect(piped.out.match(/^ {2}• .*/gm)).toEqual([
      expect.stringContaining('account 111122223333'),
      expect.stringContaining("Slack's request URL is https://"),
    ]);
    const json = (await cli.muster(['doctor', '--json'])).out;
    expect(json).not.toMatch(/isNotice|nextStep/);
    const { findings }: DoctorReport = JSON.parse(json);
    const verbose = (await cli.muster(['doctor', '--verbose'])).out;
    expect(verbose.match(/^ {2}[✓•!✗?-] /gm)).toHaveLength(findings.length);
  });
});

describe.skipIf(!HAS_PSEUDO_TERMINAL)('twelve applications with two mistakes', { timeout: 180_000 }, () => {
  beforeAll(async () => {
    cli = await openCliWorld(addCopiesOfBlog);
    const yaml = cli.yaml
      .replace('standby: billing-usw2', 'standby: billing-usw3')
      .replace(/(standby:\n +cluster: mail\n +service: mail)/, '$1er');
    await writeFile(join(cli.folder, 'muster.yaml'), yaml);
    piped = await cli.muster(['doctor'], {}, 120_000);
  }, 180_000);
  afterAll(() => cli.close());

  test.each([60, 80, 100])('the last screen names both, and the next step, at %i columns', async (columns) => {
    const { rows, lastScreen } = await runAndCheck(columns);
    expect(lastScreen).toMatch(/✗ billing, mail\b.* NOT READY\. Next: .*muster\.yaml/);
    if (columns === 100) expect(rows.length).toBeLessThanOrEqual(90);
  });

  test('doctor prints each problem once, and at most 220 other words', () => {
    const problemLines = /^(?: {2}[!✗?-]| {6}(?:means|do):) .*/gm;
    expect(piped.status).toBe(1);
    expect(piped.out.match(/the hourly checks have not run yet/g)).toHaveLength(1);
    expect(piped.out.match(/no active ECS service mail\/mailer/g)).toHaveLength(1);
    expect(listWords(piped.out.replace(problemLines, '')).length).toBeLessThanOrEqual(220);
  });
});
