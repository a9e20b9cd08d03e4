/** The network and CPU conditions of Lambda's hosts. A scenario may change them at any time. */
export interface Conditions {
  /**
   * A connection is dead if it was idle for so long, and its function was frozen meanwhile. The function learns that from its
   * next request. How soon Lambda purges a connection is not documented. A minute is a common idle timeout of servers.
   */
  idleConnection_ms: number;
  /**
   * Returns the mean CPU time that a function needs to send one request. Each request draws from half to one and a half times
   * that, and an environment's first one costs five times as much. Meanwhile the function gets no timer and no answer.
   */
  cpuPerRequest_ms: (functionName: string, memory_mb: number) => number;
  /** Returns whether a request fails with EMFILE. `target` is its host, or the service of a call that is not made over HTTP. */
  lacksDescriptor: (functionName: string, target: string) => boolean;
}

export const createConditions = (): Conditions => ({
  idleConnection_ms: 60_000,
  cpuPerRequest_ms: () => 0,
  lacksDescriptor: () => false,
});

/** A Lambda function gets one vCPU for each 1,769 MB (docs.aws.amazon.com/lambda/latest/dg/configuration-memory.html). */
export const MB_PER_CPU = 1769;
/** The time of a whole vCPU for one request. `npm run bench -- lambda 100x1` measures it. */
const VCPU_PER_REQUEST_MS = 3.5;

/** Returns the share of a vCPU that a function's one thread of JavaScript gets. */
export const getCoreShare = (memory_mb: number): number => Math.min(1, memory_mb / MB_PER_CPU);

/** From now on, each request costs the CPU time that it takes with its function's memory. */
export function chargeCpuByMemory(conditions: Conditions): void {
  conditions.cpuPerRequest_ms = (_name, memory_mb) => VCPU_PER_REQUEST_MS / getCoreShare(memory_mb);
}
