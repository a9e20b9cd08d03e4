interface PoolSurroundings {
  listTasks(region: string): readonly string[];
  takesWrites(databaseRegion: string): boolean;
  findWriter(): string | undefined;
}

interface ConnectionPools {
  /** Returns the region of the database that a region's tasks write to, while its name resolves to `resolved`. */
  findDatabase(region: string, resolved: string | undefined): string | undefined;
}

/**
 * Simulates the connection pools of tasks that reach their database by a DNS name. A task keeps old connections until
 * it stops or their database rejects writes. New connections follow the name. If old and new connections reach
 * different databases, the simulation uses the worse outcome.
 */
export function createConnectionPools({ listTasks, takesWrites, findWriter }: PoolSurroundings): ConnectionPools {
  const poolsByRegion = new Map<string, ReadonlyMap<string, string | undefined>>();
  return {
    findDatabase(region, resolved) {
      const keepOrConnect = (held: string | undefined): string | undefined =>
        held !== undefined && held !== resolved && takesWrites(held) ? held : resolved;
      const pools = new Map(listTasks(region).map((id) => [id, keepOrConnect(poolsByRegion.get(region)?.get(id))]));
      poolsByRegion.set(region, pools);
      const kept = [...pools.values()].find((held) => held !== resolved);
      return kept === undefined || (kept === region && kept === findWriter()) ? resolved : kept;
    },
  };
}
