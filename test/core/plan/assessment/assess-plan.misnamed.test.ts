import { describe, expect, test } from 'vitest';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { planPromote } from '../../../../core/plan/assessment/assess-plan.ts';
import { planFailback } from '../../../../core/plan/failback.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import { buildTopology, getShop, listMembers, observedDatabase } from '../../fixture.ts';
import { buildFailbackTopology, moved, movedAtHome } from '../../way-home.ts';

/** The example, with these names for its clusters. */
function naming(home: string, standby: string): ApplicationConfig {
  const app = getShop();
  if (app.database.kind === 'none') throw new Error('shop has a database');
  return { ...app, database: { ...app.database, home, standby } };
}
const EXCHANGED = naming('shop-usw2', 'shop-use1');
/** RDS knows no cluster under the name that it is asked for in that region. */
const absent = { standbyCluster: unknown('none', 'DBClusterNotFoundFault') } satisfies Partial<DatabaseObserved>;
const atBoth = (change: Partial<DatabaseObserved>): Partial<Topology> => ({
  database: known(moved(change)),
  homeDatabase: known(movedAtHome(change)),
});

describe('cluster names that do not match their region', () => {
  test('a failback refuses swapped cluster names, and says what to correct', () => {
    const result = planFailback('shop', EXCHANGED, buildFailbackTopology(atBoth(absent)));
    expect(result).toMatchObject({ ok: false, failure: { code: 'cluster-misnamed' } });
    if (result.ok) return;
    expect(result.failure.sentence).toMatch(/shop-usw2.*shop-use1/);
    expect(result.failure.next).toContain('database.home');
  });

  test('a failback refuses a wrong name for the home cluster', () => {
    const seen = buildFailbackTopology({ homeDatabase: known(movedAtHome(absent)) });
    const result = planFailback('shop', naming('shop-use2', 'shop-usw2'), seen);
    expect(result).toMatchObject({ ok: false, failure: { code: 'cluster-misnamed' } });
  });

  test.each(['healthy', 'lost'] as const)('a promote from a %s home refuses swapped cluster names', (verdict) => {
    const result = planPromote(
      'shop',
      EXCHANGED,
      buildTopology(verdict, { database: known(observedDatabase(absent)) }),
    );
    expect(result).toMatchObject({ ok: false, failure: { code: 'cluster-misnamed' } });
    expect(result.ok ? '' : result.failure.sentence).toContain('shop-use1');
  });

  test('a wrong name for the home cluster does not block a promote when home is down', () => {
    expect(planPromote('shop', naming('shop-use2', 'shop-usw2'), buildTopology('lost')).ok).toBe(true);
  });

  test('the cluster name check ignores case and regions without a cluster', () => {
    expect(planFailback('shop', naming('Shop-USE1', 'Shop-USW2'), buildFailbackTopology()).ok).toBe(true);
    const homeOnly = known(observedDatabase({ ...absent, members: listMembers('home').slice(0, 1) }));
    const result = planPromote('shop', getShop(), buildTopology('lost', { database: homeOnly }));
    expect(result).toMatchObject({ ok: false, failure: { code: 'database-unobservable' } });
  });
});
