import type { ApplicationConfig } from '../base/config/schema.ts';
import { known, unknown } from '../base/observed.ts';
import { ok } from '../base/result.ts';
import { toHomeFacts } from './placement/home.ts';
import type { Topology } from './placement/topology.ts';
import type { Plan, PlanFacts, PlanResult } from './plan.ts';
import { findTwoWriterRisk } from './two-writers.ts';

/**
 * Plans the end of a fence, after people have decided to use home again. Nothing moves. The accepted loss is 0 if home
 * is the only writer. It is null, and not measurable, if two regions may write. Pure.
 */
export function planUnfence(
  application: string,
  { home }: ApplicationConfig,
  topology: Topology,
  /** The hash of the operation's terms, which becomes part of the plan (core/plan/terms.ts). */
  termsHash?: string,
): PlanResult {
  const twoWriterRisk = findTwoWriterRisk(home, topology.database);
  const plan: Plan = {
    version: 1,
    kind: 'unfence',
    application,
    from: home,
    to: home,
    database: { method: 'none' },
    forced: false,
    capacity: [],
    traffic: { strategy: 'none', record: '', target: '' },
    maxLoss_s: twoWriterRisk === undefined ? 0 : null,
    ...(termsHash === undefined ? {} : { terms: termsHash }),
  };
  return ok({ plan, facts: buildUnfenceFacts(home, topology, twoWriterRisk) });
}

function buildUnfenceFacts(homeRegion: string, topology: Topology, twoWriterRisk: string | undefined): PlanFacts {
  const whySafe =
    topology.database === undefined
      ? `muster.yaml names no database, so one approver is enough. Both regions can write to your other data once ${homeRegion} runs again.`
      : `No other region than ${homeRegion} can write to the database: one approver is enough.`;
  return {
    observedAt: topology.at,
    verdict: topology.home.verdict,
    home: toHomeFacts(topology.home),
    why:
      twoWriterRisk === undefined
        ? whySafe
        : `TWO REGIONS MAY WRITE: ${twoWriterRisk}. Writes in ${homeRegion} are lost when it follows the writer again.`,
    lag: unknown('nothing is moved'),
    expectedLoss_s: twoWriterRisk === undefined ? known(0) : unknown(twoWriterRisk),
    writesAcross: null,
    expectedDowntime_s: [0, 0],
    notices: [
      `Within a minute Muster starts again what it stopped in ${homeRegion}, and opens its load balancer; crons and consumers only where the standby’s were not started.`,
      'Only another forced move fences it again.',
    ],
  };
}
