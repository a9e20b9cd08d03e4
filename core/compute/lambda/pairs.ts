import { groupBy } from '../../base/group-by.ts';
import { SIDES, type Side } from '../../base/side.ts';
import { type CheckOutcome, runCheckSafely } from '../../checks/check.ts';
import type { Pair } from '../../checks/comparison.ts';
import type { ServiceOfKind } from '../rules.ts';

export type LambdaService = ServiceOfKind<'lambda'>;
/** Two functions are the same if each is the only one of its region with a key. */
type GetKey = (name: string, side: Side) => string | undefined;

const REGION_PATTERN = /[a-z]{2}-(gov-)?(central|north|south|east|west)[a-z]*-\d/g;
/** CloudFormation shortens a logical id to fit the stack's name, so long words are also compared by their beginning. */
const WORD_LENGTHS = [64, 48, 40, 32, 28, 24];

/** Generated names differ in the stack's name and in a suffix. The key has the words that tell functions apart in both regions. */
function createWordKey(names: Pair<readonly string[]>, wordLength: number): GetKey {
  const toWords = (name: string): readonly string[] =>
    name
      .replace(REGION_PATTERN, '')
      .split(/[-_]/)
      .map((word) => word.slice(0, wordLength));
  const lists = { home: names.home.map(toWords), standby: names.standby.map(toWords) };
  const isInAny = (word: string, side: Side): boolean => lists[side].some((words) => words.includes(word));
  const isInAll = (word: string, side: Side): boolean => lists[side].every((words) => words.includes(word));
  const isTelling = (word: string): boolean =>
    SIDES.every((side) => isInAny(word, side)) && !SIDES.every((side) => isInAll(word, side));

  return (name, side) => {
    const words = toWords(name);
    const key = words.filter(isTelling).join('-');
    return key !== '' || words.every((word) => isInAll(word, side)) ? key : undefined;
  };
}

/** Returns the standby's function for each of home's whose name leaves no doubt. It reads nothing, so home may be lost. */
export function pairNames(names: Pair<readonly string[]>): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  const getWholeName: GetKey = (name) => name.replace(REGION_PATTERN, '');

  for (const getKey of [getWholeName, ...WORD_LENGTHS.map((length) => createWordKey(names, length))]) {
    const taken = { home: new Set(pairs.keys()), standby: new Set(pairs.values()) };
    const open = SIDES.flatMap((side) =>
      names[side].flatMap((name) => (taken[side].has(name) ? [] : { side, name, key: getKey(name, side) })),
    );
    for (const [key, [first, second, third]] of groupBy(open, ({ key }) => key))
      if (key !== undefined && first?.side === 'home' && second?.side === 'standby' && third === undefined)
        pairs.set(first.name, second.name);
  }
  return pairs;
}

export const pairFunctions = ({ home, standby }: LambdaService): ReadonlyMap<string, string> =>
  pairNames({ home: home.functions, standby: standby.functions });

/** Returns one service for each pair of functions. A function whose counterpart is not certain stands alone. */
export function splitByFunction(service: LambdaService): readonly LambdaService[] {
  const { home, standby } = service;
  const toService = (atHome: string | undefined, inStandby: string | undefined): LambdaService => ({
    ...service,
    home: { ...home, functions: atHome === undefined ? [] : [atHome] },
    standby: { ...standby, functions: inStandby === undefined ? [] : [inStandby] },
  });
  const pairs = pairFunctions(service);
  const paired = new Set(pairs.values());
  return [
    ...home.functions.map((name) => toService(name, pairs.get(name))),
    ...standby.functions.filter((name) => !paired.has(name)).map((name) => toService(undefined, name)),
  ];
}

/** Evaluates each pair of functions alone, so that a sound one hides no other. A fault that several share is one finding. */
export async function checkEachFunction(
  service: LambdaService,
  evaluate: (pair: LambdaService) => Promise<readonly CheckOutcome[]>,
): Promise<readonly CheckOutcome[]> {
  const pending = splitByFunction(service).map(async (pair) => {
    const names = [...pair.standby.functions, ...pair.home.functions];
    return (await runCheckSafely(() => evaluate(pair))).map((outcome) => ({ outcome, names }));
  });
  const results = (await Promise.all(pending)).flat();

  // A sound function does not show that the finding about an unread one has ended.
  const passes = results.flatMap(({ outcome }) => (outcome.verdict === 'pass' ? outcome : []));
  const isSkipped = (prefix: string): boolean => passes.some(({ skippedIdPrefix }) => skippedIdPrefix === prefix);
  const problems = results.flatMap(({ outcome, names }) => (outcome.verdict === 'pass' ? [] : { outcome, names }));

  const findings = [...groupBy(problems, ({ outcome }) => `${outcome.verdict} ${outcome.id}`).values()].flatMap((all) =>
    all.slice(0, 1).map(({ outcome, names }) => {
      const otherCount = new Set(all.map((one) => one.names)).size - 1;
      const isNamed = otherCount === 0 && names.some((name) => outcome.what.split(' ').includes(name));
      const functions = `${names[0]}${otherCount === 0 ? '' : ` and ${otherCount} more`}`;
      return isNamed || outcome.verdict === 'unknown'
        ? outcome
        : { ...outcome, what: `${outcome.what} (for ${functions})` };
    }),
  );
  return [...findings, ...passes.filter(({ endedIdPrefixes = [] }) => !endedIdPrefixes.some(isSkipped))];
}
