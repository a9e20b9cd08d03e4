import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { installTools } from '../../scripts/tools.ts';
import { formatReplay } from '../runner/replay.ts';

/** A run of one part of Muster against a real program. It needs no deployment and no namespace. */
interface PartRun {
  readonly summary: string;
  /** What `.ci/tools` installs for it. */
  readonly purpose: Parameters<typeof installTools>[0];
  /** Throws if it fails. `rows` is the value of --rows. */
  play(folder: string, rows: number): Promise<void>;
}

export const PART_RUNS: Readonly<Record<string, PartRun>> = {
  eks: {
    summary:
      "the packaged EKS driver and the runbook's kubectl against Kubernetes' API server, its controllers and etcd",
    purpose: 'eks',
    play: async (folder) => (await import('./eks/run.ts')).playEks(folder),
  },
  'lost-rows': {
    summary: "the installed `muster lost-rows` must equal PostgreSQL's WAL after a failover; the guide's recovery",
    purpose: 'lost-rows',
    play: async (folder, rows) => (await import('./lost-rows/run.ts')).playLostRows(folder, rows),
  },
  mysql: {
    summary:
      'the installed `muster lost-rows` after a MySQL replica is cut off under load; types, grants, TLS and the recovery',
    purpose: 'mysql',
    play: async (folder) => (await import('./lost-rows-mysql/run.ts')).playLostRowsOfMysql('mysql', folder),
  },
  mariadb: {
    summary: 'the same with MariaDB, without the recovery',
    purpose: 'mariadb',
    play: async (folder) => (await import('./lost-rows-mysql/run.ts')).playLostRowsOfMysql('mariadb', folder),
  },
  'second-dns': {
    summary: 'examples/second-dns.mjs against PowerDNS',
    purpose: 'second-dns',
    play: async (folder) => (await import('./second-dns.ts')).playSecondDns(folder),
  },
};

export const isPartRun = (name: string): boolean => Object.hasOwn(PART_RUNS, name);

export const formatFailure = (name: string, folder: string): string =>
  `FAILED: ${name}. Its logs are in ${folder}\n${formatReplay(`npm run e2e -- ${name}`)}`;

/** Plays one after the other. Returns a line for each that has failed. */
export async function playParts(names: readonly string[], out: string, rows: number): Promise<readonly string[]> {
  const failures: string[] = [];
  for (const [name, { purpose, play }] of Object.entries(PART_RUNS).filter(([one]) => names.includes(one))) {
    await installTools(purpose);
    const [folder, began_ms] = [mkdtempSync(join(out, `${name}-`)), Date.now()];
    try {
      await play(folder, rows);
      console.log(`${name} PASSED after ${Math.round((Date.now() - began_ms) / 1000)} s`);
    } catch (error) {
      console.error(error);
      failures.push(formatFailure(name, folder));
    }
  }
  return failures;
}
