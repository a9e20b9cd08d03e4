import { expect, test } from 'vitest';
import { listReplacements, type Resources } from './aws/replacements.ts';

const withCheck = (id: string, HealthCheckConfig: object): Resources => ({
  [id]: { Type: 'AWS::Route53::HealthCheck', Properties: { HealthCheckConfig } },
});
const before = withCheck('stop/Check', { RequestInterval: 10, FailureThreshold: 3 });

test.each([
  ['a property that is updated in place', withCheck('stop/Check', { RequestInterval: 10, FailureThreshold: 2 }), []],
  ['a new resource', { ...before, ...withCheck('stop/Other', {}) }, []],
  ['another logical id', withCheck('stop/Other', { RequestInterval: 10 }), ['stop/Check is gone']],
  [
    'a property that cannot be updated',
    withCheck('stop/Check', { RequestInterval: 30 }),
    ['stop/Check has another HealthCheckConfig.RequestInterval'],
  ],
])('listReplacements finds the resources that an upgrade replaces, given %s', (_, after, replaced) => {
  expect(listReplacements(before, after)).toEqual(replaced);
});
