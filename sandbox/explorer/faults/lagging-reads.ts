import { canBeStale } from '../../../simulator/aws/stale-reads.ts';
import { servicesOf } from '../../world/accounts.ts';
import type { Trouble } from '../stage.ts';

const lagAllReads = (lag_s: number): Trouble => ({
  isPassing: true,
  begin: ({ app, world: { accounts, staleReads } }) => {
    const services = servicesOf(accounts.of(app.config)).filter(({ id }) => canBeStale(id));

    for (const { id } of services) staleReads.set(id, lag_s);
    return () => {
      for (const { id } of services) staleReads.set(id, undefined);
    };
  },
});

/** Reads lag in every service that is not strongly consistent. The short lag hits only the reads right after a change. */
export const LAGGING_READS: Readonly<Record<string, Trouble>> = {
  'reads-lag-briefly': lagAllReads(2),
  'reads-lag': lagAllReads(10),
};
