import { findWriter } from '../aws/topology.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { known, unknown } from '../base/observed.ts';
import { refuse } from '../base/refusals.ts';
import { err, ok } from '../base/result.ts';
import { isStandalone } from '../data/database-state.ts';
import { toHomeFacts } from './home.ts';
import type { Plan, PlanResult } from './plan.ts';
import type { Topology } from './topology.ts';

/**
 * Plans a rehearsal, which checks the standby and moves nothing. If the application runs there now, there is nothing to
 * rehearse, and the rehearsal's changes would affect users. Pure.
 */
export function planDrill(
  name: string,
  { home, standby }: ApplicationConfig,
  topology: Topology,
  /** The hash that it carries (core/engine/terms.ts). */
  termsHash?: string,
): PlanResult {
  const standbyActivity = findStandbyActivity(standby, topology);
  if (standbyActivity !== undefined) {
    return err(refuse('no-standby-to-rehearse', { application: name, region: standby, why: standbyActivity }));
  }
  const plan: Plan = {
    version: 1,
    kind: 'drill',
    application: name,
    from: standby,
    to: standby,
    database: { method: 'none' },
    forced: false,
    capacity: [],
    traffic: { strategy: 'none', record: '', target: '' },
    maxLoss_s: 0,
    ...(termsHash === undefined ? {} : { terms: termsHash }),
  };
  return ok({
    plan,
    facts: {
      observedAt: topology.at,
      verdict: topology.home.verdict,
      home: toHomeFacts(topology.home),
      why: `Checks whether ${name} could move to ${standby} now. Users stay in ${home}.`,
      lag: unknown('nothing is moved'),
      expectedLoss_s: known(0),
      writesAcross: null,
      expectedDowntime_s: [0, 0],
      notices: [
        'Muster removes everything that the rehearsal creates. Its message says when that is done.',
        `A promote does not wait for it: \`/dr promote ${name}\` ends the rehearsal and begins at once.`,
      ],
    },
  });
}

/** Returns why users may be served in the standby, or undefined if there is no sign of it. */
function findStandbyActivity(standby: string, { database, traffic }: Topology): string | undefined {
  const observed = database?.known === true ? database.value : undefined;
  if (observed !== undefined && (findWriter(observed)?.region === standby || isStandalone(observed)))
    return 'the writer is there';
  const isRoutedToStandby = traffic.known && (traffic.value.answer === 'standby' || traffic.value.answer === 'mixed');
  return isRoutedToStandby ? 'users are led there' : undefined;
}
