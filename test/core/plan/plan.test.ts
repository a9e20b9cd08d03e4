import { describe, expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { hashPlan, type Plan } from '../../../core/plan/plan.ts';
import { buildPlanAndFacts, hashText, observedDatabase } from '../fixture.ts';

const seeing = (change: Parameters<typeof observedDatabase>[0]) => ({ database: known(observedDatabase(change)) });

describe('the plan’s hash', () => {
  const hash = (plan: Plan): string => hashPlan(plan, hashText);
  test('the plan’s hash does not depend on measurements', () => {
    const later = buildPlanAndFacts('lost', {
      topology: { ...seeing({ lag: known({ lag_ms: 900, age_s: 50 }) }), at: '2026-11-21T00:00:00.000Z' },
    });
    expect(hash(later.plan)).toBe(hash(buildPlanAndFacts('lost').plan));
  });
  test('the plan’s hash changes with its target, method, loss limit or capacity', () => {
    const { plan } = buildPlanAndFacts('lost');
    const others: Plan[] = [
      { ...plan, to: 'eu-west-1' },
      { ...plan, forced: false },
      { ...plan, maxLoss_s: 61 },
      { ...plan, maxLoss_s: null },
      { ...plan, traffic: { ...plan.traffic, target: 'other.example.com' } },
      { ...plan, capacity: plan.capacity.map((c) => ({ ...c, desired: c.desired + 1 })) },
      buildPlanAndFacts('healthy').plan,
    ];
    expect(new Set([plan, ...others].map(hash)).size).toBe(others.length + 1);
  });
});
