import { Resolver } from 'node:dns/promises';
import { formatMilliseconds } from '../../core/base/units.ts';
import { dnsSockets, findDescriptorError } from '../base/sockets.ts';
import { MAX_CPU_MS } from '../base/stopwatch.ts';
import { startWaitBudget } from '../base/wait-budget.ts';

/** More answers than this could overflow a Resolver's socket. */
const QUERIES_PER_RESOLVER = 32;

/** Queries that share one Resolver, and so one socket. */
interface QueryBatch {
  readonly opening: Promise<{ readonly dns: Resolver; readonly close: () => void }>;
  startedCount: number;
  endedCount: number;
}

/** A batch accepts queries until its first one ends. From then on, c-ares could cache answers and shorten its timeout. */
const acceptingBatches = new Map<string, QueryBatch>();

function openResolver(server: string, timeout_ms: number): QueryBatch['opening'] {
  // The wait budget enforces the timeout. The Resolver's is longer, because it also counts CPU time. Node 20 ignores
  // `maxTimeout`, so there the command line waits at most about 5 s.
  const timeout = Math.ceil(timeout_ms) + MAX_CPU_MS;
  return new Promise((resolve, reject) => {
    dnsSockets
      .run(async () => {
        const dns = new Resolver({ timeout, maxTimeout: timeout, tries: 1 });
        dns.setServers([server]);
        await new Promise<void>((close) => resolve({ dns, close }));
        dns.cancel();
      })
      .catch(reject);
  });
}

/** Queries one DNS server. Rejects with the code ETIMEOUT if it has not answered `timeout_ms` after the query was sent. */
export async function queryDns<T>(
  server: string,
  timeout_ms: number,
  query: (dns: Resolver) => Promise<T>,
): Promise<T> {
  const key = `${server} ${timeout_ms}`;
  const batch = acceptingBatches.get(key) ?? {
    opening: openResolver(server, timeout_ms),
    startedCount: 0,
    endedCount: 0,
  };
  batch.startedCount += 1;
  if (batch.startedCount < QUERIES_PER_RESOLVER) acceptingBatches.set(key, batch);
  else acceptingBatches.delete(key);
  let resolver: Awaited<QueryBatch['opening']> | undefined;
  try {
    resolver = await batch.opening;
    return await withTimeout(query(resolver.dns), server, timeout_ms);
  } catch (error) {
    throw ((error as { code?: unknown }).code === 'ECONNREFUSED' && findDescriptorError()) || error;
  } finally {
    if (acceptingBatches.get(key) === batch) acceptingBatches.delete(key);
    batch.endedCount += 1;
    if (batch.endedCount === batch.startedCount) resolver?.close();
  }
}

function withTimeout<T>(answer: Promise<T>, server: string, timeout_ms: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancelTimeout = startWaitBudget(timeout_ms).onExpiry(() => {
      const error = new Error(`no answer from ${server} within ${formatMilliseconds(timeout_ms)}`);
      reject(Object.assign(error, { code: 'ETIMEOUT' }));
    });
    answer.finally(cancelTimeout).then(resolve, reject);
  });
}
