/** The two roles that a region can have for an application, as muster.yaml names them. */
export const SIDES = ['home', 'standby'] as const;
export type Side = (typeof SIDES)[number];

export const getOtherSide = (side: Side): Side => (side === 'home' ? 'standby' : 'home');

/** Returns the side of an application that is in this region. */
export const getSide = ({ home }: { readonly home: string }, region: string): Side =>
  region === home ? 'home' : 'standby';

/**
 * Returns whether a region from the ledger is missing in muster.yaml. It must be a former home, because each standby
 * has its own ledger.
 */
export const isFormerHome = ({ home, standby }: Readonly<Record<Side, string>>, region: string): boolean =>
  region !== home && region !== standby;

export const formatFormerHome = (region: string): string => `muster.yaml no longer has ${region}`;

/** Returns a copy with the `home` and `standby` fields swapped. Both fields must have the same type. */
export function swapSides<Sided extends Readonly<Record<Side, unknown>>>(sided: Sided): Sided {
  return { ...sided, home: sided.standby, standby: sided.home };
}

/** Names the region that users reach in place of a move's target. A failback swaps the sides, so their names would mislead. */
export function formatWrongSide(
  { home, standby }: Readonly<Record<Side, string>>,
  answer: 'home' | 'mixed' | 'neither',
): string {
  return { home: `${home}, not ${standby}`, mixed: `not only ${standby}`, neither: `not ${standby}` }[answer];
}
