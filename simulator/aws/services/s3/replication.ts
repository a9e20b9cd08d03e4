import type { ReplicationRule } from '@aws-sdk/client-s3';
import type { Clock } from '../../../clock.ts';
import type { WatchableEnvironment } from '../../../environment.ts';
import type { Random } from '../../../random.ts';
import type { MetricSink } from '../cloudwatch/cloudwatch.ts';
import { Copies } from '../regional/copies.ts';
import { type Bucket, type BucketChange, latest, type Version } from './buckets.ts';
import { destinationOf, rulesFor } from './replication-rules.ts';

interface ReplicationLinks {
  readonly clock: Clock;
  readonly environment: WatchableEnvironment;
  readonly random: Random;
  /** Gets the metrics of replication rules. */
  readonly metrics?: MetricSink;
  /** Called when a copy has arrived in its bucket. */
  readonly onReplica?: (bucket: Bucket, key: string) => void;
}

/** Most objects are copied "in seconds" (User Guide, "Replication Time Control"). The spread is a guess. */
const COPIED_MS = [2_000, 15_000] as const;
/** One object in so many takes up to this much longer. */
const SLOW_SHARE = 0.08;
const SLOWER_MS = 45_000;
/** A data point can be read some minutes after it was measured. */
const PUBLISH_DELAY_MS = 60_000;

/** A new rule needs some time to propagate (User Guide, "S3 Batch Replication considerations"). How long is a guess. */
const APPLIES_MS = [60_000, 240_000] as const;
const MINUTE_MS = 60_000;

const keyOf = (source: string, rule: ReplicationRule): string => `${source} ${rule.ID} ${destinationOf(rule)}`;

/** The objects that a batch job lists. */
export interface JobFilter {
  readonly after_ms: number;
  readonly statuses: readonly string[] | undefined;
}

/** Copies new versions to other buckets, as the replication rules of each bucket say. */
export class Replication {
  readonly #links: ReplicationLinks;
  readonly #buckets: ReadonlyMap<string, Bucket>;
  readonly #copies = new Map<string, Copies>();
  readonly #publishedSince_ms = new Map<string, number>();
  readonly #failing = new Set<string>();
  /** For each rule, the failed copies of each minute. */
  readonly #failures = new Map<string, Map<number, number>>();
  readonly #statuses = new WeakMap<Version, 'PENDING' | 'COMPLETED' | 'FAILED' | 'REPLICA'>();
  readonly #replaced = new Map<string, { readonly rules: readonly ReplicationRule[]; readonly until_ms: number }>();
  readonly #random: Random;
  /** AWS does not document what the metrics show once the source's region is lost: either nothing, or 0. */
  readonly #showsZero: boolean;
  readonly #outages = new Map<string, { readonly from_ms: number; to_ms: number }[]>();

  constructor(links: ReplicationLinks, buckets: ReadonlyMap<string, Bucket>) {
    this.#links = links;
    this.#buckets = buckets;
    this.#random = links.random.split('s3-replication');
    this.#showsZero = this.#random.next() < 0.5;
    links.environment.onRegionChange((region) => this.#noteOutage(region));
  }

  /** Publishes the metrics of a bucket's rules, from now on. */
  publish({ name, region, replication }: Bucket): void {
    for (const rule of replication?.Rules ?? []) {
      const destination = this.#buckets.get(destinationOf(rule));
      if (destination === undefined || rule.Destination?.Metrics?.Status !== 'Enabled') continue;
      const copies = this.#copiesOf(name, region, rule, destination.region);
      const since_ms = this.#publishedSince_ms.get(keyOf(name, rule)) ?? this.#links.clock.now_ms();
      this.#publishedSince_ms.set(keyOf(name, rule), since_ms);
      const dimensions = { SourceBucket: name, DestinationBucket: destination.name, RuleId: rule.ID ?? '' };
      const ofRule = { namespace: 'AWS/S3', dimensions, since_ms, delay_ms: PUBLISH_DELAY_MS };
      const metric = (metricName: string, unit: 'Seconds' | 'Count', sample: (at_ms: number) => number): void =>
        this.#links.metrics?.register({
          ...ofRule,
          region: destination.region,
          metricName,
          unit,
          sample: (at_ms) => (this.#isLost(region, at_ms) ? (this.#showsZero ? 0 : undefined) : sample(at_ms)),
        });
      metric('ReplicationLatency', 'Seconds', (at_ms) => Math.ceil(copies.waitingAt(at_ms).behind_ms / 1000));
      metric('OperationsPendingReplication', 'Count', (at_ms) => copies.waitingAt(at_ms).count);
      // This one is published in the source's region (User Guide, "Using S3 Replication metrics").
      const failures = this.#failuresOf(name, rule);
      const sample = (at_ms: number): number | undefined => failures.get(at_ms);
      this.#links.metrics?.register({
        ...ofRule,
        region,
        metricName: 'OperationsFailedReplication',
        unit: 'Count',
        sample,
      });
    }
  }

  /** Replaces a bucket's replication rules. The rules of `before` stay in effect for a few more minutes. */
  replaceRules(before: Bucket, bucket: Bucket): void {
    const until_ms = this.#links.clock.now_ms() + this.#links.environment.duration_ms('s3.rule', ...APPLIES_MS);
    this.#replaced.set(bucket.name, { rules: this.#rulesOf(before), until_ms });
    this.publish(bucket);
  }

  /** Sets whether all replication from a bucket fails, as when its role may not write to the destination. */
  failCopies(bucket: string, isFailing: boolean): void {
    if (isFailing) this.#failing.add(bucket);
    else this.#failing.delete(bucket);
  }

  /** Replicates a version that a client has just written. Replicas are not replicated again. */
  written({ bucket: name, key, at_ms }: BucketChange): void {
    const source = this.#buckets.get(name);
    const version = source && latest(source, key);
    if (source !== undefined && version?.modified_ms === at_ms) this.#copy(source, version);
  }

  #rulesOf({ name, replication }: Bucket): readonly ReplicationRule[] {
    const replaced = this.#replaced.get(name);
    return replaced !== undefined && this.#links.clock.now_ms() < replaced.until_ms
      ? replaced.rules
      : (replication?.Rules ?? []);
  }

  /** Returns to how many buckets it goes. `onEnded` is called for each. S3 does not try a failed copy again. */
  #copy(source: Bucket, version: Version, onEnded: (isCopied: boolean) => void = () => undefined): number {
    let count = 0;
    for (const rule of rulesFor(this.#rulesOf(source), version)) {
      const destination = this.#buckets.get(destinationOf(rule));
      if (destination === undefined) continue;
      count += 1;
      const isFailing = this.#failing.has(source.name);
      this.#statuses.set(version, 'PENDING');
      this.#copiesOf(source.name, source.region, rule, destination.region).send(() => {
        this.#statuses.set(version, isFailing ? 'FAILED' : 'COMPLETED');
        if (isFailing) this.#countFailure(source.name, rule);
        else {
          const storageClass = rule.Destination?.StorageClass;
          const replica = { ...version, ...(storageClass === undefined ? {} : { storageClass }) };
          this.#statuses.set(replica, 'REPLICA');
          arrive(destination, replica);
          if (replica.body !== undefined) this.#links.onReplica?.(destination, replica.key);
        }
        onEnded(!isFailing);
      });
    }
    return count;
  }

  #countFailure(name: string, rule: ReplicationRule): void {
    const failures = this.#failuresOf(name, rule);
    const minute_ms = Math.floor(this.#links.clock.now_ms() / MINUTE_MS) * MINUTE_MS;
    failures.set(minute_ms, (failures.get(minute_ms) ?? 0) + 1);
  }

  #failuresOf(name: string, rule: ReplicationRule): Map<number, number> {
    const failures = this.#failures.get(keyOf(name, rule)) ?? new Map<number, number>();
    this.#failures.set(keyOf(name, rule), failures);
    return failures;
  }

  /** Copies the newest version of each object that a job's filter and a rule select. Returns the number of copies. */
  copyExisting(source: Bucket, { after_ms, statuses }: JobFilter, onEnded: (isCopied: boolean) => void): number {
    return [...source.objects.keys()].reduce((sum, key) => {
      const version = latest(source, key);
      if (version === undefined || version.modified_ms < after_ms) return sum;
      const isWanted = statuses?.includes(this.#statuses.get(version) ?? 'NONE') ?? true;
      return isWanted ? sum + this.#copy(source, version, onEnded) : sum;
    }, 0);
  }

  #copiesOf(name: string, region: string, rule: ReplicationRule, to: string): Copies {
    const key = keyOf(name, rule);
    const copies = this.#copies.get(key) ?? new Copies(this.#links, [region, to], () => this.#takes_ms());
    this.#copies.set(key, copies);
    return copies;
  }

  #takes_ms(): number {
    const usual_ms = this.#links.environment.duration_ms('s3.copy', ...COPIED_MS);
    return usual_ms + (this.#random.next() < SLOW_SHARE ? this.#random.between(0, SLOWER_MS) : 0);
  }

  #noteOutage(region: string): void {
    const outages = this.#outages.get(region) ?? [];
    this.#outages.set(region, outages);
    const now_ms = this.#links.clock.now_ms();
    const open = outages.find(({ to_ms }) => to_ms === Number.POSITIVE_INFINITY);
    if (this.#links.environment.regionServes(region)) {
      if (open !== undefined) open.to_ms = now_ms;
    } else outages.push({ from_ms: now_ms, to_ms: Number.POSITIVE_INFINITY });
  }

  #isLost(region: string, at_ms: number): boolean {
    return (this.#outages.get(region) ?? []).some(({ from_ms, to_ms }) => from_ms <= at_ms && at_ms < to_ms);
  }
}

/** The newest version is the one that was written last, whichever arrived first. */
function arrive({ objects }: Bucket, version: Version): void {
  const versions = [...(objects.get(version.key) ?? []).filter(({ id }) => id !== version.id), version];
  objects.set(
    version.key,
    versions.toSorted((a, b) => a.modified_ms - b.modified_ms),
  );
}
