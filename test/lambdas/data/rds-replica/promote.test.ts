import { AddTagsToResourceCommand, type RemoveTagsFromResourceCommand } from '@aws-sdk/client-rds';
import { expect, test, vi } from 'vitest';
import type { ReplicaApp } from '../../../../core/data/rds-replica/config.ts';
import { getBestEffortOptions } from '../../../../lambdas/base/client-options.ts';
import { promoteReplica } from '../../../../lambdas/data/rds-replica/promote.ts';
import { getShop } from '../../../core/fixture.ts';

const send = vi.hoisted(() => vi.fn());
vi.mock('../../../../lambdas/aws/rds.ts', () => ({ getRdsClient: () => ({ send }) }));

const PLAN = {
  method: 'adopt',
  fallback: null,
  globalCluster: 'shop-usw2',
  targetArn: 'arn:aws:rds:us-east-1:111122223333:db:shop-use1',
  writerArn: 'arn:aws:rds:us-west-2:111122223333:db:shop-usw2',
  callRegion: 'us-east-1',
  choice: { kept: 'shop-use1', givenUp: 'shop-usw2' },
} as const;
const DENIAL = Object.assign(new Error('denied'), {
  name: 'AccessDenied',
  $fault: 'client',
  $metadata: { httpStatusCode: 403 },
});

test.each([
  ['remove muster:succeeded-by', 'rejected', []],
  ['mark', 'rejected', ['remove muster:succeeded-by']],
  ['remove muster:forced-home-from', 'fulfilled', ['remove muster:succeeded-by', 'mark']],
])(
  'promoteReplica never fails after tagging a database as stale, when "%s" is denied',
  async (denied, status, expectedCalls) => {
    const calls: string[] = [];
    send.mockImplementation(async (command: AddTagsToResourceCommand | RemoveTagsFromResourceCommand) => {
      const call = command instanceof AddTagsToResourceCommand ? 'mark' : `remove ${command.input.TagKeys}`;
      if (call === denied) throw DENIAL;
      calls.push(call);
    });
    const app = { home: 'us-west-2', standby: 'us-east-1' } as ReplicaApp;
    const [result] = await Promise.allSettled([
      promoteReplica(app, PLAN, getBestEffortOptions(getShop(), 1000), undefined),
    ]);
    expect([result.status, calls]).toEqual([status, expectedCalls]);
  },
);
