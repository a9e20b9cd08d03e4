import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { requestedPromote, TEAM_CONFIG } from '../../messages-world.ts';

test.each([
  [
    'ECS service shop/web in us-west-2',
    /The standby is NOT ready: ECS service shop\/web in us-west-2: the image of web is in us-east-1/,
  ],
  [
    `ECS service shop/${'web-'.repeat(30)}web`,
    /More about the warnings\*\\n• NOT ready: \S+ \S+ \S+: the image of web is in us-east-1/,
  ],
])('the Approve dialog keeps the fault of %s', (subject, shown) => {
  const streams = requestedPromote();
  const operation = streams.operation();
  const fails = [`${subject}: the image of web is in us-east-1`];
  const readiness = { lookedAt: streams.now, fails, counts: { fail: 1, warn: 0, unknown: 0 } };
  const notReady = { ...operation, request: { ...operation.request, readiness } } as Operation;
  expect(JSON.stringify(renderApprovalModal(notReady, TEAM_CONFIG, streams.now))).toMatch(shown);
});
