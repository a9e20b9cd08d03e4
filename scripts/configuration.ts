import { CONFIG_DESCRIPTIONS } from '../core/base/config/descriptions.ts';
import { withManualIn } from '../core/base/manual-path.ts';

/** The members of a JSON Schema that this script reads. */
export interface Node {
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly anyOf?: readonly Node[];
  readonly oneOf?: readonly Node[];
  readonly properties?: Readonly<Record<string, Node>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: boolean | Node;
  readonly items?: Node;
}

/** One place of a key: in a union of mappings it can have several. */
interface Place {
  readonly isNeeded: boolean;
  readonly default: unknown;
  /** The `kind` or `strategy` that has the key, or undefined if all have it. */
  readonly of: string | undefined;
}

const variantsOf = (node: Node): readonly Node[] => [...(node.anyOf ?? []), ...(node.oneOf ?? [])];
const entryOf = ({ additionalProperties: more }: Node): Node | undefined =>
  typeof more === 'object' ? more : undefined;
const isMapping = (node: Node | undefined): boolean =>
  node !== undefined &&
  (node.properties !== undefined ||
    isMapping(entryOf(node)) ||
    variantsOf(node).some(isMapping) ||
    isMapping(node.items));

/** `{home,standby}.target` -> both. */
function unfolded(key: string): string[] {
  const [, before = '', list = '', after = ''] = /^([^{]*)\{([^}]*)\}(.*)$/.exec(key) ?? [];
  return list === '' ? [key] : list.split(',').flatMap((one) => unfolded(`${before}${one}${after}`));
}

const pathOf = (section: string, key: string): string => (section === '' ? key : `${section}.${key}`);

/** Each key with its text. */
const TEXTS: ReadonlyMap<string, string> = new Map(
  Object.entries(CONFIG_DESCRIPTIONS).flatMap(([section, { keys, containerKeys }]) =>
    Object.entries({ ...containerKeys, ...keys }).flatMap(([key, says]) =>
      unfolded(key).map((one) => [pathOf(section, one), says] as const),
    ),
  ),
);

/** A section of entries (`services[]`, `people.<name>`) also explains the key that holds them. */
const sectionAt = (path: string): string | undefined =>
  [path, `${path}[]`, `${path}.<name>`].flatMap((one) => CONFIG_DESCRIPTIONS[one]?.description ?? [])[0];

/** Returns the schema with a description for each key. Throws if a key has no text, or a text no key. */
export function described<Schema extends Node>(schema: Schema): Schema {
  const missing: string[] = [];
  const found = new Set<string>();
  const visit = (node: Node, path: string): Node => {
    const says = TEXTS.get(path) ?? sectionAt(path);
    found.add(path);
    if (says === undefined) missing.push(path);
    const inside = within(node, path);
    return says === undefined ? inside : { description: says, ...inside };
  };
  const within = (node: Node, path: string): Node => {
    const more = entryOf(node);
    return {
      ...node,
      ...(node.properties && {
        properties: Object.fromEntries(
          Object.entries(node.properties).map(([key, value]) => [key, visit(value, pathOf(path, key))]),
        ),
      }),
      ...(isMapping(more) && more && { additionalProperties: within(more, `${path}.<name>`) }),
      ...(isMapping(node.items) && node.items && { items: within(node.items, `${path}[]`) }),
      ...(node.anyOf && { anyOf: node.anyOf.map((one) => within(one, path)) }),
      ...(node.oneOf && { oneOf: node.oneOf.map((one) => within(one, path)) }),
    };
  };
  const result = within(schema, '') as Schema;
  const unknown = [...TEXTS.keys()].filter((path) => !found.has(path));
  if (missing.length > 0) throw new Error(`core/base/config/descriptions.ts has no text for ${missing.join(', ')}`);
  if (unknown.length > 0)
    throw new Error(`muster.yaml has no key ${unknown.join(', ')} (core/base/config/descriptions.ts)`);
  return result;
}

/** Every place of every key. In an entry of a list or a mapping, "required" means: required in each entry. */
function placesOf(schema: Node): ReadonlyMap<string, readonly Place[]> {
  const places = new Map<string, Place[]>();
  const visit = (node: Node, path: string, isNeeded: boolean, of: string | undefined): void => {
    for (const [key, value] of Object.entries(node.properties ?? {})) {
      const at = pathOf(path, key);
      const needed = (isNeeded || sectionAt(path) !== undefined) && (node.required ?? []).includes(key);
      places.set(at, [...(places.get(at) ?? []), { isNeeded: needed, default: value.default, of }]);
      visit(value, at, needed, of);
    }
    const more = entryOf(node);
    if (more !== undefined) visit(more, `${path}.<name>`, true, of);
    if (node.items !== undefined) visit(node.items, `${path}[]`, true, of);
    for (const variant of variantsOf(node).filter(hasMore)) visit(variant, path, isNeeded, labelOf(variant) ?? of);
  };
  visit(schema, '', true, undefined);
  return places;
}

/** `kind: none` has no further key, so the other kind's need no label. */
const hasMore = ({ properties }: Node): boolean => Object.keys(properties ?? {}).join() !== 'kind';

function labelOf({ properties }: Node): string | undefined {
  const label = properties?.['kind']?.const ?? properties?.['strategy']?.const;
  return label === undefined ? undefined : `\`${String(label)}\``;
}

/** How many kinds the mapping around a key can have. */
function kindsAround(path: string, places: ReadonlyMap<string, readonly Place[]>): number {
  const parts = path.split('.');
  const around = parts.map((_, index) => parts.slice(0, parts.length - index - 1).join('.'));
  const kinds = around.flatMap((one) => places.get(`${one}.kind`) ?? places.get(`${one}.strategy`) ?? []);
  return Math.max(1, new Set(kinds.map(({ of }) => of)).size);
}

/** The cell of a key: its default, whether it is needed, and which kinds have it. */
function defaultOf(path: string, places: ReadonlyMap<string, readonly Place[]>): string {
  const all = places.get(path) ?? [];
  const [first] = all;
  const value =
    first?.default === undefined ? (first?.isNeeded ? 'required' : '') : `\`${JSON.stringify(first.default)}\``;
  const kinds = all.flatMap(({ of }) => of ?? []);
  return all.length >= kindsAround(path, places) ? value : `${value} for ${kinds.join(', ')}`.trim();
}

const linked = (text: string): string =>
  withManualIn(text, () => '').replaceAll(/docs\/([\w/-]+\.md)(#[\w-]+)?/g, '[$1](../$1$2)');

/** Returns a reference to an earlier section that has this key with the same text, or undefined if none has. */
function referToSameKey(section: string, key: string, text: string): string | undefined {
  const [first] = Object.entries(CONFIG_DESCRIPTIONS).find(([, { keys }]) => keys[key] === text) ?? [];
  return first === section ? undefined : `As in \`${first}\`.`;
}

const KEYS = '\n## Keys\n';

/** Returns the page with the keys of today behind the part that people write. */
export function configurationPage(page: string, schema: Node): string {
  const places = placesOf(schema);
  const sections = Object.entries(CONFIG_DESCRIPTIONS).map(([section, { description, keys }]) => {
    const rows = Object.entries(keys).map(([key, text]) => {
      const [one = key] = unfolded(key);
      return `| \`${key}\` | ${defaultOf(pathOf(section, one), places)} | ${referToSameKey(section, key, text) ?? linked(text)} |`;
    });
    const heading = section === '' ? [] : [`### \`${section}\``, linked(description), ''];
    return [...heading, '| key | default | meaning |', '|---|---|---|', ...rows].join('\n');
  });
  return `${page.split(KEYS)[0]}${KEYS}${sections.join('\n\n')}\n`;
}
