import type { Side } from '../base/side.ts';
import { type CheckContext, type CheckOutcome, checkEach, isReadError, markNotChecked, PASS, warn } from './check.ts';

/** One part of an application in one region. */
export interface Resource {
  /** Without its region: `the load balancer shop`. */
  readonly label: string;
  readonly region: string;
}
export type Pair<T> = Readonly<Record<Side, T>>;

/** Something that a resource has, without what differs between regions by design. Findings show only `name` and `text`. */
export interface Trait {
  /** It completes "has ..." and "lacks ...". */
  readonly name: string;
  /** Finds its counterpart under another name. It may hold a secret. */
  readonly key?: string;
  /** It must equal that of the counterpart. It may hold a secret. Left out: `text`. */
  readonly value?: string;
  /** The value for people. */
  readonly text?: string;
}

/** `missing`: only home has a trait. `extra`: only the standby has it. */
type DifferenceKind = 'missing' | 'extra' | 'changed' | 'reordered';
/** Undefined: the property does not concern this pair. */
type Traits = readonly (Trait | string)[] | undefined;

/** A row of a comparison. It names a verdict for each kind of difference that counts. */
export interface Property<T> extends Readonly<Partial<Record<DifferenceKind, 'fail' | 'warn'>>> {
  readonly id: string;
  readonly read: (resource: T, context: CheckContext) => Traits | Promise<Traits>;
  /** Left out: a sentence that names the traits. */
  readonly describe?: (pair: Pair<T>) => string;
  readonly fix: (pair: Pair<T>) => string;
}

export const listIf = (condition: boolean | undefined, trait: string): readonly string[] => (condition ? [trait] : []);

export async function readPair<T>(readSide: (side: Side) => Promise<T>): Promise<Pair<T>> {
  const [standby, home] = await Promise.all([readSide('standby'), readSide('home')]);
  return { home, standby };
}

/** A text in the place of a pair names what cannot be compared. */
export type Pairs<T> = readonly (Pair<T> | string)[];

/**
 * Compares the standby with home. Only a row can fail it: other checks report a part that does not exist, and a failback
 * deletes home's database on purpose.
 */
export async function comparePairs<T extends Resource>(
  context: CheckContext,
  pendingPairs: Promise<Pairs<T>>,
  properties: readonly Property<T>[],
): Promise<readonly CheckOutcome[]> {
  const pairs = await pendingPairs.catch((error) => [`a comparison with home, because ${getAbsenceText(error)}`]);
  return checkEach(pairs, async (pair) =>
    typeof pair === 'string'
      ? markNotChecked(pair)
      : checkEach(properties, (property) =>
          compareProperty(context, pair, property).catch((error) =>
            warn(`${property.id} absent ${pair.standby.label}`, getAbsenceText(error), property.fix(pair)),
          ),
        ),
  );
}

/** Throws any other error again. */
function getAbsenceText(error: unknown): string {
  if (isReadError(error) && error.why === 'absent') return error.message;
  throw error;
}

const SENTENCES: Readonly<Record<DifferenceKind, (names: string) => string>> = {
  missing: (names) => `lacks ${names}, which home has`,
  extra: (names) => `has ${names}, which home lacks`,
  changed: (names) => `differs from home in ${names}`,
  reordered: (names) => `has another order than home, beginning with ${names}`,
};
/** An application has at most so many names. */
const MAX_LISTED_TRAITS = 21;

async function compareProperty<T extends Resource>(
  context: CheckContext,
  pair: Pair<T>,
  property: Property<T>,
): Promise<readonly CheckOutcome[]> {
  const { home, standby } = await readPair(async (side) =>
    (await property.read(pair[side], context))?.map((trait) => (typeof trait === 'string' ? { name: trait } : trait)),
  );
  if (home === undefined || standby === undefined) return [];
  const { label, region } = pair.standby;
  return findDifferences(home, standby).map(([kind, names]) => {
    const verdict = property[kind];
    if (verdict === undefined || names.length === 0) return PASS;
    const more = names.length > MAX_LISTED_TRAITS ? ` and ${names.length - MAX_LISTED_TRAITS} more` : '';
    const list = `${names.toSorted().slice(0, MAX_LISTED_TRAITS).join(', ')}${more}`;
    const what = property.describe?.(pair) ?? `${label} in ${region} ${SENTENCES[kind](list)}`;
    return { verdict, id: `${property.id} ${kind} ${label}: ${list}`, what, fix: property.fix(pair) };
  });
}

const hasSameKey = (a: Trait, b: Trait): boolean => (a.key ?? a.name) === (b.key ?? b.name);
const hasSameValue = (a: Trait, b: Trait): boolean => (a.value ?? a.text) === (b.value ?? b.text);

/** The surest sign of a counterpart comes first. */
const MATCHERS: readonly (typeof hasSameKey)[] = [
  (a, b) => hasSameKey(a, b) && a.name === b.name,
  (a, b) => hasSameKey(a, b) && hasSameValue(a, b),
  hasSameKey,
  (a, b) => a.name === b.name,
];

function findDifferences(
  home: readonly Trait[],
  standby: readonly Trait[],
): readonly (readonly [DifferenceKind, readonly string[]])[] {
  const missing = new Set(home);
  const homeTraits = new Map<Trait, Trait>();
  for (const isMatch of MATCHERS)
    for (const trait of missing) {
      const counterpart = standby.find((other) => !homeTraits.has(other) && isMatch(trait, other));
      if (counterpart === undefined) continue;
      homeTraits.set(counterpart, trait);
      missing.delete(trait);
    }
  const homeOrder = home.filter((trait) => !missing.has(trait));
  const displaced = standby
    .filter((trait) => homeTraits.has(trait))
    .find((trait, index) => homeTraits.get(trait) !== homeOrder[index]);
  const changed = [...homeTraits].filter(([trait, atHome]) => !hasSameValue(trait, atHome));
  return [
    ['missing', [...missing].map(({ name }) => name)],
    ['extra', standby.filter((trait) => !homeTraits.has(trait)).map(({ name }) => name)],
    [
      'changed',
      changed.map(([{ name, text }, atHome]) =>
        text === atHome.text ? name : `${name} (${text}, at home ${atHome.text})`,
      ),
    ],
    ['reordered', displaced === undefined ? [] : [displaced.name]],
  ];
}
