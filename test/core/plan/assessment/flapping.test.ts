import { expect, test } from 'vitest';
import { planPromote } from '../../../../core/plan/assessment/assess-plan.ts';
import { findOutageReturn } from '../../../../core/plan/assessment/flapping.ts';
import { NO_FINDINGS } from '../../../../core/plan/assessment/watch-findings.ts';
import { buildTopology, getShop, timeAt } from '../../fixture.ts';

test.each([
  ['no earlier outage', undefined, 100, undefined],
  ['an alert just after a recovery', 0, 599, 599],
  ['an alert after a steady recovery', 0, 600, undefined],
  ['an alert that stayed open through a recovery', 900, 0, 900],
  ['no alert yet, just after a recovery', 500, undefined, 1_000],
  ['no alert yet, after a steady recovery', 0, undefined, undefined],
])('finds the return of an outage with %s', (_, recovered_s, alert_s, returned_s) => {
  const findings = {
    ...NO_FINDINGS,
    ...(recovered_s !== undefined && { recoveredAt: timeAt(recovered_s) }),
    ...(alert_s !== undefined && { alert: { since: timeAt(alert_s), isPartial: false } }),
  };
  expect(findOutageReturn(findings, timeAt(1_000))).toBe(returned_s && timeAt(returned_s));
});

test('a plan keeps the return of an outage for the gate', () => {
  const findings = { ...NO_FINDINGS, recoveredAt: timeAt(-120), alert: { since: timeAt(-60), isPartial: false } };
  const result = planPromote('shop', getShop(), buildTopology('healthy', { findings }));
  expect(result.ok && result.value.facts.earlier?.outageReturnedAt).toBe(timeAt(-60));
});
