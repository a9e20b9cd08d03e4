import { expect, test } from 'vitest';
import { findOwnApproverWarnings } from '../../../core/config/approvers.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import { formatGroupSummary, toMemberPlan } from '../../../core/groups/lines.ts';
import { renderRunbookPage } from '../../../core/runbook/instructions.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { approvedOperation, buildPlanAndFacts, buildTerms, buildTestConfig, getShop } from '../fixture.ts';

const withMayDelete = (mayDelete: boolean) => ({ ...getShop(), database: { ...getShop().database, mayDelete } });
const buildApp = (...words: ShapeWord[]) => getShop(buildShape(['ecs', 'stop', ...words]));

test.each([
  [[true, true], 'The way back deletes 2 old databases, and can take hours.'],
  [[false, false], 'The way back can take hours, and you must first delete 2 old databases.'],
  [[true, false], 'The way back deletes 1 old database, and can take hours. You must first delete 1 more.'],
])('a group whose members have mayDelete %j says who deletes', (settings, sentence) => {
  const plans = settings.map((mayDelete) => {
    const terms = buildTerms(withMayDelete(mayDelete));
    const operation = approvedOperation([], buildPlanAndFacts('lost', { terms, choice: 'detach' }), terms);
    return toMemberPlan(operation, buildTestConfig());
  });
  expect(formatGroupSummary({ members: [], leftOut: [] } as never, plans).at(-1)).toContain(sentence);
});

test('the fallback of a replica’s planned promotion says who deletes', () => {
  const database = { kind: 'rds-replica', method: 'switchover', fallback: 'detach' };
  const { fallback } = getMoveRules({ database } as never);

  expect(fallback?.listWarnings(buildApp('replica')).join()).toContain('The way back deletes');
  expect(fallback?.listWarnings(buildApp('replica', 'no-delete')).join()).toMatch(/you must first delete its database/);
});

test.each(['replica', 'aurora'] as const)('the runbook of %s says who deletes', (kind) => {
  expect(renderRunbookPage('shop', buildApp(kind))).toContain('does all of it');
  expect(renderRunbookPage('shop', buildApp(kind, 'no-delete'))).toContain('prints what you must delete');
});

test.each([
  [true, 1],
  [false, 0],
])('with mayDelete: %s, too few approvers of a deletion cause %i warnings', (mayDelete, count) => {
  const app = { ...withMayDelete(mayDelete), approvers: ['ana'] };
  expect(findOwnApproverWarnings(app, buildTestConfig())).toHaveLength(count);
});
