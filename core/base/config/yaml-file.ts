import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  visit,
  type YAMLMap,
} from 'yaml';
import { groupBy } from '../group-by.ts';
import { findNearestWord } from '../nearest.ts';
import type { Result } from '../result.ts';
import { isMapping, type KeyPath } from './key-paths.ts';
import type { ConfigProblem } from './problem.ts';
import { explainYamlError } from './yaml-errors.ts';
import { findExceededYamlLimit, isNestedTooDeep, TOO_DEEP_FIX } from './yaml-limits.ts';

/** The values of a YAML file, and where each was written. */
export interface YamlFile {
  readonly value: unknown;
  /** Problems that do not prevent checking the rest. */
  readonly problems: readonly ConfigProblem[];
  /** Returns the line of the key or list item, or else of its parent. Undefined for the whole file. */
  findLine(path: KeyPath): number | undefined;
  /** Returns the source text of a non-string scalar. Errors quote it, because parsing changes values like `012345678901`. */
  getSourceText(path: KeyPath): string | undefined;
  /** Returns the hint that `muster discover` wrote after `# FILL IN:` at an empty key, or undefined if there is none. */
  getFillInHint(path: KeyPath): string | undefined;
}

/** More uses of anchors than any real file has. Without a limit, a file of a few lines could fill the memory. */
const MAX_ALIASES = 10_000;

/** Reads YAML 1.2 with the merge keys (`<<`) of 1.1. */
export function parseYamlFile(text: string): Result<YamlFile, readonly ConfigProblem[]> {
  const exceededLimit = findExceededYamlLimit(text);
  if (exceededLimit !== undefined) return toFailure(exceededLimit.line, exceededLimit.fix);

  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, uniqueKeys: false, merge: true });
  const findNodeLine = (node: unknown): number | undefined => {
    const offset = isNode(node) ? node.range?.[0] : undefined;
    return offset === undefined ? undefined : lineCounter.linePos(offset).line;
  };

  // Report only the first error, because it causes the later ones.
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined) {
    const { line, fix } = explainYamlError(error, text);
    return toFailure(line, `this is not YAML: ${fix}`);
  }

  const aliasProblems = checkAliases(document, findNodeLine);
  if (aliasProblems.length > 0) return { ok: false, failure: aliasProblems };

  try {
    const value: unknown = document.toJS({ maxAliasCount: MAX_ALIASES });
    if (value === null) return toFailure(undefined, "the file is empty: 'npx --no-install muster init' writes one");
    if (!isMapping(value))
      return toFailure(undefined, "write a mapping of keys, as 'npx --no-install muster init' does");
    if (isNestedTooDeep(value)) return toFailure(undefined, TOO_DEEP_FIX);

    const file: YamlFile = {
      value,
      problems: checkDuplicateKeys(document.contents, findNodeLine),
      findLine: (path) => {
        for (let length = path.length; length > 0; length -= 1) {
          const line = findNodeLine(findEntryAt(document, path.slice(0, length))?.key);
          if (line !== undefined) return line;
        }
        return undefined;
      },
      getSourceText: (path) => {
        const node = findEntryAt(document, path)?.value;
        if (!isScalar(node) || typeof node.value === 'string') return undefined;
        return node.source || (node.comment ? "(empty: what follows '#' is a comment)" : '(empty)');
      },
      getFillInHint: (path) => {
        const node = findEntryAt(document, path)?.value;
        return isScalar(node) && node.value === null ? /^ FILL IN: (.*)/.exec(node.comment ?? '')?.[1] : undefined;
      },
    };
    return { ok: true, value: file };
  } catch (error) {
    // A long chain of anchors exhausts the stack.
    if (error instanceof RangeError) return toFailure(undefined, TOO_DEEP_FIX);
    if (!(error instanceof ReferenceError)) throw error;
    return toFailure(undefined, `it uses anchors more than ${MAX_ALIASES} times: write some values out`);
  }
}

const createFileProblem = (line: number | undefined, fix: string): ConfigProblem => ({
  key: '(the file)',
  value: '',
  line,
  fix,
});

const toFailure = (line: number | undefined, fix: string): Result<never, readonly ConfigProblem[]> => ({
  ok: false,
  failure: [createFileProblem(line, fix)],
});

/** Aliases (`*name`) without an anchor (`&name`) before them. */
function checkAliases(
  document: Document,
  findNodeLine: (node: unknown) => number | undefined,
): readonly ConfigProblem[] {
  const anchorEndOffsets = new Map<string, number>();
  const problems: ConfigProblem[] = [];
  visit(document, {
    Node: (_, node) => {
      if (!isAlias(node)) {
        // An anchor names a whole value, so it can be used only after the end of that value.
        if (node.anchor !== undefined) anchorEndOffsets.set(node.anchor, node.range?.[1] ?? 0);
        return;
      }
      if ((anchorEndOffsets.get(node.source) ?? Number.POSITIVE_INFINITY) <= (node.range?.[0] ?? 0)) return;
      const nearestAnchor = findNearestWord(
        node.source,
        [...anchorEndOffsets.keys()].filter((name) => name !== node.source),
      );
      const advice =
        nearestAnchor === undefined
          ? 'put the text into quotation marks if it only begins with *'
          : `did you mean *${nearestAnchor}?`;
      problems.push(
        createFileProblem(findNodeLine(node), `there is no anchor &${node.source} before *${node.source}: ${advice}`),
      );
    },
  });
  return problems;
}

/** Reports duplicate keys, because the parser uses the last value while a reader may see only the first. */
function checkDuplicateKeys(
  node: unknown,
  findNodeLine: (node: unknown) => number | undefined,
  path: KeyPath = [],
): ConfigProblem[] {
  if (isSeq(node)) return node.items.flatMap((item, index) => checkDuplicateKeys(item, findNodeLine, [...path, index]));
  if (!isMap(node)) return [];
  return node.items.flatMap((pair) => {
    const { key, value } = pair;
    const keyPath = [...path, getKeyName(key)];
    const [firstPair] = indexByKey(node).get(getKeyName(key)) ?? [];
    const nestedProblems = checkDuplicateKeys(value, findNodeLine, keyPath);
    // Ignore duplicates without a value, such as the two keys `000` in `{ revenue: 12,000,000 }`. The check for unknown
    // keys reports those.
    if (firstPair === pair || getKeyName(key) === MERGE_KEY || value === null) return nestedProblems;
    const linesText = [firstPair?.key, key].map(findNodeLine).join(' and ');
    return [
      ...nestedProblems,
      createFileProblem(findNodeLine(key), `${keyPath.join('.')} is there twice, in lines ${linesText}: remove one`),
    ];
  });
}

const MERGE_KEY = '<<';
/** Returns the name of a key node. The parser represents the merge key `<<` as a symbol. */
const getKeyName = (key: unknown): string => (isScalar(key) && typeof key.value === 'symbol' ? MERGE_KEY : String(key));

const keyIndexCache = new WeakMap<YAMLMap, ReadonlyMap<string, readonly Pair[]>>();

/** Returns the entries of a mapping by key. A search for each key would take minutes in a very long mapping. */
function indexByKey(map: YAMLMap): ReadonlyMap<string, readonly Pair[]> {
  const index = keyIndexCache.get(map) ?? groupBy(map.items, ({ key }) => getKeyName(key));
  keyIndexCache.set(map, index);
  return index;
}

interface YamlEntry {
  /** The key node. For a list item, it is the item's own node. */
  readonly key: unknown;
  readonly value: unknown;
}

/** Returns the nodes of a key and its value, through aliases and merge keys. */
export const findEntryAt = (document: Document, path: KeyPath): YamlEntry | undefined =>
  path.reduce<YamlEntry | undefined>((parent, key) => parent && findChildEntry(document, parent.value, String(key)), {
    key: undefined,
    value: document.contents,
  });

/** Returns the child of `parent` with this key or index, following aliases and merge keys. */
function findChildEntry(document: Document, parent: unknown, name: string): YamlEntry | undefined {
  const node = isAlias(parent) ? parent.resolve(document) : parent;
  if (isSeq(node)) {
    const item = node.items[Number(name)];
    return item === undefined ? undefined : { key: item, value: item };
  }
  if (!isMap(node)) return undefined;
  const listEntries = (key: string): readonly YamlEntry[] => indexByKey(node).get(key) ?? [];
  const mergeSources = listEntries(MERGE_KEY).flatMap(({ value }) => (isSeq(value) ? value.items : [value]));
  return (
    listEntries(name).at(-1) ??
    mergeSources.map((source) => findChildEntry(document, source, name)).find((entry) => entry !== undefined)
  );
}
