import { describe, expect, test } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { anotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { type Asked, evaluate, type Trust } from '../../simulator/aws/policy-evaluator.ts';
import { filledIn, STAND_INS } from './call-rights.ts';
import { listDeniedCalls, rolesOf, trustedBy } from './denied-calls.ts';
import { recordedNeeds } from './recorded-calls.ts';
import { knownOf, synthesize } from './template.ts';

const example = await loadConfigOrExample();

describe('forbidden calls', () => {
  const ledger = `arn:aws:dynamodb:us-west-2:${ACCOUNT}:table/muster-ledger`;
  const database = (side: string): string =>
    `arn:aws:rds:us-${side}:${ACCOUNT}:cluster:shop-${side === 'west-2' ? 'usw2' : 'use1'}`;
  const globalCluster = `arn:aws:rds::${ACCOUNT}:global-cluster:shop`;
  const into = (stream: string): Asked['context'] => ({ 'dynamodb:LeadingKeys': [stream] });
  const zone = 'arn:aws:route53:::hostedzone/Z0SHOPEXAMPLE';
  const record = (name: string, type: string, action: string): Asked['context'] => ({
    'route53:ChangeResourceRecordSetsNormalizedRecordNames': [name],
    'route53:ChangeResourceRecordSetsRecordTypes': [type],
    'route53:ChangeResourceRecordSetsActions': [action],
  });
  test.each<[who: string, what: string, action: string, resource: string, context?: Asked['context']]>([
    ['crashed', 'to fail a cluster over', 'rds:FailoverGlobalCluster', globalCluster],
    ['notify', 'to read what proves that a request is Slack’s', 'secretsmanager:GetSecretValue', STAND_INS.signingArn],
    ['api', 'to read a secret', 'secretsmanager:GetSecretValue', STAND_INS.botTokenArn],
    ['slack', 'to write into the ledger', 'dynamodb:PutItem', ledger, into('op#us-west-2#x')],
    ['command', 'to vote', 'dynamodb:PutItem', ledger, into('vote#us-west-2#x')],
    ['step-verify', 'to vote', 'dynamodb:PutItem', ledger, into('vote#us-west-2#x')],
    ['approve', 'to write what an operation did', 'dynamodb:PutItem', ledger, into('op#us-west-2#x')],
    ['step-verify', 'to write another region’s stream', 'dynamodb:PutItem', ledger, into('op#eu-west-1#x')],
    ['step-verify', 'to write without naming a stream', 'dynamodb:PutItem', ledger],
    ['reconciler', 'to take a lock', 'dynamodb:PutItem', ledger, into('app#us-west-2#index')],
    ['reconciler', 'to change an event', 'dynamodb:UpdateItem', ledger, into('op#us-west-2#x')],
    [
      'approve',
      'to start an operation',
      'states:StartExecution',
      `arn:aws:states:us-west-2:${ACCOUNT}:stateMachine:muster-promote`,
    ],
    [
      'watch',
      'to start an operation',
      'states:StartExecution',
      `arn:aws:states:us-west-2:${ACCOUNT}:stateMachine:muster-promote`,
    ],
    ['step-promote-database', 'to delete a cluster', 'rds:DeleteDBCluster', database('east-1')],
    ['step-delete-stale', 'to delete the standby’s cluster', 'rds:DeleteDBCluster', database('west-2')],
    [
      'step-switch-traffic',
      'to change another record',
      'route53:ChangeResourceRecordSets',
      zone,
      record('mail.example.com', 'A', 'UPSERT'),
    ],
    [
      'step-switch-traffic',
      'to write another type',
      'route53:ChangeResourceRecordSets',
      zone,
      record('blog.example.com', 'TXT', 'UPSERT'),
    ],
    [
      'step-switch-traffic',
      'to delete a record',
      'route53:ChangeResourceRecordSets',
      zone,
      record('blog.example.com', 'A', 'DELETE'),
    ],
    ['archive', 'to read what it wrote', 's3:GetObject', `${STAND_INS.archiveArn}/x`],
    [
      'readiness',
      'to read a secret of an application',
      'secretsmanager:GetSecretValue',
      `arn:aws:secretsmanager:us-west-2:${ACCOUNT}:secret:shop-AbCdEf`,
    ],
  ])('IAM does not allow the function %s %s', async (name, _, action, resource, context = {}) => {
    const found = await synthesize(example);
    const asked = { action, resource: filledIn(resource, knownOf(found.muster)), context };
    expect(evaluate(rolesOf(found)(name), asked)).toMatchObject({ allowed: false });
  });

  describe('a role of another account', () => {
    test.each<[string, (trust: Trust) => Trust]>([
      ['another external id', (one) => conditioned(one, 'StringEquals', { 'sts:ExternalId': 'of-another-company' })],
      [
        'another function’s role',
        (one) => conditioned(one, 'ArnEquals', { 'aws:PrincipalArn': 'arn:aws:iam::1:role/x' }),
      ],
      ['another account', (one) => ({ ...one, Principal: { AWS: 'arn:aws:iam::999988887777:root' } })],
    ])('AssumeRole is denied when the cross-account role trusts %s', async (_, change) => {
      const { config, needed } = await recordedNeeds(anotherAccount);
      const templates = await synthesize(config);
      const denied = listDeniedCalls(needed, templates, (account, role) =>
        trustedBy(templates)(account, role).map(change),
      );
      expect(denied.join('\n')).toContain('trust in step-prewarm: sts:AssumeRole');
    });

    const conditioned = (one: Trust, operator: string, keys: Readonly<Record<string, string>>): Trust => ({
      ...one,
      Condition: { ...one.Condition, [operator]: keys },
    });
  });
});
