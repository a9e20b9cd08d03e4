import { type Random, seeded } from '../../../simulator/random.ts';
import { SETTINGS, type SettingValue, type Setup } from '../settings/settings.ts';
import { pick } from './lots.ts';

/** Each value of these selects other code of Muster, and so counts as a setting of its own. */
const KIND_SETTINGS = ['database', 'traffic', 'driver', 'trafficDriver', 'switches'];
/** With more, one setting that stops a move would hide too many others. A drawn story has about 10. */
const MAX_SETTINGS = 16;

/** One half of a pair: a setting with any of these values. */
interface Choice {
  readonly name: string;
  readonly key: string;
  readonly values: readonly SettingValue[];
}

/** These values prevent every move, so nothing would meet beside them. Drawn runs have them. */
export const BLOCKING_VALUES: readonly SettingValue[] = ['multivalue', 'fails', 'never-done', 'observe', 'drill'];

const CHOICES: readonly Choice[] = Object.entries(SETTINGS).flatMap(([key, setting]) => {
  if (setting.isUnpaired) return [];
  const values = [...new Set(setting.values)].slice(1).filter((value) => !BLOCKING_VALUES.includes(value));
  if (!KIND_SETTINGS.includes(key)) return [{ name: key, key, values }];
  return values.map((value) => ({ name: `${key}=${value}`, key, values: [value] }));
});

const isFitting = (key: string, value: SettingValue, setup: Setup): boolean =>
  SETTINGS[key]?.fits?.(value, setup) ?? true;

const prerequisites = new Map<string, readonly Setup[]>();

/** Returns the smallest setups in which a value fits. No value needs more than two other settings. */
function listPrerequisites(key: string, value: SettingValue): readonly Setup[] {
  const search = (): Setup[] => {
    if (isFitting(key, value, {})) return [{}];
    const singles = CHOICES.flatMap((choice) => choice.values.map((one) => ({ [choice.key]: one })));
    const found = singles.filter((setup) => isFitting(key, value, setup));
    if (found.length > 0) return found;
    return singles.flatMap((a) => singles.map((b) => ({ ...a, ...b })).filter((setup) => isFitting(key, value, setup)));
  };
  const found = prerequisites.get(`${key}=${value}`) ?? search();
  prerequisites.set(`${key}=${value}`, found);
  return found;
}

/** Returns the setup with what its settings need, or undefined if they exclude each other. */
function completeSetup(setup: Setup): Setup | undefined {
  const unfit = Object.entries(setup).find(([key, value]) => !isFitting(key, value, setup));
  if (unfit === undefined) return setup;
  for (const needed of listPrerequisites(...unfit)) {
    const larger = { ...needed, ...setup };
    const completed = isFitting(...unfit, larger) ? completeSetup(larger) : undefined;
    if (completed !== undefined) return completed;
  }
  return undefined;
}

/** Returns the setup with all the choices, or undefined if no values allow that. */
function addChoices(setup: Setup, [choice, ...others]: readonly Choice[], random: Random): Setup | undefined {
  if (choice === undefined) return completeSetup(setup);
  const { key, values } = choice;
  if (key in setup) return undefined;
  for (const value of new Set([pick(random, values), ...values])) {
    const larger = addChoices({ ...setup, [key]: value }, others, random);
    if (larger !== undefined) return larger;
  }
  return undefined;
}

const listChoices = (setup: Setup): Choice[] =>
  CHOICES.filter(({ key, values }) => values.some((value) => value === setup[key]));

const pairUp = (choices: readonly Choice[]): (readonly [Choice, Choice])[] =>
  choices.flatMap((a, nth) => choices.slice(nth + 1).map((b) => [a, b] as const));

const listAllowed = (): (readonly [Choice, Choice])[] =>
  pairUp(CHOICES).filter((pair) => addChoices({}, pair, seeded('allowed')) !== undefined);

const namePair = ([a, b]: readonly [Choice, Choice]): string => `${a.name} ${b.name}`;

/** Returns the pairs of setting values that a setup covers, such as `traffic=arc fence`. */
export const listPairs = (setup: Setup): string[] =>
  Object.values(setup).some((value) => BLOCKING_VALUES.includes(value)) ? [] : pairUp(listChoices(setup)).map(namePair);

export const listAllowedPairs = (): string[] => listAllowed().map(namePair);

/** Returns a small set of setups that covers every allowed pair of setting values that `played` does not cover. */
export function coverPairs(played: readonly Setup[]): Setup[] {
  const met = new Set(played.flatMap(listPairs));
  let missing = listAllowed().filter((pair) => !met.has(namePair(pair)));
  const setups: Setup[] = [];
  while (missing.length > 0) {
    const setup = buildSetup(missing, seeded(`pairs/${setups.length}`));
    const chosen = new Set(listChoices(setup));
    missing = missing.filter(([a, b]) => !chosen.has(a) || !chosen.has(b));
    setups.push(setup);
  }
  return setups;
}

/** Begins with the first missing pair. It then adds the setting that meets most missing partners, or else a whole pair. */
function buildSetup(missing: readonly (readonly [Choice, Choice])[], random: Random): Setup {
  const grow = (setup: Setup): Setup => {
    if (Object.keys(setup).length >= MAX_SETTINGS) return setup;
    const chosen = new Set(listChoices(setup));
    const gains = new Map<Choice, number>();
    for (const [a, b] of missing) {
      const absent = chosen.has(a) ? b : a;
      if (chosen.has(a) !== chosen.has(b)) gains.set(absent, (gains.get(absent) ?? 0) + 1);
    }
    const best = [...gains].sort((a, b) => b[1] - a[1]).map(([choice]) => [choice]);
    for (const choices of [...best, ...missing]) {
      const larger = addChoices(setup, choices, random);
      if (larger !== undefined) return grow(larger);
    }
    return setup;
  };
  // Shrinking removes the last settings first, so each must stand after those that it needs.
  const keys = Object.keys(SETTINGS);
  return Object.fromEntries(Object.entries(grow({})).sort(([a], [b]) => keys.indexOf(a) - keys.indexOf(b)));
}
