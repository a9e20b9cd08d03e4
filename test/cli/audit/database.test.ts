import { expect, test } from 'vitest';
import { findDatabaseGap } from '../../../cli/audit/database.ts';
import { app, discover, endpoint, instance, replicated, task } from '../discover/accounts.ts';
import { arn, elb, HOME, inBoth, type Part, STANDBY } from '../terraform-shapes.ts';

const NAMES_X = app({ DB: endpoint('x') });
const HAS_SECRET = app({ DB: '' });
const ON_EC2: Part[] = [
  ...app().filter(([type]) => !type.startsWith('aws_ecs')),
  ...inBoth((region) => [
    [
      'aws_autoscaling_group',
      { arn: arn('autoscaling', region, 'web'), name: 'web', target_group_arns: [elb(region, 'targetgroup/acme/1')] },
    ],
  ]),
];

test.each<[string, Part[], RegExp]>([
  ['a replicated database', [...NAMES_X, ...replicated('x'), instance('app-old')], /^$/],
  ['no database', app(), /^$/],
  ['a named database without a copy', [...NAMES_X, instance('x'), instance('y', STANDBY)], /^fail x $/],
  [
    'a database called like its cluster',
    [...HAS_SECRET, instance('acme-db'), instance('y')],
    /^fail acme-db .*the name/,
  ],
  ['the only database', [...HAS_SECRET, instance('x')], /^fail x .*only one/],
  ['EC2 instances, and one database', [...ON_EC2, instance('x')], /^unknown .*EC2 instances. x has no copy/],
  ['EC2 instances, and a database of its name', [...ON_EC2, instance('app-db')], /^fail app-db/],
  ['no variable, and one database', [...app(), instance('x')], /^unknown .*no variable or secret.* x has no copy/],
  ['no variable, and a database of its name', [...app(), instance('app-db')], /^unknown .*no variable or secret/],
  [
    'an unclaimed replica beside it',
    [...app(), instance('acme-db'), ...replicated('bi')],
    /^unknown .*not seen: acme-db has no copy in eu-central-1, bi has one$/,
  ],
  ['a replica with a similar name beside it', [...app(), instance('app-db'), ...replicated('app-bi')], /^unknown/],
  [
    'another service’s replica beside it',
    [...NAMES_X, instance('x'), ...replicated('bi'), ...task(HOME, 'bi/bi', { DB: endpoint('bi') })],
    /^fail x/,
  ],
  ['a leftover beside a replica', [...app(), instance('app-old'), ...replicated('x')], /^unknown/],
  ['only a leftover', [...app(), instance('app-old')], /^unknown/],
  ['an Oracle replica', [...NAMES_X, ...replicated('x', 'oracle-ee')], /^unknown x-dr .*may be a copy/],
  ['a copy that RDS does not fill', [...NAMES_X, instance('x'), instance('x-dr', STANDBY)], /^unknown x-dr/],
  ['a database in another account', [...NAMES_X, ...replicated('bi')], /^unknown .*this account does not have/],
])('the audit judges an application with %s', async (_, parts, expected) => {
  const search = await discover(...parts);
  const gaps = search.drafts.map((draft) => Object.values(findDatabaseGap(draft, search) ?? {}).join(' '));
  expect(gaps).toEqual([expect.stringMatching(expected)]);
});

test('a database does not fail if the standby’s instances could not be listed', async () => {
  const failedReads = [{ action: 'rds:DescribeDBInstances', region: STANDBY, isDenied: true, errorText: '' }];
  const search = { ...(await discover(...NAMES_X, instance('x'))), failedReads };
  expect(search.drafts.map((draft) => findDatabaseGap(draft, search))).toEqual([undefined]);
});
