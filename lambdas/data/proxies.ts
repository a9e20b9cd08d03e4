import {
  type DBProxyTarget,
  DescribeDBProxiesCommand,
  DescribeDBProxyTargetsCommand,
  RegisterDBProxyTargetsCommand,
} from '@aws-sdk/client-rds';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getDatabaseRules } from '../../core/data/kinds.ts';
import { getRdsClient, ignoreRdsNotFound } from '../aws/rds.ts';
import type { ClientOptions } from '../base/clients.ts';
import { readJoinedPages } from '../base/pagination.ts';
import { RateLimiter } from '../base/rate-limiter.ts';

export interface ProxyObserved {
  readonly name: string;
  readonly leadsTo: 'nothing' | 'database' | 'elsewhere' | 'gone';
  /** `AVAILABLE` if the proxy reaches the database, or else RDS's reason or state (API reference, TargetHealth). */
  readonly health: string;
}

/** The RDS Proxies of a region, in relation to the application's database there. */
export interface ProxyClient {
  readonly database: string;
  observe(name: string): Promise<ProxyObserved>;
  /** Returns the names of the proxies that lead to the database. */
  list(): Promise<readonly string[]>;
  register(name: string): Promise<unknown>;
}

/** Undefined if the proxy is gone. */
type Targets = readonly DBProxyTarget[] | undefined;

/** RDS's default quota of 20 proxies is read at once. */
const limiter = new RateLimiter(() => [{ scope: 'rds', calls_perS: 10, burst_ms: 2_000 }]);
const openReadings = new Map<string, Promise<readonly Targets[]>>();

/** RDS lists no proxies by their database, and throttles a read of all. So applications share one slow reading. */
function readAllTargets(
  place: string,
  names: readonly string[],
  read: (name: string) => Promise<Targets>,
): Promise<readonly Targets[]> {
  const key = `${place} ${names}`;
  const readInTurn = (name: string): Promise<Targets> =>
    limiter.waitForTurn('rds:DescribeDBProxyTargets', place).then(() => read(name));
  const reading = openReadings.get(key) ?? Promise.all(names.map(readInTurn)).finally(() => openReadings.delete(key));
  openReadings.set(key, reading);
  return reading;
}

export function createProxyClient(app: ApplicationConfig, region: string, options: ClientOptions): ProxyClient {
  const part = getDatabaseRules(app).parts.find((one) => one.region === region);
  if (part === undefined) throw new Error(`there is no database in ${region}`);
  const [rds, database] = [getRdsClient(region, options), part.name.toLowerCase()];
  const isCluster = part.kind === 'database cluster';
  const isOwn = ({ RdsResourceId, Type }: DBProxyTarget): boolean =>
    RdsResourceId === database && isCluster === (Type === 'TRACKED_CLUSTER');

  async function readTargets(name: string): Promise<Targets> {
    const read = readJoinedPages((page) => rds.send(new DescribeDBProxyTargetsCommand({ DBProxyName: name, ...page })));
    const targets = ignoreRdsNotFound('DBProxyTarget', read).then((answer) => answer?.Targets ?? []);
    return ignoreRdsNotFound('DBProxy', targets);
  }

  async function observe(name: string): Promise<ProxyObserved> {
    const targets = await readTargets(name);
    if (targets === undefined) return { name, leadsTo: 'gone', health: 'UNAVAILABLE' };
    const leadsTo = targets.some(isOwn) ? 'database' : targets.length === 0 ? 'nothing' : 'elsewhere';
    return { name, leadsTo, health: getHealth(targets) };
  }

  return {
    database,
    observe,
    async list() {
      const { DBProxies = [] } = await readJoinedPages((page) => rds.send(new DescribeDBProxiesCommand({ ...page })));
      // Such a proxy serves no one, and RDS may refuse to describe its targets.
      const lasting = DBProxies.filter(({ Status }) => Status !== 'creating' && Status !== 'deleting');
      const names = lasting.flatMap(({ DBProxyName }) => DBProxyName ?? []);
      const targets = await readAllTargets(`${region} ${app.account?.id}`, names, readTargets);
      return names.filter((_, index) => targets[index]?.some(isOwn));
    },
    register(DBProxyName) {
      const target = isCluster ? { DBClusterIdentifiers: [database] } : { DBInstanceIdentifiers: [database] };
      return rds.send(new RegisterDBProxyTargetsCommand({ DBProxyName, ...target }));
    },
  };
}

/** Returns the health of the writer, or else of the best instance. A cluster itself has none. */
function getHealth(targets: readonly DBProxyTarget[]): string {
  const writers = targets.filter(({ Role }) => Role === 'READ_WRITE');
  const healths = (writers.length > 0 ? writers : targets).flatMap(({ TargetHealth }) => TargetHealth ?? []);
  if (healths.some(({ State }) => State === 'AVAILABLE')) return 'AVAILABLE';
  return healths[0]?.Reason ?? healths[0]?.State ?? 'REGISTERING';
}
