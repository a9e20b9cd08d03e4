import type { StoreConfig } from '../../core/base/config/data.ts';
import { getStoreName } from '../../core/base/config/data-rules.ts';
import { listStores } from '../../core/data/stores.ts';
import type { Clock } from '../../simulator/clock.ts';
import type { WatchableEnvironment } from '../../simulator/environment.ts';
import type { Random } from '../../simulator/random.ts';
import type { RunningApplication } from './applications.ts';

/** The true state of a store, which Muster cannot measure. */
export interface StoreTruth {
  readonly name: string;
  /** Items or objects that users wrote and that the region which serves them now lacks. */
  readonly missing: number;
  /** Seconds of lost writes: from the oldest missing write until the other region stopped accepting writes. */
  readonly trueLoss_s: number;
  /** The number of items or objects that had not yet replicated when users first wrote in the new region. */
  readonly late: number;
}

interface Written {
  readonly region: string;
  readonly key: string;
  readonly at_ms: number;
}

export interface StoreWrites {
  truthOf(running: RunningApplication): readonly StoreTruth[];
}

/** Users write into every store of an application, about three times a minute, where they are served. */
const EVERY_MS = [8_000, 30_000] as const;
/** In worlds that run for months, one write in every minute is enough. With fewer, a table's stall does not show. */
const SELDOM_MS = [50_000, 60_000] as const;

/**
 * Writes an item or an object into each store, in the region that serves users at that instant. `servedIn` returns that
 * region, or undefined if users are not served.
 */
export function writeIntoStores(
  applications: readonly RunningApplication[],
  links: { readonly clock: Clock; readonly random: Random; readonly environment: WatchableEnvironment },
  servedIn: (running: RunningApplication) => string | undefined,
  isSeldom = false,
): StoreWrites {
  const { clock, environment } = links;
  const [low_ms, high_ms] = isSeldom ? SELDOM_MS : EVERY_MS;
  const written = new Map<RunningApplication, Written[]>();
  const late = new Map<RunningApplication, Map<string, number>>();
  const losses: { readonly region: string; readonly at_ms: number }[] = [];
  environment.onRegionChange((region) => {
    if (!environment.regionServes(region)) losses.push({ region, at_ms: clock.now_ms() });
  });
  /**
   * Returns when the region stopped taking writes: its first loss after its last write, even if it recovered briefly
   * later.
   */
  const findStop_ms = (running: RunningApplication, region: string): number => {
    const lastWrite_ms = written.get(running)?.findLast((one) => one.region === region)?.at_ms ?? 0;
    const ofRegion = losses.filter((loss) => loss.region === region);
    return (ofRegion.find(({ at_ms }) => at_ms >= lastWrite_ms) ?? ofRegion.at(-1))?.at_ms ?? clock.now_ms();
  };
  for (const running of applications) {
    const stores = listStores(running.config);
    if (stores.length === 0) continue;
    const random = links.random.split(`stores/${running.name}`);
    const own: Written[] = [];
    written.set(running, own);
    const missed = new Map<string, number>();
    late.set(running, missed);
    const write = (): void => {
      const region = servedIn(running);
      if (region !== undefined) {
        if (own.length > 0 && own.at(-1)?.region !== region) {
          for (const store of stores) {
            const lacks = missingIn(running, store, region, own).length;
            missed.set(getStoreName(store), (missed.get(getStoreName(store)) ?? 0) + lacks);
          }
        }
        const one = { region, key: `order-${own.length + 1}`, at_ms: clock.now_ms() };
        own.push(one);
        writeOne(running, one);
      }
      clock.after(random.between(low_ms, high_ms), write);
    };
    clock.after(random.between(0, EVERY_MS[0]), write);
  }
  return {
    truthOf: (running) => {
      const region = servedIn(running) ?? running.config.standby;
      return listStores(running.config).map((store) => {
        const missing = missingIn(running, store, region, written.get(running));
        const loss_ms = missing.map((one) => findStop_ms(running, one.region) - one.at_ms);
        const name = getStoreName(store);
        const trueLoss_s = Math.max(0, ...loss_ms) / 1000;
        return { name, missing: missing.length, trueLoss_s, late: late.get(running)?.get(name) ?? 0 };
      });
    },
  };
}

function missingIn(running: RunningApplication, store: StoreConfig, region: string, written: readonly Written[] = []) {
  const kept = new Set(keysIn(running, store, region));
  return written.filter(({ key }) => !kept.has(key));
}

const bucketIn = (store: Extract<StoreConfig, { kind: 's3-bucket' }>, home: string, region: string): string =>
  region === home ? store.home : store.standby;

function writeOne({ config: app, services }: RunningApplication, { region, key }: Written): void {
  for (const store of listStores(app)) {
    if (store.kind === 's3-bucket')
      services.s3.seedObject(bucketIn(store, app.home, region), `${store.prefix ?? ''}${key}`, key);
    else services.dynamodb.table(region, store.name).put({ id: { S: key } });
  }
}

function keysIn({ config: app, services }: RunningApplication, store: StoreConfig, region: string): readonly string[] {
  if (store.kind === 's3-bucket')
    return services.s3.keys(bucketIn(store, app.home, region)).map((key) => key.slice(store.prefix?.length));
  return services.dynamodb
    .table(region, store.name)
    .items()
    .map(({ id }) => id?.S ?? '');
}
