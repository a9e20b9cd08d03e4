import { afterEach, expect, test, vi } from 'vitest';
import { isWriterDisputedWithUsersHome } from '../../../lambdas/reconciler/disputed-writer.ts';
import { HOME, STANDBY, shop } from '../../core/fixture.ts';
import { AWAY, placed } from '../../core/placed.ts';
import { type Call, fakeAws } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['a standby that woke up with its old view', HOME, HOME, 'connected', true],
  ['a home that woke up with its old view', HOME, HOME, 'pending-resync', false],
  ['users who were moved without the writer', HOME, STANDBY, 'connected', false],
  ['users in the standby', STANDBY, HOME, 'connected', false],
])(
  'the reconciler detects whether the writer is disputed: %s',
  async (_, users, writerInHomeView, SynchronizationStatus, isDisputed) => {
    fakeAws({
      DescribeGlobalClusters: (_input: never, { region }: Call) => ({
        GlobalClusters: [
          {
            Status: 'available',
            GlobalClusterMembers: [HOME, STANDBY].map((member) => ({
              DBClusterArn: `arn:aws:rds:${member}:111122223333:cluster:shop`,
              IsWriter: member === (region === HOME ? writerInHomeView : STANDBY),
              SynchronizationStatus,
            })),
          },
        ],
      }),
    });
    expect(await isWriterDisputedWithUsersHome(shop(), placed({ ...AWAY, users: [users] }))).toBe(isDisputed);
  },
);

test('a home that a detach has left behind disputes nothing', async () => {
  const home = { DBClusterArn: `arn:aws:rds:${HOME}:111122223333:cluster:shop`, IsWriter: true };
  const GlobalClusterMembers = [{ ...home, SynchronizationStatus: 'connected' }];
  fakeAws({ DescribeGlobalClusters: () => ({ GlobalClusters: [{ Status: 'available', GlobalClusterMembers }] }) });
  expect(await isWriterDisputedWithUsersHome(shop(), placed({ ...AWAY, users: [HOME] }))).toBe(false);
});
