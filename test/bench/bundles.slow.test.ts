import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type BundleReport, bundleReport } from '../../bench/bundles.ts';
import { bundlesText, WORTH_A_LOOK_BYTES } from '../../bench/bundles-text.ts';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { ALL_FUNCTIONS, LAMBDA_BUNDLES, MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { type Bundle, buildConfigured } from '../../scripts/build.ts';

/** The times depend on the machine, so these tests check only what is the same everywhere. */
let folder: string;
let bundles: readonly Bundle[];
let report: BundleReport;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-bundles-'));
  bundles = await buildConfigured(await loadConfigOrExample(), folder);
  report = await bundleReport(bundles, 1);
});
afterAll(() => rm(folder, { recursive: true }));

const { bundle: STEP } = MAIN_FUNCTIONS.find(({ name }) => name.startsWith('step-')) ?? { bundle: '' };

test('the report has one row for each deployed bundle, and lists every function under a bundle', () => {
  expect(report.rows.map(({ bundle }) => bundle).toSorted()).toEqual(LAMBDA_BUNDLES.toSorted());
  const names = ALL_FUNCTIONS.map(({ name }) => name);
  expect(report.rows.flatMap(({ functions }) => functions).toSorted()).toEqual(names.toSorted());
});

test('the report gives each bundle’s file size, largest first', async () => {
  for (const { bundle, file } of bundles) {
    const row = report.rows.find((each) => each.bundle === bundle);
    expect(row?.bytes, bundle).toBe((await stat(file)).size);
    expect(row?.packed_bytes, bundle).toBe(gzipSync(await readFile(file), { level: 9 }).length);
  }
  const sizes = report.rows.map(({ bytes }) => bytes);
  expect(sizes).toEqual(sizes.toSorted((a, b) => b - a));
});

test('a bundle’s listed packages account for over 90 percent of its size', () => {
  for (const { bundle, bytes, packages } of bundles) {
    const inside = Object.values(packages).reduce((sum, each) => sum + each, 0);
    expect(inside / bytes, bundle).toBeGreaterThan(0.9);
    expect(inside, bundle).toBeLessThanOrEqual(bytes);
    expect(packages['muster'], bundle).toBeGreaterThan(0);
  }
  const flagEndpoint = bundles.find(({ bundle }) => bundle === 'flag-endpoint');
  expect(flagEndpoint?.packages['@aws-sdk/client-s3']).toBeGreaterThan(10_000);
  expect(flagEndpoint?.packages['@aws-sdk/client-rds']).toBeUndefined();
});

test('the report fails if a bundle exports no handler', async () => {
  const broken = {
    bundle: 'broken',
    file: resolvePackagePath('bench/quartiles.ts'),
    bytes: 1,
    inputs: [],
    packages: {},
  };
  await expect(bundleReport([broken], 1)).rejects.toThrow('no handler');
});

describe('the bundle report as text', () => {
  const made = (bytes: number): BundleReport => ({
    rows: [
      {
        bundle: 'step',
        functions: ['step-one', 'step-two', 'step-three'],
        bytes,
        packed_bytes: 250_400,
        packages: [{ name: '@smithy/core', bytes: 143_713 }],
        load_ms: { low: 100.7, median: 110, high: 115.5 },
      },
    ],
    empty_ms: { low: 21, median: 22, high: 24.3 },
    rounds: 15,
  });

  test('the text report shows each bundle’s figures and an empty module as the baseline', () => {
    const lines = bundlesText(made(939_000)).split('\n');
    const words = (start: string): readonly string[] =>
      lines.find((one) => one.startsWith(start))?.split(/ {2,}/) ?? [];
    expect(words('step ')).toEqual(['step', '939', '250', '110.0', '101-116', '88.0', '5.00']);
    expect(words('an empty module')).toEqual(['an empty module', '22.0', '21-24']);
    expect(lines).toContain('step           @smithy/core 144; step-one and 2 more');
    expect(lines.at(-1)).toBe('None is larger than 1000 KB.');
  });

  test('the text report names bundles larger than 1000 KB', () => {
    expect(
      bundlesText(made(WORTH_A_LOOK_BYTES + 1))
        .split('\n')
        .at(-1),
    ).toBe('Larger than 1000 KB, worth a look: step.');
  });

  test('the text report has a line for every built bundle', () => {
    const text = bundlesText(report);
    for (const { bundle } of report.rows) expect(text).toContain(`\n${bundle.padEnd(15)}`);
    // The largest part of the bundle, whichever package that is.
    expect(text).toMatch(new RegExp(`\\n${STEP.padEnd(15)}[@a-z][^\\n]* \\d+[,;]`, 'i'));
  });
});
