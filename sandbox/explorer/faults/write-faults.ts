import type { Stage, Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';

/** `verify.writeUrl` answers 500. Users' own writes succeed. Returns what ends that. */
export function breakWriteUrl({ app: { application } }: Stage): () => void {
  const { hostAt } = application;
  application.hostAt = (address) => {
    const host = hostAt(address);
    if (host === undefined) return undefined;
    const respond: typeof host.respond = (request, ...rest) => {
      const answer = host.respond(request, ...rest);
      return answer && request.method === 'POST' ? { ...answer, status: 500 } : answer;
    };
    return { ...host, respond };
  };
  return () => {
    application.hostAt = hostAt;
  };
}

/** RDS shows this status for home's database. With `isStale`, the database works all the same. */
export const showHomeStatus = (status: string, isStale = false): Trouble => ({
  fits: hasDatabase,
  hinders: ['database'],
  begin: ({ app: { services, config } }) => {
    const { database, home } = config;
    if (database.kind === 'none') throw new Error('it has no database');
    services.rds.setStatus(home, database.home, status, { isStale });
    return () => services.rds.setStatus(home, database.home, null);
  },
});

/** Faults of the writer, and of Muster's evidence about it. */
export const WRITE_FAULTS: Readonly<Record<string, Trouble>> = {
  'home-database-fails': showHomeStatus('failed'),
  'home-status-is-stale': showHomeStatus('rebooting', true),
  'write-url-fails': {
    fits: ({ verify }) => verify.writeUrl !== undefined,
    hinders: ['database'],
    begin: breakWriteUrl,
  },
};
