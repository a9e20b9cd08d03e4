import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import { AwsSolutionsChecks } from 'cdk-nag';
import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { createMusterApp } from '../../infra/muster-app.ts';
import { ELSEWHERE, inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { list, trusts } from '../../simulator/aws/policy-evaluator.ts';
import { synthesize, type Template, type Templates } from './template.ts';

let config: Config;
let own: Templates;
let moved: Templates;

beforeAll(async () => {
  const base = await loadConfigOrExample();
  await loadArtifacts(base);
  config = inAnotherAccount(base);
  own = await synthesize(base);
  moved = await synthesize(config);
});

const there = (): { access: Template; stop: Template | undefined } => {
  const found = moved.others.get(ELSEWHERE.id);
  if (found === undefined) throw new Error('there is no stack for the other account');
  return found;
};
const roleOf = (name: string): string => `muster-${name}-us-west-2`;
/** Written out, not derived: only these have a role in another account, for an application without workers or listener. */
const WORKING = [
  'command',
  'readiness',
  'reconciler',
  'released',
  'step-await-sync',
  'step-check-database',
  'step-clean-up',
  'step-close',
  'step-delete-stale',
  'step-early-traffic',
  'step-fence',
  'step-health-checks',
  'step-preflight',
  'step-prewarm',
  'step-promote-database',
  'step-read-approval',
  'step-recreate-home',
  'step-report',
  'step-rescue-snapshot',
  'step-restore-infrastructure-code',
  'step-scale-out',
  'step-scale-test',
  'step-set-rotation',
  'step-set-switches',
  'step-smoke-tests',
  'step-snapshot-stale',
  'step-stop-writes',
  'step-switch-traffic',
  'step-test-record',
  'step-verify',
  'watch',
];
/** Rights to applications: what a function needs of Muster's own is not theirs. */
const OWN = /^(Logs|Ledger|Invoke|Secrets|Start|Executions|Wake|Page|Stream|Dropped|Archive|GivenUp|Accounts)/;
const rightsOf = (template: Template, name: string) =>
  template.grantsOf(`muster-${name}`).filter((one) => !OWN.test(one.Sid ?? ''));

describe('the cross-account access stack', () => {
  test('the cross-account stack contains only IAM roles', () => {
    const types = Object.values(there().access.resources).map(({ Type }) => Type);
    expect(types.length).toBeGreaterThan(8);
    expect(new Set(types)).toEqual(new Set(['AWS::IAM::Role']));
  });

  test('the cross-account stack has roles only for functions that access applications', () => {
    const working = MAIN_FUNCTIONS.map(({ name }) => name).filter((name) =>
      rightsOf(own.muster, name).some((one) => JSON.stringify(one).match(/shop|route53:|rds:|"\*"/)),
    );
    expect([...there().access.roleNames].sort()).toEqual(working.map(roleOf).sort());
    expect([...there().access.roleNames].sort()).toEqual(WORKING.map(roleOf).sort());
  });

  test('a cross-account role grants no more than the function would have in a single account', () => {
    const text = (value: unknown): string =>
      JSON.stringify(value).replaceAll(ELSEWHERE.id, ACCOUNT).replace('Z0SHOPELSEWHERE', 'Z0SHOPEXAMPLE');
    for (const name of MAIN_FUNCTIONS.map((spec) => spec.name)) {
      for (const grant of there().access.role(roleOf(name))?.grants ?? []) {
        const same = rightsOf(own.muster, name).find((one) => one.Sid === grant.Sid);
        expect(list(same?.Action ?? []), `${name} ${grant.Sid}`).toEqual(list(grant.Action));
        const allowed = list(same?.Resource ?? []).map(text);
        expect(
          list(grant.Resource)
            .map(text)
            .filter((one) => !allowed.includes(one)),
        ).toEqual([]);
        expect(text(list(grant.Resource))).not.toContain('blog');
      }
    }
  });

  test('each cross-account role trusts only its own function, with the external id', () => {
    const external = { 'sts:ExternalId': ELSEWHERE.externalId };
    for (const name of there().access.roleNames) {
      const { trust = [] } = there().access.role(name) ?? {};
      const may = (arn: string, context: Readonly<Record<string, string>>) => trusts(trust, arn, context).allowed;
      const arn = `arn:aws:iam::${ACCOUNT}:role/${name}`;
      expect(may(arn, external)).toBe(true);
      expect(may(arn, {})).toBe(false);
      expect(may(arn, { 'sts:ExternalId': 'another' })).toBe(false);
      expect(may(`${arn}x`, external)).toBe(false);
      expect(may(arn.replace(ACCOUNT, '999988887777'), external)).toBe(false);
    }
  });

  test('the cross-account stack has no cdk-nag findings', () => {
    const outdir = mkdtempSync(join(tmpdir(), 'muster-synth-'));
    try {
      const { app, otherAccounts } = createMusterApp(config, {
        outdir,
        context: { 'aws:cdk:disable-asset-staging': true },
      });
      const findings = () => new AwsSolutionsChecks().validateScope(app).violations.map((one) => one.ruleName);
      expect(findings()).toEqual([]);
      const [other] = otherAccounts;
      if (other === undefined) throw new Error('there is no stack for the other account');
      new CfnSecret(other.access, 'Another', {});
      expect(findings()).toEqual(['AwsSolutions-SMG4']);
    } finally {
      rmSync(outdir, { recursive: true });
    }
  });

  test('no cross-account stack is created when all applications are in Muster’s account', () => {
    expect(own.others.size).toBe(0);
  });
});

describe('Muster’s stack with an application in another account', () => {
  test('a function can access another account’s application only by assuming its cross-account role', () => {
    for (const name of MAIN_FUNCTIONS.map((spec) => spec.name)) {
      const grants = moved.muster.grantsOf(`muster-${name}`);
      const assumes = grants.filter((one) => list(one.Action).includes('sts:AssumeRole'));
      const role = roleOf(name);
      expect(assumes.flatMap((one) => list(one.Resource))).toEqual(
        there().access.role(role) === undefined ? [] : [`arn:aws:iam::${ELSEWHERE.id}:role/${role}`],
      );
      expect(JSON.stringify(rightsOf(moved.muster, name))).not.toMatch(/shop/);
    }
  });

  test('every function’s role has the name that the other account trusts', () => {
    for (const { name } of MAIN_FUNCTIONS) {
      expect(moved.muster.roleNameOf(`muster-${name}`)).toBe(roleOf(name));
      expect(roleOf(name).length).toBeLessThanOrEqual(64);
    }
  });

  test('the S3 flag bucket, DNS records and alarm topic are deployed in the application’s account', () => {
    expect(moved.stop).toBeUndefined();
    const stop = there().stop;
    expect(stop?.ofType('AWS::S3::Bucket')[0]?.Properties.BucketName).toBe('muster-flag-usw2');
    expect(stop?.ofType('AWS::Route53::RecordSet')).toHaveLength(2);
    expect(stop?.ofType('AWS::SNS::Topic')).toHaveLength(1);
    expect(own.stop?.ofType('AWS::SNS::Topic')).toHaveLength(0);
    for (const alarm of stop?.ofType('AWS::CloudWatch::Alarm') ?? []) {
      expect(JSON.stringify(alarm.Properties.AlarmActions)).toContain('AWS::SNS::Topic');
    }
  });
});
