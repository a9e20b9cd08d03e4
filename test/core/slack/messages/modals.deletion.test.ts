import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { formatDecisionLines } from '../../../../core/slack/messages/decision.ts';
import { renderPlanModal } from '../../../../core/slack/messages/modals.ts';
import { formatNoAbortNotice } from '../../../../core/wording/text.ts';
import { getShop } from '../../fixture.ts';
import { renderAsText } from '../../messages-text.ts';
import { requestedPromote, TEAM_CONFIG } from '../../messages-world.ts';

const streams = requestedPromote({ verdict: 'healthy' });
const promote = streams.operation();
const STALE = { arn: 'arn:aws:rds:us-east-1:111122223333:cluster:shop-east', id: 'cluster-OLD' };
const DELETION = 'Stage 2 deletes the old database shop-east in us-east-1.';

function buildFailback(databaseChange: object, warnings: readonly string[] = []): Operation {
  const database = { ...promote.plan.database, ...databaseChange };
  const plan = { ...promote.plan, kind: 'failback', from: 'us-west-2', to: 'us-east-1', database } as Plan;
  const facts = { ...promote.facts, warnings };
  return { ...promote, plan, facts, rounds: promote.rounds.map((round) => ({ ...round, plan, facts })) };
}

const DIALOGS = [
  ['requester', (operation: Operation) => renderAsText(renderPlanModal(operation, TEAM_CONFIG, streams.now))],
  ['approver', (operation: Operation) => renderAsText(renderApprovalModal(operation, TEAM_CONFIG, streams.now))],
] as const;

test.each(DIALOGS)('the %s’s first dialog of a failback names the database that stage 2 deletes', (_, read) => {
  expect(read(buildFailback({ rebuild: { stale: STALE } }))).toContain(DELETION);
  expect(read(buildFailback({ rebuild: { stale: STALE } }, ['shop has an open alert.']))).toContain(DELETION);
  expect(read(buildFailback({ rebuild: { stale: null } }))).not.toMatch(/delete/i);
});

test('a request that lacks space omits the later deletion before it omits a warning', () => {
  const failback = buildFailback({ rebuild: { stale: STALE } }, ['shop has an open alert.']);
  expect(formatDecisionLines(failback, TEAM_CONFIG, 1)).toEqual([
    ':warning: shop has an open alert.',
    '*Stage 1 of 3: preparation.* No users move yet.',
  ]);
});

test.each(DIALOGS)('the %s’s dialog of a failback does not speak of deleting the serving database', (_, read) => {
  expect(read(buildFailback({ method: 'detach' }))).toMatch(/You cannot abort\* once the database starts to move\.$/m);
});

test('a promote says who deletes the old database before a later move', () => {
  const plan = { ...promote.plan, database: { ...promote.plan.database, method: 'detach' } } as Plan;
  const keeping = { ...getShop(), database: { ...getShop().database, mayDelete: false } } as ApplicationConfig;
  expect(formatNoAbortNotice(plan, getShop())).toContain('A later move to us-east-1 deletes its old database');
  expect(formatNoAbortNotice(plan, keeping)).toContain('you must first delete its old database');
});

test.each(DIALOGS)('the %s’s dialog shows a cut warning whole, and a short one only once', (_, read) => {
  const long = 'Unreplicated writes in us-east-1 survive only in a snapshot. Muster does not merge them.';
  const text = read(buildFailback({}, [long, 'shop has an open alert.']));
  expect(text).toContain(long);
  expect(text.match(/open alert/g)).toHaveLength(1);
  expect(read(buildFailback({}, ['shop has an open alert.']))).not.toContain('More about');
});
