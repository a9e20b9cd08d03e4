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
  'detects whether the regions disagree about the database writer: %s',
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

test('a home cluster left alone by a detach does not count as a second writer', async () => {
  const home = { DBClusterArn: `arn:aws:rds:${HOME}:111122223333:cluster:shop`, IsWriter: true };
  const GlobalClusterMembers = [{ ...home, SynchronizationStatus: 'connected' }];
  fakeAws({ DescribeGlobalClusters: () => ({ GlobalClusters: [{ Status: 'available', GlobalClusterMembers }] }) });
  expect(await isWriterDisputedWithUsersHome(shop(), placed({ ...AWAY, users: [HOME] }))).toBe(false);
});
