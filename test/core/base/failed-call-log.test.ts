import { expect, test } from 'vitest';
import { parseDenial } from '../../../core/base/failed-call-log.ts';

test.each([
  ['rds:DeleteDBCluster with an explicit deny in a service control policy', 'rds:DeleteDBCluster', 'service-control'],
  ['SNS:Publish on resource: x because no identity-based policy allows it', 'sns:Publish', 'identity-based'],
  ['sts:AssumeRole with an explicit deny in the role trust policy', 'sts:AssumeRole', 'role-trust'],
  ['ecs:StopTask with an explicit deny in an identity policy', 'ecs:StopTask', 'identity-based'],
  ['this operation', undefined, undefined],
])('a denial names its action and its type of policy: %s', (end, action, policy) => {
  expect(parseDenial(`User: x is not authorized to perform: ${end}`)).toEqual({ action, policy });
});
