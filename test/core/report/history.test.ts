import { expect, test } from 'vitest';
import { renderPeriodPage } from '../../../cli/history/period-html.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { getDrillOutcome } from '../../../core/flows/drill-checks.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { toPastOperation } from '../../../core/report/history.ts';
import { formatHistory } from '../../../core/report/history-message.ts';
import { Past } from '../../lambdas/report/past.ts';
import { getShop } from '../fixture.ts';
import { endedPromote, TEAM_CONFIG } from '../messages-world.ts';

/** Returns the operation's line in `/dr history`, and its row in the year's table. */
function listViews(operation: Operation, config: Config = TEAM_CONFIG): readonly string[] {
  const past = toPastOperation(operation, [], config);
  const period = { application: 'shop', entries: [{ operation: past, report: undefined }], readFailures: [] };
  const page = renderPeriodPage([period], past.requestedAt, past.requestedAt);
  const history = formatHistory({ application: 'shop', page: 1, pages: 1, total: 1, operations: [past] }, true);
  return [history.split('\n')[1] ?? '', page.slice(page.lastIndexOf('<tr ')).replace(/<[^>]+>/g, ' ')];
}

function withTargets(move: Operation, rto_minutes: number, rpo_s: number): Operation {
  const app = { ...getShop(TEAM_CONFIG), targets: { rto_minutes, rpo_s } };
  return { ...move, request: { ...move.request, terms: { ...move.request.terms, app } } } as Operation;
}

const OUTAGE = {
  since: '',
  until: '',
  bound: 'seen',
  deciding_s: 0,
  approval_s: 0,
  muster_s: 300,
  least_s: 300,
  most_s: 420,
} as const;
const MOVE = endedPromote({}, { outage: OUTAGE, rpo_s: 19, lag: { lag_s: 2, at: '' } }).operation();

test.each([
  [10, 20, /RTO met.*RPO met/],
  [6, 10, /RTO not proven.*RPO not proven/],
  [4, 1, /RTO missed.*RPO missed/],
])('a move is compared with the targets of its day (%i min, %i s)', (rto_minutes, rpo_s, verdicts) => {
  for (const view of listViews(withTargets(MOVE, rto_minutes, rpo_s))) expect(view).toMatch(verdicts);
});

test('without targets, neither the history nor the report’s summary speaks of them', async () => {
  const past = new Past();
  const { text } = await past.report(past.add());
  for (const view of [...listViews(MOVE), text]) expect(view).not.toMatch(/R[TP]O|Targets/);
  expect(text).toContain('*Checks:* Served and verified from outside');
});

test('a failed drill says "failed" once, and names the check', () => {
  const checks = [{ name: 'front-page', result: 'fail', says: 'HTTP 500' }];
  const steps = new Map([['smoke-tests', { outcome: 'done', acts: [], data: { checks } }]]);
  const drill = { ...MOVE, plan: { ...MOVE.plan, kind: 'drill', from: MOVE.plan.to }, steps } as unknown as Operation;
  for (const view of listViews({ ...drill, ended: { at: MOVE.ended?.at, ...getDrillOutcome(drill) } } as Operation)) {
    expect(view.match(/failed/gi)).toHaveLength(1);
    expect(view).toMatch(/front-page: HTTP 500/i);
  }
});
