import { afterEach, expect, test, vi } from 'vitest';
import { isWriterDisputedWithUsersHome } from '../../../lambdas/reconciler/disputed-writer.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { AWAY, buildWorkloadPlacement } from '../../core/placed.ts';
import { type FakeAwsCall, fakeAws } from '../aws.ts';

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
      DescribeGlobalClusters: (_input: never, { region }: FakeAwsCall) => ({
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
    expect(await isWriterDisputedWithUsersHome(getShop(), buildWorkloadPlacement({ ...AWAY, users: [users] }))).toBe(
      isDisputed,
    );
  },
);

test('a home cluster left alone by a detach does not count as a second writer', async () => {
  const home = { DBClusterArn: `arn:aws:rds:${HOME}:111122223333:cluster:shop`, IsWriter: true };
  const GlobalClusterMembers = [{ ...home, SynchronizationStatus: 'connected' }];
  fakeAws({ DescribeGlobalClusters: () => ({ GlobalClusters: [{ Status: 'available', GlobalClusterMembers }] }) });
  expect(await isWriterDisputedWithUsersHome(getShop(), buildWorkloadPlacement({ ...AWAY, users: [HOME] }))).toBe(
    false,
  );
});
