import { describe, expect, test } from 'vitest';
import { imports, isLocal, isTest, listSources, localImports, type Source, stripComments } from './sources.ts';

/** What calls AWS and Slack, for the other programs too. */
const ADAPTERS = [
  'lambdas/base',
  'lambdas/aws',
  'lambdas/drivers',
  'lambdas/checks',
  'lambdas/compute',
  'lambdas/ledger/ledger.ts',
  'lambdas/ledger/macs.ts',
  'lambdas/evidence/verdict-records.ts',
  'lambdas/slack/caller.ts',
  'lambdas/slack/encode-requests.ts',
];

/** These only read. An audit reads the data as the planning function does, and doctor reads operations as the deploy check does. */
const OBSERVERS = ['lambdas/data/stores.ts', 'lambdas/plan/observe.ts', 'lambdas/deploy-check/preview.ts'];

/**
 * Who may import whom. A folder may always import itself. Packages and node's modules are free but in `core`.
 */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  core: [],
  lambdas: ['core'],
  statemachines: ['core'],
  infra: ['core', 'statemachines'],
  client: ['core', ...ADAPTERS],
  simulator: [],
  sandbox: ['core', 'simulator', 'client', 'infra/grants', 'infra/grants.ts', 'infra/deployment-target.ts'],
  scripts: ['core', 'statemachines', 'infra', 'simulator/lambda/direct/plugin.ts'],
  bench: ['core', 'infra', 'simulator', 'sandbox', 'scripts', 'cli'],
  cli: ['core', 'client', 'simulator', 'sandbox', ...ADAPTERS, ...OBSERVERS, 'infra', 'scripts'],
  test: ['core', 'client', 'lambdas', 'statemachines', 'infra', 'simulator', 'sandbox', 'scripts', 'bench', 'cli'],
};

/**
 * What the rules may use: a validator and a parser of text. Nothing of node, no SDK, nothing that does I/O. `@slack/types`
 * has types and no code.
 */
const CORE_PACKAGES = ['valibot', 'yaml', '@slack/types'];

const all = listSources();

const within = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);

function forbidden(source: Source): string[] {
  const home = isTest(source.path) ? 'test' : (source.path.split('/')[0] ?? '');
  const allowed = [home, ...(MAY_IMPORT[home] ?? [])];
  return localImports(source).filter((path) => !allowed.some((folder) => within(path, folder)));
}

test.each(Object.keys(MAY_IMPORT))('%s imports only what the architecture allows it', (folder) => {
  const broken = all
    .filter((source) => within(source.path, folder))
    .flatMap((source) => forbidden(source).map((path) => `${source.path} imports ${path}`));
  expect(broken).toEqual([]);
});

test('every file is in a folder that the architecture names', () => {
  const folders = new Set(all.map((source) => source.path.split('/')[0]));
  expect([...folders].filter((folder) => folder === undefined || !(folder in MAY_IMPORT))).toEqual([]);
  expect(all.length).toBeGreaterThan(20);
});

describe('core', () => {
  const core = all.filter((source) => within(source.path, 'core'));

  test('core imports no external module except its validator and parser', () => {
    const broken = core.flatMap((source) =>
      imports(source)
        .filter((name) => !isLocal(name) && !CORE_PACKAGES.includes(name))
        .map((name) => `${source.path} imports ${name}`),
    );
    expect(broken).toEqual([]);
  });

  test('core uses no global clock, randomness, environment, timer or I/O', () => {
    const impure =
      /\b(Date\.now|new Date\(\)|Math\.random|process\.|setTimeout|setInterval|setImmediate|performance\.|crypto\.|console\.|fetch\()/;
    const broken = core.flatMap((source) =>
      stripComments(source.text)
        .split('\n')
        .filter((line) => impure.test(line.replace(/(['"`])(?:\\.|(?!\1).)*\1/g, '')))
        .map((line) => `${source.path}: ${line.trim()}`),
    );
    expect(broken).toEqual([]);
  });
});

describe('the import check', () => {
  const source = (path: string, text: string): Source => ({ path, text });

  test('the import check recognises every form of import', () => {
    const text = [
      "import a from './a.ts';",
      "import type { B } from './b.ts';",
      "import {\n  c,\n} from './c.ts';",
      "export { d } from './d.ts';",
      "import './e.ts';",
      "const f = await import('./f.ts');",
      "const g = require('./g.ts');",
      "// import h from './h.ts';",
    ].join('\n');
    expect(imports(source('core/x.ts', text))).toHaveLength(7);
  });

  test('the import check reports imports that the architecture forbids', () => {
    expect(forbidden(source('core/x.ts', "import { y } from '../lambdas/y.ts';"))).toEqual(['lambdas/y.ts']);
    expect(forbidden(source('cli/x.ts', "import { y } from '../lambdas/steps/y.ts';"))).toEqual(['lambdas/steps/y.ts']);
    expect(forbidden(source('cli/x.ts', "import { y } from '../lambdas/base/y.ts';"))).toEqual([]);
    expect(forbidden(source('lambdas/x.ts', "import { y } from '../test/y.ts';"))).toEqual(['test/y.ts']);
  });
});
