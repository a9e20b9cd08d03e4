import { expect, test } from 'vitest';
import { applyDoubts } from '../../../cli/audit/assumptions.ts';
import { locateProblem, type Problem } from '../../../cli/audit/parts.ts';
import { buildPart } from '../audit-results.ts';

const REGIONS = { home: 'us-east-2', standby: 'us-west-2' };
const PARTS = [buildPart('traffic', 'shop'), buildPart('service', 'web'), buildPart('service', 'api')];
const DOUBTS = [{ cause: 'a guess', checks: ['images'], part: 'service web' }] as const;
const SCRAMBLED_TEXTS = ['', 'web in us-east-2', 'api in us-west-2', '2-tsew-su ni ipa'];

test.each<[Pick<Problem, 'check'> & Partial<Problem>, string]>([
  [{ check: 'images', id: 'absent web:1', partName: 'api' }, 'fail, service api, standby'],
  [{ check: 'images', id: 'absent web:1' }, 'unknown, service web, standby'],
  [{ check: 'deployments', id: 'failed api@us-east-2' }, 'fail, service api, home'],
  [{ check: 'home-references', id: 'api arn:aws:sqs:us-east-2:1:jobs' }, 'fail, service api, standby'],
  [{ check: 'secrets', id: 'deleted key-us-east-2' }, 'fail, null, standby'],
  [{ check: 'load-balancers', id: 'no-target lb', side: 'home' }, 'fail, traffic shop, home'],
  [{ check: 'fence', id: 'blocked listener' }, 'fail, traffic shop, null'],
  [{ check: 'read-replica', id: 'managed-password home' }, 'fail, null, home'],
  [{ check: 'instance-class', id: 'none shop-west' }, 'fail, null, null'],
  [{ check: 'registries', id: 'outside-ecr proxy api' }, 'fail, service api, null'],
  [{ check: 'secrets', id: 'absent arn:aws:secretsmanager:us-east-2:1:secret:key' }, 'fail, null, null'],
  [{ check: 'tables', id: 'absent carts' }, 'fail, null, standby'],
  [{ check: 'tables', id: 'absent dynamodb:DescribeTable@us-east-2 carts' }, 'fail, null, home'],
  [{ check: 'certificates', id: 'names missing port 443: shop.example.com' }, 'fail, traffic shop, standby'],
  [{ check: 'record-sets', id: 'private-zone' }, 'fail, traffic shop, null'],
  [{ check: 'images', verdict: 'unknown', id: 'denied ecr:DescribeImages@us-west-2' }, 'unknown, null, standby'],
  [{ check: 'roles', verdict: 'unknown', id: 'denied iam:GetRole@us-west-2' }, 'unknown, null, null'],
])('the audit marks %j as "%s", whatever its text says', (problem, expected) => {
  for (const what of SCRAMBLED_TEXTS) {
    const located = locateProblem({ verdict: 'fail', what, fix: what, ...problem }, PARTS, REGIONS);
    const { verdict, part, side } = applyDoubts(located, DOUBTS, problem.id);
    expect(`${verdict}, ${part}, ${side}`).toBe(expected);
  }
});
