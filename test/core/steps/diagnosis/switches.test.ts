import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { findStuckNameFailure } from '../../../../core/steps/diagnosis/switches.ts';
import { DATABASE_NAME } from '../../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { approvedOperation, buildPlanAndFacts, getShop, HOME, STANDBY, timeAt } from '../../fixture.ts';

test('a database name that still leads to a lost home proves failing writes, except after a detach', () => {
  const { plan, request, ...rest } = approvedOperation([], buildPlanAndFacts('lost'));
  const terms = { ...request.terms, app: { ...getShop(), switches: [DATABASE_NAME] } };
  const users = {
    at: timeAt(300),
    canWrite: 'all',
    regions: [STANDBY],
    routedTo: [STANDBY],
    writer: STANDBY,
    lostRegion: HOME,
  } as const;
  const findAfter = (method: 'failover' | 'detach') =>
    findStuckNameFailure(users, {
      ...rest,
      request: { ...request, terms },
      plan: { ...plan, database: { ...plan.database, method } },
    } as Operation);
  expect(findAfter('failover')).toContain('still points to us-east-1');
  expect(findAfter('detach')).toBeUndefined();
});
