import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { findWriterMismatch } from '../../../core/engine/goal-state.ts';
import { database, members, planned, STANDBY_CLUSTER } from '../fixture.ts';
import { naming } from '../naming.ts';

const { plan } = planned('lost');
const alone = known({ arn: STANDBY_CLUSTER, status: 'available', engineVersion: '16.4', instances: [] });
const seen = (change: Parameters<typeof database>[0]) => known(database(change));

describe('the final check of the writer', () => {
  test('the final check passes when the writer is in the planned region', () => {
    expect(findWriterMismatch(plan, seen({ members: members('standby') }))).toBeUndefined();
  });
  test('the final check reports a writer that was moved back', () => {
    expect(findWriterMismatch(plan, seen({ members: members('home') }))).toEqual(naming('us-east-1', 'us-west-2'));
  });
  test('the final check accepts a detached cluster although its old global cluster names another writer', () => {
    const left = seen({ members: members('home').slice(0, 1), standbyCluster: alone });
    for (const method of ['detach', 'failover', 'adopt'] as const) {
      const { database: target } = plan;
      if (target.method === 'none') throw new Error('the example has a database');
      expect(findWriterMismatch({ ...plan, database: { ...target, method } }, left)).toBeUndefined();
    }
  });
  test('the final check reports no mismatch when the writer is unknown', () => {
    expect(findWriterMismatch(plan, unknown('TimeoutError'))).toBeUndefined();
    const none = members('home').map((one) => ({ ...one, isWriter: false }));
    expect(findWriterMismatch(plan, seen({ members: none }))).toBeUndefined();
  });
});
