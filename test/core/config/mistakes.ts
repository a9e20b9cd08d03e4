import { type Document, isMap, isScalar, isSeq } from 'yaml';
import type { ConfigProblem } from '../../../core/base/config/problem.ts';
import { parseConfig } from '../../../core/config/parse.ts';

export type Path = readonly (string | number)[];

export interface Node {
  readonly path: Path;
  readonly kind: 'map' | 'list' | 'value';
  readonly value: unknown;
}

/** Returns every map, list and value below the root. */
export function nodesOf(document: Document): readonly Node[] {
  const found: Node[] = [];
  const walk = (node: unknown, path: Path): void => {
    if (isMap(node)) {
      if (path.length > 0) found.push({ path, kind: 'map', value: node.toJSON() });
      for (const { key, value } of node.items) walk(value, [...path, String(key)]);
    } else if (isSeq(node)) {
      found.push({ path, kind: 'list', value: node.toJSON() });
      for (const [index, item] of node.items.entries()) walk(item, [...path, index]);
    } else if (isScalar(node)) {
      found.push({ path, kind: 'value', value: node.value });
    }
  };
  walk(document.contents, []);
  return found;
}

export const problemsOf = (yaml: string): readonly ConfigProblem[] => {
  const result = parseConfig(yaml);
  return result.ok ? [] : result.failure;
};

export const named = (path: Path): string => path.join('.');

interface Mistake {
  readonly yaml: string;
  /** The first problem that names the mistake's key. */
  readonly problem: ConfigProblem | undefined;
}

/**
 * Makes a mistake at each node. Returns what Muster says of a key, and the document in which it was wrong. Nodes of one depth
 * are wrong in one document, so that a few documents are parsed instead of hundreds. Three keys have documents of their own: a
 * wrong `kind` or `strategy` hides its neighbours, and a missing `account` is reported only where nothing else is wrong.
 */
export function mistakes(
  whole: Document,
  at: readonly Node[],
  /** Returns the key to look for, if it is not the node's. */
  make: (document: Document, path: Path) => string | undefined,
) {
  const found = new Map<string, Mistake>();
  const groupOf = ({ path }: Node): string => `${path.length} ${/^(kind|strategy|account)$/.test(String(path.at(-1)))}`;
  for (const group of new Set(at.map(groupOf))) {
    const document = whole.clone();
    const keys = at.filter((node) => groupOf(node) === group).map(({ path }) => make(document, path) ?? named(path));
    const yaml = String(document);
    const problems = new Map(
      problemsOf(yaml)
        .toReversed()
        .map((problem) => [problem.key, problem]),
    );
    for (const key of keys) found.set(key, { yaml, problem: problems.get(key) });
  }
  return (key: string): Mistake => found.get(key) ?? { yaml: '', problem: undefined };
}
