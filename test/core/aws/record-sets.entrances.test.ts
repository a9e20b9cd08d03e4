import { expect, test } from 'vitest';
import { mayShareUsers } from '../../../core/aws/record-sets.ts';
import { withApiEntrance } from '../../lambdas/entrances-fixture.ts';
import { getShop } from '../fixture.ts';

test.each([
  ['simple', false],
  ['weighted', true],
  ['latency', true],
] as const)('one further entrance may share users, also if its sets are unread: %s', (routing, isShared) => {
  const { traffic } = withApiEntrance(getShop(), { routing });
  expect([mayShareUsers(traffic), mayShareUsers(traffic, [])]).toEqual([isShared, isShared]);
});
