import type { ApplicationConfig, TrafficConfig } from './schema.ts';

/**
 * Returns whether both regions serve users in normal times. The writer and the workers still run only in the home
 * region.
 */
export const servesBoth = (app: Pick<ApplicationConfig, 'serves'> | undefined): boolean => app?.serves === 'both';

/** Returns the health check of the standby's record sets, or undefined unless both regions serve. */
export const getStandbyCheckId = ({ traffic }: { readonly traffic: TrafficConfig }): string | undefined =>
  'standbyCheckId' in traffic ? traffic.standbyCheckId : undefined;
