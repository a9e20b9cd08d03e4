/** The metric that the reconciler writes to each home region every minute. An alarm there rings if it stops. */
export const HEARTBEAT_METRIC = { namespace: 'Muster', name: 'Heartbeat' } as const;

/** The name of that alarm, and of its topic. */
export const getHeartbeatName = (prefix: string): string => `${prefix}-heartbeat`;
