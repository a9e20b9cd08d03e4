import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { formatCount } from '../../../core/base/units.ts';
import { getFrozenConnectionTime_s } from '../../../core/plan/downtime.ts';
import { addSeconds } from '../../../core/plan/loss.ts';
import { formatProxyNames } from '../../../core/plan/proxies.ts';
import type { Decision, StepContext } from '../../runner/step.ts';

/** How long to wait for a new connection metric. CloudWatch publishes one a minute, a minute or two late. */
const METRIC_WAIT_S = 210;

type OtherClients =
  /** The old database has had no client since `lastWriteAt`. The replica needs every write until then. */
  { readonly lastWriteAt: string } | Extract<Decision<never>, { do: 'wait' | 'pause' }>;

/**
 * Evaluates who still uses the old database after the fence. Muster cannot tell a reader from a writer, so people
 * decide. After Retry, only a newer data point pauses again. Pure.
 */
export function evaluateOtherClients(
  { oldWriterConnections }: DatabaseObserved,
  fencedAt: string,
  { app, now_ms, operation: { facts, plan }, state }: Pick<StepContext, 'app' | 'now_ms' | 'operation' | 'state'>,
): OtherClients {
  if (oldWriterConnections === undefined) return { lastWriteAt: fencedAt };
  const points = (oldWriterConnections.known ? oldWriterConnections.value : [])
    .map(({ value, age_s }) => ({ count: value, at_ms: now_ms - age_s * 1000 }))
    .filter(({ at_ms }) => at_ms >= Date.parse(fencedAt));
  const [newest] = points;
  if (newest?.count === 0) {
    const firstQuiet = points[points.findIndex(({ count }) => count > 0) - 1];
    return { lastWriteAt: firstQuiet === undefined ? fencedAt : new Date(firstQuiet.at_ms).toISOString() };
  }
  const since_ms = Math.max(Date.parse(fencedAt), Date.parse(state?.resumedAt ?? fencedAt));
  const options = { canSkip: true, isGate: true } as const;

  // A proxy keeps idle connections for a day, so ask now. People then answer while the last writes are on their way.
  const hasNewPoint = newest !== undefined && newest.at_ms >= since_ms;
  if (facts.oldWriterProxies !== undefined && (hasNewPoint || state?.resumedAt === undefined)) {
    const why = `Choose Skip if no other client writes to the old database in ${plan.from}, because such writes would be lost. Muster cannot see that: the ${formatProxyNames(facts.oldWriterProxies)} stays connected, as the plan said`;
    return { do: 'pause', why, options };
  }

  if (hasNewPoint) {
    const connections = formatCount(newest.count, 'connection');
    const skipAdvice = 'If they only read, or are a proxy’s idle pool, choose Skip';
    const quietUntil = findFrozenConnectionsEnd(app, fencedAt);
    if (now_ms >= Date.parse(quietUntil)) {
      const why = `Other clients may still write to the old database in ${plan.from} (${connections}), and those writes would be lost: stop them, then Retry. ${skipAdvice}`;
      // The wait becomes a question. It still ends by itself, because AWS promises no limit for the connections.
      return state?.pause?.quietUntil === undefined
        ? { do: 'pause', why, options }
        : { do: 'pause', why, options: { ...options, endsWith: 'observation' }, replacesPause: true };
    }

    // Muster pauses all the same, so that Skip is at hand for clients that never leave.
    const why = `Stopped functions stay connected for minutes, as planned, but any other client’s writes would be lost. The old database in ${plan.from} has ${connections}: stop other clients, if you have any. ${skipAdvice}`;
    return { do: 'pause', why, options: { ...options, quietUntil } };
  }
  if (now_ms - since_ms < METRIC_WAIT_S * 1000)
    return { do: 'wait', why: 'CloudWatch does not show yet that the old database has no clients' };
  const cause = oldWriterConnections.known ? 'DatabaseConnections has no new data point' : oldWriterConnections.why;
  const why = `Muster cannot see whether other clients write to the old database in ${plan.from}, and such writes would be lost. Check its sessions, and choose Skip if none writes. The cause: ${cause}`;
  return { do: 'pause', why, options };
}

/** Returns by when CloudWatch should show that the stopped functions have disconnected. Without any, that is the fence. */
function findFrozenConnectionsEnd(app: StepContext['app'], fencedAt: string): string {
  const frozen_s = getFrozenConnectionTime_s(app);
  return frozen_s === 0 ? fencedAt : addSeconds(fencedAt, frozen_s + METRIC_WAIT_S);
}
