import { SELF_TEST } from '../../base/kinds.ts';
import type { Plan, PlanFacts } from '../../plan/plan.ts';

/** A plan in which nothing moves. */
export function createSelfTestPlan(region: string): { readonly plan: Plan; readonly facts: PlanFacts } {
  return {
    plan: {
      version: 1,
      kind: SELF_TEST,
      application: SELF_TEST,
      from: region,
      to: region,
      database: { method: 'none' },
      forced: false,
      capacity: [],
      traffic: { strategy: 'none', record: '', target: '' },
      maxLoss_s: 0,
    },
    facts: {
      observedAt: '',
      verdict: 'healthy',
      why: 'Nothing is moved.',
      lag: { known: false, why: 'there is no database' },
      expectedLoss_s: { known: true, value: 0 },
      writesAcross: null,
      expectedDowntime_s: [0, 0],
      notices: [],
    },
  };
}
