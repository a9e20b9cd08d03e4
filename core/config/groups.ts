import type { Config, KeyProblem } from '../base/config/schema.ts';
import { groupBy } from '../base/group-by.ts';
import { mayMove } from '../base/mode.ts';
import { findNearestWord } from '../base/nearest.ts';
import { formatCount } from '../base/units.ts';

/** Returns a group's waves, or undefined if `name` is no group. */
export const findWaves = ({ groups = {} }: Config, name: string): readonly (readonly string[])[] | undefined =>
  Object.hasOwn(groups, name) ? groups[name] : undefined;

const GROUP_REQUEST_ID_PATTERN = /^(promote|failback)-(.+)(-\d{8}-\d{4}-[0-9a-f]{4})$/;

/** Resolves a group's name, or the id of a group request, to the group's name. Returns undefined for anything else. */
export function findGroupName(config: Config, nameOrId = ''): string | undefined {
  const name = GROUP_REQUEST_ID_PATTERN.exec(nameOrId)?.[2] ?? nameOrId;
  return findWaves(config, name) && name;
}

/** Returns a group's applications, each with its wave and an operation id derived from the id of the group request. */
export function listGroupMembers(config: Config, nameOrId: string) {
  const [, kind = 'promote', name = nameOrId, suffix = ''] = GROUP_REQUEST_ID_PATTERN.exec(nameOrId) ?? [];
  return (findWaves(config, name) ?? []).flatMap((wave, index) =>
    wave.map((application) => ({ application, wave: index + 1, operation: `${kind}-${application}${suffix}` })),
  );
}

/** Returns the first group in which the application waits for an earlier wave, or undefined if it waits in none. */
export const findGroupWhereAppWaits = ({ groups = {} }: Config, application: string): string | undefined =>
  Object.entries(groups).find(([, waves]) => waves.slice(1).flat().includes(application))?.[0];

/** Returns the applications in the waves before this application's, in each group that contains it. */
export const listEarlierMembers = ({ groups = {} }: Config, name: string) =>
  Object.entries(groups).flatMap(([group, waves]) => {
    const waveIndex = waves.findIndex((wave) => wave.includes(name));
    return waves
      .slice(0, Math.max(waveIndex, 0))
      .flatMap((wave) => wave.map((application) => ({ application, group })));
  });

/** Returns the largest group that contains the application and at least one other, or undefined if there is none. */
export const findLargestGroup = ({ groups = {} }: Config, application: string) =>
  Object.entries(groups)
    .filter(([, waves]) => waves.flat().includes(application))
    .map(([name, waves]) => ({ name, size: waves.flat().length }))
    .toSorted((a, b) => b.size - a.size)
    .find(({ size }) => size > 1);

/** Checks the members and names of groups. A group must not have an application's name, because commands accept either. */
export function checkGroups({ groups = {}, applications }: Config): KeyProblem[] {
  const appNames = Object.keys(applications);
  return Object.entries(groups).flatMap(([group, waves]) => {
    const entries = waves.flatMap((wave, waveIndex) =>
      wave.map((value, indexInWave) => ({ path: ['groups', group, waveIndex, indexInWave], value })),
    );
    const entriesByName = groupBy(entries, ({ value }) => value);
    const problems = entries.flatMap((entry) => {
      const sameName = entriesByName.get(entry.value) ?? [];
      const elsewhere = sameName.length > 2 ? ` and in ${formatCount(sameName.length - 2, 'later place')}` : '';
      if (entry === sameName[1])
        return [{ ...entry, fix: `remove it here${elsewhere}: a group names each application once` }];
      if (entry !== sameName[0]) return [];
      if (appNames.includes(entry.value)) return [];
      if (Object.hasOwn(groups, entry.value)) return [{ ...entry, fix: 'this is a group: name its applications' }];
      const suggestion = findNearestWord(entry.value, appNames);
      const fix =
        suggestion === undefined
          ? `write one of the applications: ${appNames.join(', ')}`
          : `did you mean '${suggestion}'?`;
      return [{ ...entry, fix }];
    });
    const fix = 'choose another name for the group: an application has this one';
    return appNames.includes(group) ? [{ path: ['groups', group], value: waves, fix }, ...problems] : problems;
  });
}

/** Returns how many applications of a group Muster may move. */
export const countMovableMembers = ({ applications, groups }: Config, group: string): number =>
  (groups?.[group] ?? []).flat().filter((name) => mayMove(applications[name])).length;
