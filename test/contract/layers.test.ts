import { expect, test } from 'vitest';
import { localImports, sources } from './sources.ts';

/** The modules of `core` and `lambdas`, by the same names in both. A module imports only from those above it. */
const ORDER = [
  'base',
  'aws',
  'drivers',
  'checks',
  'traffic',
  'compute',
  'data',
  'config',
  'plan',
  'engine',
  'steps',
  'operations',
  'slack',
  'reconciler',
  'features',
  'functions',
];

const files = sources().filter(({ path }) => /^(core|lambdas)\//.test(path));
const moduleOf = (path: string): string => path.split('/')[1] ?? '';

test('core and lambdas have these modules and no loose files', () => {
  expect([...new Set(files.map(({ path }) => moduleOf(path)))].filter((name) => !ORDER.includes(name))).toEqual([]);
});

test('a module imports only from modules above it', () => {
  const wrong = files.flatMap((source) =>
    localImports(source)
      .filter((path) => ORDER.indexOf(moduleOf(path)) > ORDER.indexOf(moduleOf(source.path)))
      .map((path) => `${source.path} imports ${path}`),
  );
  expect(wrong).toEqual([]);
});

/** Returns the kind that a file belongs to, such as `data/rds-replica`. A kind's grants begin with its name. */
function findKind(path: string): string | undefined {
  const grants = /^infra\/grants\/(.+)\.ts$/.exec(path)?.[1];
  return grants === undefined
    ? toKindFolder(path)
    : KINDS.find((kind) => `${grants}-`.startsWith(`${kind.split('/')[1]}-`));
}

const toKindFolder = (path: string): string | undefined =>
  /^(?:core|lambdas)\/((?:compute|data|traffic)\/[^/]+)\//.exec(path)?.[1];
const KINDS = [...new Set(files.flatMap(({ path }) => toKindFolder(path) ?? []))];

test('no kind imports another', () => {
  expect(KINDS).toEqual(expect.arrayContaining(['compute/ec2', 'data/rds-replica', 'traffic/arc']));
  const wrong = sources().flatMap((source) => {
    const own = findKind(source.path);
    return localImports(source)
      .filter((path) => own !== undefined && (findKind(path) ?? own) !== own)
      .map((path) => `${source.path} imports ${path}`);
  });
  expect(wrong).toEqual([]);
});
