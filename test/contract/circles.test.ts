import { describe, expect, test } from 'vitest';
import { circles, graphOf, isTest, listSources, type Source } from './sources.ts';

/** Imports of types count too: a circle of types is two files that cannot be read apart. */
const code = listSources().filter(({ path }) => !isTest(path));

/** `simulator/aws`; the files at the root of `simulator` are one group, `simulator`. */
const subfolderOf =
  (folder: string) =>
  (path: string): string | undefined => {
    const [home, next, ...rest] = path.split('/');
    if (home !== folder) return undefined;
    return rest.length === 0 ? folder : `${folder}/${next}`;
  };

const file = (path: string): string => path;

test('no two files import each other, directly or through others', () => {
  expect(circles(graphOf(code, file))).toEqual([]);
});

test.each(['simulator', 'sandbox'])('no two folders of %s import each other, directly or through others', (folder) => {
  const graph = graphOf(code, subfolderOf(folder));
  expect(graph.size).toBeGreaterThan(3);
  expect(circles(graph)).toEqual([]);
});

test('no two folders of cli import each other, directly or through others', () => {
  // The files at the root are left out: some start the folders' commands, and the others serve all folders.
  const graph = graphOf(code, (path) => /^cli\/[^/]+(?=\/)/.exec(path)?.[0]);
  expect(graph.size).toBeGreaterThan(3);
  expect(circles(graph)).toEqual([]);
});

describe('the detector of import cycles', () => {
  const source = (path: string, ...names: string[]): Source => ({
    path,
    text: names.map((name) => `import type { X } from '${name}';\n`).join(''),
  });

  test('the cycle detector finds cycles of two and three files', () => {
    const two = [source('core/a.ts', './b.ts'), source('core/b.ts', './a.ts')];
    expect(circles(graphOf(two, file))).toEqual(['core/a.ts -> core/b.ts -> core/a.ts']);
    const three = [
      source('core/a.ts', './b.ts'),
      source('core/b.ts', './c.ts'),
      source('core/c.ts', './b.ts', './a.ts'),
    ];
    expect(circles(graphOf(three, file))).toContain('core/a.ts -> core/b.ts -> core/c.ts -> core/a.ts');
  });

  test('the cycle detector finds a cycle reached from a file outside it', () => {
    const files = [source('core/a.ts', './b.ts'), source('core/b.ts', './c.ts'), source('core/c.ts', './b.ts')];
    expect(circles(graphOf(files, file))).toEqual(['core/b.ts -> core/c.ts -> core/b.ts']);
  });

  test('the cycle detector accepts two import paths to one file', () => {
    const files = [source('core/a.ts', './b.ts', './c.ts'), source('core/b.ts', './c.ts'), source('core/c.ts')];
    expect(circles(graphOf(files, file))).toEqual([]);
  });

  test('the cycle detector finds a cycle between folders whose files form none', () => {
    const files = [source('simulator/aws/a.ts', '../lambda/b.ts'), source('simulator/lambda/c.ts', '../aws/d.ts')];
    expect(circles(graphOf(files, file))).toEqual([]);
    expect(circles(graphOf(files, subfolderOf('simulator')))).toEqual([
      'simulator/aws -> simulator/lambda -> simulator/aws',
    ]);
  });
});
