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
  cpuPerRequest_ms: (functionName: string) => number;
  /** Returns whether a request fails with EMFILE. `target` is its host, or the service of a call that is not made over HTTP. */
  lacksDescriptor: (functionName: string, target: string) => boolean;
}

export const createConditions = (): Conditions => ({
  idleConnection_ms: 60_000,
  cpuPerRequest_ms: () => 0,
  lacksDescriptor: () => false,
});
