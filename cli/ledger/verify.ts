import { createStreamNames, isOperationStream, parseStream, type StreamKind } from '../../core/base/streams.ts';
import { auditCrossReferences, auditStreamItems, type StreamAudit } from '../../core/engine/audit.ts';
import type { LedgerRecord } from '../../core/engine/ledger.ts';
import { describeAwsError } from '../aws-account.ts';
import type { LedgerReader } from './read.ts';

export interface VerificationResult {
  readonly streams: readonly { readonly name: string; readonly records: readonly LedgerRecord[] }[];
  /** A message for each fault, beginning with the name of its stream. */
  readonly faults: readonly string[];
  /** The number of streams that another region's Muster writes. They must be verified in that region. */
  readonly foreignStreamCount: number;
  /** The reason why the MACs could not be verified, or undefined if they were. */
  readonly unverifiedReason: string | undefined;
}

/** The number of parallel VerifyMac calls. The limit is a laptop's connections, as KMS allows a far higher rate. */
const MAC_BATCH_SIZE = 16;

/**
 * Each stream is read after the streams that refer to it. Streams are append-only, so a concurrent write can never make
 * a referenced event look missing.
 */
const READ_ORDER = ['view', 'op', 'vote', 'abort'] as const satisfies readonly StreamKind[];

/**
 * Verifies the streams of one operation and that of its application's lock. Returns undefined if the ledger has no
 * event of the operation.
 */
export async function verifyOperation(
  reader: LedgerReader,
  region: string,
  id: string,
): Promise<VerificationResult | undefined> {
  const audit = await auditOperation(reader, region, id);
  if (audit.streams.length === 0) return undefined;
  const firstEvent = audit.streams.find(({ name }) => name === createStreamNames(region).op(id))?.records[0]?.event;
  const application = firstEvent?.type === 'operation-drafted' ? firstEvent.data.application : undefined;
  const lockAudit =
    application === undefined ? EMPTY_AUDIT : await auditStream(reader, createStreamNames(region).app(application));
  return verifyMacs(reader, [lockAudit, audit], 0);
}

export async function verifyAllStreams(reader: LedgerReader, region: string): Promise<VerificationResult> {
  const names = await reader.listStreams();
  const parsedStreams = names.map((name) => ({ name, stream: parseStream(name) }));
  const regionStreams = parsedStreams.filter(({ stream }) => stream?.region === region);
  const unknownStreams = parsedStreams.filter(({ stream }) => stream === undefined);
  const otherAudits: AuditResult[] = [];
  for (const { name, stream } of regionStreams)
    if (stream !== undefined && !isOperationStream(stream.kind)) otherAudits.push(await auditStream(reader, name));
  const startedIds = otherAudits.flatMap(({ streams }) =>
    streams.flatMap(({ records }) => records.flatMap(listStartedOperationIds)),
  );
  const idsWithStream = regionStreams.flatMap(({ stream }) =>
    stream !== undefined && isOperationStream(stream.kind) ? [stream.name] : [],
  );
  const operationAudits: AuditResult[] = [];
  for (const id of new Set([...startedIds, ...idsWithStream]))
    operationAudits.push(await auditOperation(reader, region, id));
  const unknownStreamFaults = unknownStreams.map(({ name }) => `${name}: no stream of Muster's is called that`);
  const audits = [...otherAudits, ...operationAudits, { streams: [], faults: unknownStreamFaults }];
  return verifyMacs(reader, audits, parsedStreams.length - regionStreams.length - unknownStreams.length);
}

interface AuditResult {
  readonly streams: VerificationResult['streams'];
  readonly faults: readonly string[];
}
const EMPTY_AUDIT: AuditResult = { streams: [], faults: [] };

const listStartedOperationIds = ({ event }: LedgerRecord): readonly string[] =>
  event.type === 'operation-started' ? [event.data.operation] : [];

async function auditStream(reader: LedgerReader, name: string): Promise<AuditResult> {
  const { records, faults } = auditStreamItems(await reader.readItems(name));
  return { streams: [{ name, records }], faults };
}

/** Reads and checks an operation's streams. Also reports missing events that another stream refers to. */
async function auditOperation(reader: LedgerReader, region: string, id: string): Promise<AuditResult> {
  const streamNames = createStreamNames(region);
  const auditsByKind = new Map<StreamKind, StreamAudit>();
  for (const kind of READ_ORDER)
    auditsByKind.set(kind, auditStreamItems(await reader.readItems(streamNames[kind](id))));
  const getRecords = (kind: StreamKind): readonly LedgerRecord[] => auditsByKind.get(kind)?.records ?? [];
  const faults = [...auditsByKind.values()].flatMap((audit) => audit.faults);
  const streams = READ_ORDER.flatMap((kind) =>
    getRecords(kind).length === 0 ? [] : [{ name: streamNames[kind](id), records: getRecords(kind) }],
  );
  // If a stream is damaged, skip the cross-reference check, which would only report consequences of that damage.
  if (faults.length > 0) return { streams, faults };
  const crossReferenceFaults = auditCrossReferences(id, streamNames, {
    op: getRecords('op'),
    vote: getRecords('vote'),
    abort: getRecords('abort'),
    view: getRecords('view'),
  });
  return { streams, faults: crossReferenceFaults };
}

async function verifyMacs(
  reader: LedgerReader,
  audits: readonly AuditResult[],
  foreignStreamCount: number,
): Promise<VerificationResult> {
  const streams = audits.flatMap((result) => result.streams);
  const faults = audits.flatMap((result) => result.faults);
  const records = streams.flatMap((stream) => stream.records);
  const signatureFaults: string[] = [];
  try {
    for (let offset = 0; offset < records.length; offset += MAC_BATCH_SIZE) {
      const batch = records.slice(offset, offset + MAC_BATCH_SIZE);
      const macResults = await Promise.all(batch.map((record) => reader.hasValidMac(record)));
      for (const [index, { event }] of batch.entries()) {
        if (macResults[index] !== true)
          signatureFaults.push(`${event.stream}: event ${event.seq} was not signed with Muster's key`);
      }
    }
  } catch (error) {
    return {
      streams,
      faults: [...faults, ...signatureFaults],
      foreignStreamCount,
      unverifiedReason: describeAwsError(error).text,
    };
  }
  return {
    streams,
    faults: [...faults, ...signatureFaults],
    foreignStreamCount,
    unverifiedReason: undefined,
  };
}
