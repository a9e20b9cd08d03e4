import * as schemas from '@aws-sdk/client-s3';
import type { Clock } from '../../../clock.ts';
import type { WatchableEnvironment } from '../../../environment.ts';
import type { Random } from '../../../random.ts';
import { AwsError, type Call, type Service } from '../../service.ts';
import type { MetricSink } from '../cloudwatch/cloudwatch.ts';
import type { SendToQueue } from '../sqs/delivery.ts';
import { createBatch } from './batch.ts';
import {
  add,
  type Bucket,
  type BucketChange,
  type BucketSeed,
  bucketFor,
  current,
  etagOf,
  isArchived,
  isKms,
} from './buckets.ts';
import { listOperations } from './lists.ts';
import { objectOperations, type Store } from './objects.ts';
import { Replication } from './replication.ts';
import { checkRules } from './replication-rules.ts';

interface S3Links {
  readonly environment: WatchableEnvironment;
  readonly clock: Clock;
  readonly random: Random;
  readonly accountId: string;
  /** Gets the metrics of replication rules. */
  readonly metrics?: MetricSink;
  /** Called when the object under a key changes. */
  readonly onChange?: (change: BucketChange) => void;
  readonly sendToQueue?: SendToQueue;
}

interface S3 {
  readonly service: Service;
  /** S3 Batch Operations, which is a service of its own. */
  readonly batch: Service;
  seedBucket(seed: BucketSeed): void;
  /** Returns what creates it again, empty. */
  deleteBucket(name: string): () => void;
  seedObject(bucket: string, key: string, body: string): void;
  /** Returns the body of the newest version, or undefined if the object or its bucket does not exist. */
  read(bucket: string, key: string): Uint8Array | undefined;
  /** Returns the keys of the objects that can be read now. */
  keys(bucket: string): readonly string[];
  /** From now on the bucket reports each new object to this queue of its own region, also if it is a replica. */
  notifyQueue(bucket: string, queueArn: string): void;
  /** From now on every copy out of the bucket fails, or with `false` works again. */
  failCopies(bucket: string, isFailing?: boolean): void;
}

const malformed = (): AwsError => new AwsError('MalformedXML', 'The XML you provided was not well-formed');

/** Simulates S3 with strongly consistent, regional buckets. Region outages are simulated by the network layer. */
export function createS3(links: S3Links): S3 {
  const { clock, random } = links;
  const buckets = new Map<string, Bucket>();
  const notifiedQueues = new Map<string, string>();
  const notify = ({ name, region }: Pick<Bucket, 'name' | 'region'>, key: string): void => {
    const [arn, queueArn] = [`arn:aws:s3:::${name}`, notifiedQueues.get(name)];
    if (queueArn === undefined) return;

    const event = { eventSource: 'aws:s3', awsRegion: region, eventName: 'ObjectCreated:Put' };
    const body = JSON.stringify({ Records: [{ ...event, s3: { bucket: { name, arn }, object: { key } } }] });
    links.sendToQueue?.(queueArn, { arn, region }, body);
  };
  const replication = new Replication({ ...links, onReplica: notify }, buckets);
  const onChange = (change: BucketChange): void => {
    replication.written(change);
    if (change.kind === 'put') notify({ name: change.bucket, region: change.region }, change.key);
    links.onChange?.(change);
  };
  const store: Store = { buckets, clock, random, onChange };
  const known = (name: string): Bucket => {
    const bucket = buckets.get(name);
    if (bucket === undefined) throw new Error(`No bucket ${name} was seeded.`);
    return bucket;
  };
  const putReplication = (input: schemas.PutBucketReplicationRequest, call: Call): object => {
    const before = bucketFor(buckets, input.Bucket, call);
    if (input.ReplicationConfiguration === undefined) throw malformed();
    checkRules(input.ReplicationConfiguration.Rules ?? []);
    const bucket = { ...before, replication: input.ReplicationConfiguration };
    buckets.set(bucket.name, bucket);
    replication.replaceRules(before, bucket);
    return {};
  };
  const putEncryption = (input: schemas.PutBucketEncryptionRequest, call: Call): object => {
    const bucket = bucketFor(buckets, input.Bucket, call);
    const encryption = input.ServerSideEncryptionConfiguration?.Rules?.[0]?.ApplyServerSideEncryptionByDefault;
    if (encryption === undefined) throw malformed();
    buckets.set(bucket.name, { ...bucket, encryption });
    return {};
  };
  return {
    service: {
      id: 's3',
      schemas,
      operations: {
        ...objectOperations(store),
        ...listOperations(store),
        PutBucketReplication: putReplication,
        PutBucketEncryption: putEncryption,
      },
    },
    batch: createBatch({ clock, random, buckets, replication }),
    seedBucket: (seed) => {
      if (seed.objectLock !== undefined && seed.versioning !== 'Enabled') {
        throw new Error(`Bucket ${seed.name}: Object Lock needs versioning.`);
      }
      const bucket = { ...seed, created_ms: clock.now_ms(), objects: new Map() };
      buckets.set(seed.name, bucket);
      // A rule may name a bucket that did not exist before.
      for (const one of buckets.values()) replication.publish(one);
    },
    deleteBucket: (name) => {
      const bucket = known(name);
      bucket.objects.clear();
      buckets.delete(name);
      return () => void buckets.set(name, bucket);
    },
    seedObject: (name, key, text) => {
      const body = new TextEncoder().encode(text);
      const bucket = known(name);
      add(bucket, {
        key,
        id: bucket.versioning === 'Enabled' ? random.hex(32) : 'null',
        body,
        etag: etagOf(body),
        contentType: 'application/octet-stream',
        metadata: {},
        modified_ms: clock.now_ms(),
        retention: undefined,
        isKms: isKms(bucket.encryption?.SSEAlgorithm),
      });
      onChange({ bucket: name, region: bucket.region, key, kind: 'put', at_ms: clock.now_ms() });
    },
    read: (name, key) => (buckets.has(name) ? current(known(name), key)?.body : undefined),
    keys: (name) =>
      [...known(name).objects.keys()].filter((key) => {
        const version = current(known(name), key);
        return version !== undefined && !isArchived(version);
      }),
    notifyQueue: (name, queueArn) => {
      if (queueArn.split(':')[3] !== known(name).region)
        throw new Error(`${queueArn} is not in the region of ${name}.`);
      notifiedQueues.set(name, queueArn);
    },
    failCopies: (name, isFailing = true) => replication.failCopies(known(name).name, isFailing),
  };
}
