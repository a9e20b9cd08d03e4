interface PoolSurroundings {
  listTasks(region: string): readonly string[];
  takesWrites(databaseRegion: string): boolean;
  /** Returns whether a pool keeps its connections to this database although it rejects writes. */
  keepsReadOnly(databaseRegion: string): boolean;
  findWriter(): string | undefined;
  now_ms(): number;
}

interface ConnectionPools {
  /** Returns the region of the database that a region's tasks write to, while its name resolves to `resolved`. */
  findDatabase(region: string, resolved: string | undefined): string | undefined;
}

interface Pool {
  readonly database: string | undefined;
  /** When its name last led to that database. */
  readonly resolvedAt_ms: number;
}

/** HikariCP's default for `maxLifetime`. */
const MAX_LIFETIME_MS = 30 * 60_000;

/**
 * Simulates the connection pools of tasks that reach their database by a DNS name. A task keeps old connections until
 * it stops or their database rejects writes, or with `keepsReadOnly` for their lifetime. New connections follow the
 * name. If old and new connections reach different databases, the simulation uses the worse outcome.
 */
export function createConnectionPools(surroundings: PoolSurroundings): ConnectionPools {
  const { listTasks, takesWrites, keepsReadOnly, findWriter, now_ms } = surroundings;
  const poolsByRegion = new Map<string, ReadonlyMap<string, Pool>>();
  const isKept = ({ database, resolvedAt_ms }: Pool): boolean =>
    database !== undefined &&
    (takesWrites(database) || (keepsReadOnly(database) && now_ms() - resolvedAt_ms < MAX_LIFETIME_MS));
  return {
    findDatabase(region, resolved) {
      const connected = { database: resolved, resolvedAt_ms: now_ms() };
      const keepOrConnect = (held: Pool | undefined): Pool =>
        held !== undefined && held.database !== resolved && isKept(held) ? held : connected;
      const pools = new Map(listTasks(region).map((id) => [id, keepOrConnect(poolsByRegion.get(region)?.get(id))]));
      poolsByRegion.set(region, pools);
      const kept = [...pools.values()].find(({ database }) => database !== resolved)?.database;
      return kept === undefined || (kept === region && kept === findWriter()) ? resolved : kept;
    },
  };
}
