import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { findWriterMismatch } from '../../../core/operation/goal-state.ts';
import { buildPlanAndFacts, listMembers, observedDatabase, STANDBY_CLUSTER } from '../fixture.ts';
import { textContaining } from '../text-containing.ts';

const { plan } = buildPlanAndFacts('lost');
const alone = known({ arn: STANDBY_CLUSTER, status: 'available', engineVersion: '16.4', instances: [] });
const seen = (change: Parameters<typeof observedDatabase>[0]) => known(observedDatabase(change));

describe('the final check of the writer', () => {
  test('the final check passes when the writer is in the planned region', () => {
    expect(findWriterMismatch(plan, seen({ members: listMembers('standby') }))).toBeUndefined();
  });
  test('the final check reports a writer that was moved back', () => {
    expect(findWriterMismatch(plan, seen({ members: listMembers('home') }))).toEqual(
      textContaining('us-east-1', 'us-west-2'),
    );
  });
  test('the final check accepts a detached cluster although its old global cluster names another writer', () => {
    const left = seen({ members: listMembers('home').slice(0, 1), standbyCluster: alone });
    for (const method of ['detach', 'failover', 'adopt'] as const) {
      const { database: target } = plan;
      if (target.method === 'none') throw new Error('the example has a database');
      expect(findWriterMismatch({ ...plan, database: { ...target, method } }, left)).toBeUndefined();
    }
  });
  test('the final check reports no mismatch when the writer is unknown', () => {
    expect(findWriterMismatch(plan, unknown('TimeoutError'))).toBeUndefined();
    const none = listMembers('home').map((one) => ({ ...one, isWriter: false }));
    expect(findWriterMismatch(plan, seen({ members: none }))).toBeUndefined();
  });
});
