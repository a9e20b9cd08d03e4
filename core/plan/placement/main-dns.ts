import type { Placement } from './placement.ts';

/** Returns the regions that the main entrance's names resolve to. `dns` includes those of the further entrances. */
export const getMainDns = ({ dns, entrances }: Pick<Placement, 'dns' | 'entrances'>): Placement['dns'] =>
  dns.known && entrances !== undefined ? { ...dns, value: entrances.mainRegions } : dns;

/** Returns the further names that lead home, while the main entrance leads only to the standby. */
export const listNamesLeftAtHome = ({ entrances }: Pick<Placement, 'entrances'>, standby: string): readonly string[] =>
  entrances?.mainRegions.join() === standby ? entrances.namesAtHome : [];
