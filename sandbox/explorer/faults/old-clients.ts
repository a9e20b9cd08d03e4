import type { Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';

/** Clients that muster.yaml does not name use home's database, wherever the writer is. */
export const OLD_CLIENTS: Trouble = {
  fits: hasDatabase,
  begin: ({ app: { config, services } }) => {
    const id = 'home' in config.database ? config.database.home : '';
    const connect = (count: number): void => {
      if (services.rds.knows(config.home, id)) services.rds.setClients(config.home, id, 'cron', count);
    };
    connect(3);
    return () => connect(0);
  },
};
