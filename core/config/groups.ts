import type { Config, Contradiction } from '../base/config/schema.ts';
import { findNearest } from '../base/nearest.ts';

/** Returns a group's waves, or undefined if `name` is no group. */
export const findWaves = ({ groups = {} }: Config, name: string): readonly (readonly string[])[] | undefined =>
  Object.hasOwn(groups, name) ? groups[name] : undefined;

const ID_PATTERN = /^promote-(.+)(-\d{8}-\d{4}-[0-9a-f]{4})$/;

/** Returns the name of the group that a word means, by its name or by the id of its request. */
export function findGroupName(config: Config, word = ''): string | undefined {
  const name = ID_PATTERN.exec(word)?.[1] ?? word;
  return findWaves(config, name) && name;
}

/** Returns all applications of a group. The id of its request gives each the id of its operation. */
export function listGroupEntries(config: Config, nameOrId: string) {
  const [, name = nameOrId, suffix = ''] = ID_PATTERN.exec(nameOrId) ?? [];
  return (findWaves(config, name) ?? []).flatMap((wave, index) =>
    wave.map((application) => ({ application, wave: index + 1, operation: `promote-${application}${suffix}` })),
  );
}

/** Returns the first group in which the application waits for an earlier wave, or undefined if it waits in none. */
export const findGroupWithEarlierWave = ({ groups = {} }: Config, application: string): string | undefined =>
  Object.entries(groups).find(([, waves]) => waves.slice(1).flat().includes(application))?.[0];

/** Returns the largest group that has the application, or undefined if none has it together with another. */
export const findLargestGroup = ({ groups = {} }: Config, application: string) =>
  Object.entries(groups)
    .filter(([, waves]) => waves.flat().includes(application))
    .map(([name, waves]) => ({ name, size: waves.flat().length }))
    .toSorted((a, b) => b.size - a.size)
    .find(({ size }) => size > 1);

/** Commands take a group where they take an application, so both have one namespace. */
export function checkGroups({ groups = {}, applications }: Config): Contradiction[] {
  const names = Object.keys(applications);
  return Object.entries(groups).flatMap(([group, waves]) => {
    const entries = waves.flatMap((wave, at) =>
      wave.map((value, nth) => ({ path: ['groups', group, at, nth], value })),
    );
    const problems = entries.flatMap((entry, index) => {
      const first = entries.findIndex(({ value }) => value === entry.value);
      if (first < index) return [{ ...entry, fix: 'remove it here: a group names each application once' }];
      if (names.includes(entry.value)) return [];
      if (Object.hasOwn(groups, entry.value)) return [{ ...entry, fix: 'this is a group: name its applications' }];
      const near = findNearest(entry.value, names);
      const fix = near === undefined ? `write one of the applications: ${names.join(', ')}` : `did you mean '${near}'?`;
      return [{ ...entry, fix }];
    });
    const fix = 'choose another name for the group: an application has this one';
    return names.includes(group) ? [{ path: ['groups', group], value: waves, fix }, ...problems] : problems;
  });
}
