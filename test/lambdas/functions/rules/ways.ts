import type { Config } from '../../../../core/base/config/schema.ts';
import type { OperationKind } from '../../../../core/base/kinds.ts';
import { ok } from '../../../../core/base/result.ts';
import { planFailback } from '../../../../core/plan/failback.ts';
import type { Plan, PlanFacts } from '../../../../core/plan/plan.ts';
import { createTerms, hashTerms, type Terms } from '../../../../core/plan/terms.ts';
import { buildPlanAndFacts, buildTestConfig as example, hashText } from '../../../core/fixture.ts';
import { buildFailbackTopology } from '../../../core/way-home.ts';

/** What an operation moves, and where: the writer away or home, or, where there is no database, only the users. */
export const WAYS = ['promote', 'failback', 'no-database'] as const;
export type Way = (typeof WAYS)[number];

/** What an operation begins with. It is read by all that are drawn, and changed by none. */
export interface Beginning {
  readonly way: Way;
  readonly config: Config;
  readonly terms: Terms;
  readonly plan: Plan;
  readonly facts: PlanFacts;
}

function beginning(way: Way, kind: OperationKind, change: Parameters<typeof example>[0] = () => undefined): Beginning {
  const config = example(change);
  const terms = createTerms(config, kind, 'shop');
  const { app } = terms;
  if (app === undefined) throw new Error('the example has the application shop');
  const result =
    kind === 'failback'
      ? planFailback('shop', app, buildFailbackTopology(), hashTerms(terms, hashText))
      : ok(buildPlanAndFacts('lost', { terms }));
  if (!result.ok) throw new Error(result.failure.sentence);
  return { way, config, terms, ...result.value };
}

export const BEGINNINGS: Readonly<Record<Way, Beginning>> = {
  promote: beginning('promote', 'promote'),
  failback: beginning('failback', 'failback'),
  'no-database': beginning('no-database', 'promote', ({ applications }) => {
    applications.shop['database'] = { kind: 'none' };
  }),
};
