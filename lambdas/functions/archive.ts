import { createHash } from 'node:crypto';
import { ListObjectsV2Command, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { DynamoDBRecord, DynamoDBStreamEvent } from 'aws-lambda';
import { getArchiveFolder, padSeq, parseStream } from '../../core/base/streams.ts';
import { createClientConfig, STANDARD_RETRY, setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment, requireEnvVariable } from '../base/environment.ts';
import { emitMetric } from '../base/metric.ts';
import { createLedger } from '../ledger/ledger.ts';
import { listAllTruncations, listOperationTruncations } from '../ledger/truncation.ts';
import { exportRunbooks } from '../runbook/archive.ts';

/** EventBridge Scheduler's event has no records. */
type ArchiveEvent = Partial<Pick<DynamoDBStreamEvent, 'Records'>>;

/**
 * Copies every new event of the ledger, unchanged, to a bucket with Object Lock. An event that was changed, removed,
 * cut off or written a second time is counted in a metric with an alarm, because Muster itself never does that. Once a
 * day, on schedule, it compares the end of every stream with the table, and exports the runbooks.
 */
export async function handler(event: ArchiveEvent): Promise<void> {
  setUserAgentTag('archive');
  const env = readEnvironment();
  const { region } = env;
  const s3 = new S3Client(createClientConfig(region, STANDARD_RETRY));
  const deps = { s3, bucket: requireEnvVariable('MUSTER_ARCHIVE_BUCKET'), ledger: createLedger(env) };
  if (event.Records === undefined) {
    await exportRunbooks(config, { region, account: requireEnvVariable('MUSTER_ACCOUNT') });
    return reportTampering(await listAllTruncations(deps, region));
  }
  const tamperedRecords = event.Records.filter((record) => record.eventName !== 'INSERT');
  reportTampering(
    tamperedRecords.map(
      ({ eventName, dynamodb: { Keys } = {} }) => `${eventName} ${Keys?.['stream']?.S} ${Keys?.['seq']?.N}`,
    ),
  );
  const recordsToArchive = event.Records.filter((record) => shouldArchive(record, region));
  const conflicts = await Promise.all(recordsToArchive.map((record) => archiveRecord(deps, record)));
  reportTampering(conflicts.flatMap((conflict) => conflict ?? []));
  // At each decision and at the end of an operation: search for events that are missing by now.
  const idsToAudit = new Set(recordsToArchive.flatMap((record) => findOperationIdToAudit(record) ?? []));
  for (const id of idsToAudit) reportTampering(await listOperationTruncations(deps, id));
}

/**
 * Returns whether this function archives the record. A new event that was replicated here is archived in the region
 * that wrote it. A changed event is archived in every region that sees it.
 */
function shouldArchive({ eventName, dynamodb }: DynamoDBRecord, region: string): boolean {
  const stream = parseStream(dynamodb?.Keys?.['stream']?.S ?? '');
  return eventName !== 'INSERT' || stream === undefined || stream.region === region;
}

function findOperationIdToAudit({ eventName, dynamodb }: DynamoDBRecord): string | undefined {
  const type = dynamodb?.NewImage?.['type']?.S;
  const stream = parseStream(dynamodb?.Keys?.['stream']?.S ?? '');
  const isDecisionOrEnd = type === 'approval-decided' || type === 'operation-ended';
  return eventName === 'INSERT' && stream?.kind === 'op' && isDecisionOrEnd ? stream.name : undefined;
}

/**
 * Returns, for example, `op/us-west-2/promote-shop-20261120-2314-7f3a/000007-insert.json`. A change is stored beside
 * the event that it changed.
 */
export function toArchiveObject(record: DynamoDBRecord): { readonly key: string; readonly body: string } {
  const { Keys, NewImage, OldImage } = record.dynamodb ?? {};
  const stream = Keys?.['stream']?.S ?? 'unknown';
  const seq = padSeq(Keys?.['seq']?.N ?? '0');
  const changeType = (record.eventName ?? 'unknown').toLowerCase();
  const idSuffix = changeType === 'insert' ? '' : `-${record.eventID ?? ''}`;
  return {
    key: `${getArchiveFolder(stream)}${seq}-${changeType}${idSuffix}.json`,
    body: JSON.stringify({ event: changeType, new: NewImage ?? null, old: OldImage ?? null }),
  };
}

interface Archive {
  readonly s3: S3Client;
  readonly bucket: string;
}

/**
 * Stores a record idempotently, because a partly failed batch is delivered again. A different event under an existing
 * key means that the stream was truncated and rewritten. That event is stored under a second key, and the function
 * returns a description of the conflict.
 */
async function archiveRecord({ s3, bucket }: Archive, record: DynamoDBRecord): Promise<string | undefined> {
  const { key, body } = toArchiveObject(record);
  const toPutInput = (Key: string) => ({ Bucket: bucket, Key, Body: body, ContentType: 'application/json' });
  try {
    await s3.send(new PutObjectCommand({ ...toPutInput(key), IfNoneMatch: '*' }));
    return undefined;
  } catch (error) {
    // S3 identifies this error by its code (User Guide, "Conditional requests").
    if ((error as { name?: unknown } | null)?.name !== 'PreconditionFailed') throw error;
  }
  // If an object is encrypted with S3's own keys, its ETag is its MD5 (API reference, Object). So its content need not
  // be read.
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket: bucket, Prefix: key, MaxKeys: 1 }));
  const expectedETag = createHash('md5').update(body).digest('hex');
  if (Contents[0]?.ETag?.replaceAll('"', '') === expectedETag) return undefined;
  await s3.send(new PutObjectCommand(toPutInput(key.replace('.json', `-again-${record.eventID ?? ''}.json`))));
  return `INSERT at a place that was taken: ${key}`;
}

function reportTampering(problems: readonly string[]): void {
  if (problems.length > 0) emitMetric('LedgerChanged', problems.length, { where: problems });
}
