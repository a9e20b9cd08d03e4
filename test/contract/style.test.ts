import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { isTest, listSources, ROOT, stripComments } from './sources.ts';

const all = listSources();

/** Every line of ours that matches, as `file:line`. */
function lines(pattern: RegExp, files = all, code = true): string[] {
  return files.flatMap(({ path, text }) =>
    (code ? stripComments(text) : text)
      .split('\n')
      .flatMap((line, index) => (pattern.test(line) ? [`${path}:${index + 1} ${line.trim()}`] : [])),
  );
}

test('no file is a barrel that only re-exports other files', () => {
  const barrels = all.filter(({ path, text }) => {
    const statements = stripComments(text)
      .split(';')
      .map((statement) => statement.trim())
      .filter((statement) => statement !== '');
    return (
      path.endsWith('.ts') && statements.length > 1 && statements.every((each) => /^export\b.*\bfrom\b/s.test(each))
    );
  });
  expect(barrels.map(({ path }) => path)).toEqual([]);
});

test('no source file contains a machine-specific absolute path', () => {
  // Joined at run time, so that this file does not contain the paths that it searches for. The home of a Lambda sandbox
  // is AWS's.
  const homes = ['home', 'Users', 'work'].map((name) => `/${name}/`).join('|');
  expect(lines(new RegExp(`['"\`](file://)?(${homes})(?!sbx_user)`), all, false)).toEqual([]);
});

describe('injected time and randomness', () => {
  const taken = /\b(Date\.now\(|new Date\(\)|Math\.random\(|setTimeout\(|setInterval\(|randomUUID\()/;

  test.each(['core/', 'lambdas/steps/', 'simulator/aws/', 'simulator/slack/', 'simulator/stepfunctions/'])(
    'code in %s never reads time or randomness from globals',
    (folder) => {
      expect(
        lines(
          taken,
          all.filter(({ path }) => path.startsWith(folder) && !isTest(path)),
        ),
      ).toEqual([]);
    },
  );
});

describe('dependencies', () => {
  const manifest = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8')) as Record<string, Record<string, string>>;
  const versions = { ...manifest['dependencies'], ...manifest['devDependencies'] };

  test('every dependency has an exact version', () => {
    for (const [name, version] of Object.entries(versions))
      expect(version, name).toMatch(/^(npm:[\w@/.-]+@)?\d+\.\d+\.\d+$/);
  });

  test('docs/internals/dependencies.md lists exactly the dependencies in package.json', () => {
    const page = readFileSync(`${ROOT}docs/internals/dependencies.md`, 'utf8');
    const named = [...page.matchAll(/^\| `([^`]+)` \|/gm)].map((match) => match[1]);
    // The SDK's clients share one row, and so do the packages of types.
    const rows = new Set(Object.keys(versions).map((name) => name.replace(/^(@aws-sdk\/client-|@types\/).+/, '$1*')));
    expect(named.sort()).toEqual([...rows].sort());
  });
});
