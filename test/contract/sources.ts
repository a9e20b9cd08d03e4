import { globSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository's folder, with a slash at its end. */
export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

export interface Source {
  /** The path relative to the repository, such as `core/plan/plan.ts`. */
  readonly path: string;
  readonly text: string;
}

const FOLDERS = 'core,lambdas,client,statemachines,infra,simulator,sandbox,cli,scripts,bench,test';

/** Returns whether a file is in a folder named `test`. The simulator has such folders of its own. */
export const isTest = (path: string): boolean => /(^|\/)test\//.test(path);

/** Lists every TypeScript and JavaScript file in `FOLDERS`, with its text. That leaves out `examples/`. */
export function listSources(): readonly Source[] {
  return globSync(`{${FOLDERS}}/**/*.{ts,cts,mts,js,cjs,mjs}`, { cwd: ROOT })
    .sort()
    .map((path) => ({ path, text: readFileSync(`${ROOT}${path}`, 'utf8') }));
}

/** Removes comments, so that prose cannot break a rule about code. Strings and line numbers stay. */
export function stripComments(text: string): string {
  const stringOrComment = /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`)|\/\*[\s\S]*?\*\/|\/\/[^\n]*/g;
  return text.replace(stringOrComment, (found, string?: string) => string ?? found.replace(/[^\n]/g, ''));
}

/** Lists every module that a file names in an import, an export or a require. */
export function imports(source: Source): readonly string[] {
  const code = stripComments(source.text);
  const patterns = [
    /(?:^|\n)\s*(?:import|export)\b[^'"`;]*?\bfrom\s*['"]([^'"\n]+)['"]/g,
    /(?:^|\n)\s*import\s*['"]([^'"\n]+)['"]/g,
    /\b(?:import|require)\(\s*['"]([^'"\n]+)['"]/g,
  ];
  return patterns.flatMap((pattern) => [...code.matchAll(pattern)].map((match) => match[1] ?? ''));
}

export const isLocal = (name: string): boolean => name.startsWith('.') || name.startsWith('/');

/** Lists the repository's own files that a file imports, relative to the repository. */
export function localImports(source: Source): readonly string[] {
  return imports(source)
    .filter(isLocal)
    .map((name) => posix.join(posix.dirname(source.path), name));
}

/** The imports between files, or between folders. */
export type Graph = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * Returns the graph of imports. `groupOf` returns the node of a file, or undefined to leave the file out. Imports
 * within a node do not count.
 */
export function graphOf(sources: readonly Source[], groupOf: (path: string) => string | undefined): Graph {
  const graph = new Map<string, Set<string>>();
  for (const source of sources) {
    const from = groupOf(source.path);
    if (from === undefined) continue;
    const targets = graph.get(from) ?? new Set();
    graph.set(from, targets);
    for (const to of localImports(source).map(groupOf)) if (to !== undefined && to !== from) targets.add(to);
  }
  return graph;
}

/** Lists import cycles, each as `a -> b -> a`. It may miss some, but finds at least one if there is any. */
export function circles(graph: Graph): readonly string[] {
  const found: string[] = [];
  const done = new Set<string>();
  const visit = (node: string, path: readonly string[]): void => {
    const start = path.indexOf(node);
    if (start >= 0) found.push([...path.slice(start), node].join(' -> '));
    if (start >= 0 || done.has(node)) return;
    for (const next of graph.get(node) ?? []) visit(next, [...path, node]);
    done.add(node);
  };
  for (const node of graph.keys()) visit(node, []);
  return found;
}
