import { expect, test } from 'vitest';
import { mayShareUsers } from '../../../core/aws/record-sets.ts';
import { withApi } from '../../lambdas/entrances-fixture.ts';
import { shop } from '../fixture.ts';

test.each([
  ['simple', false],
  ['weighted', true],
  ['latency', true],
] as const)('one further entrance may share users, also if its sets are unread: %s', (routing, isShared) => {
  const { traffic } = withApi(shop(), { routing });
  expect([mayShareUsers(traffic), mayShareUsers(traffic, [])]).toEqual([isShared, isShared]);
});
