import { App, CfnResource, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { runWithUsageErrors } from '../../cli/usage.ts';
import { createRole } from '../../infra/constructs/policy.ts';
import { buildArn } from '../../infra/deployment-target.ts';
import type { Grant } from '../../infra/grants/grant.ts';
import {
  findTemplateLimitProblem,
  NO_RESOURCE_LIMIT_CONTEXT,
  requireWithinTemplateLimits,
  shortenTemplateIfTooLong,
} from '../../infra/limits.ts';

describe('CloudFormation template limits', () => {
  const template = (count: number, size = 1): string =>
    JSON.stringify({ Resources: Object.fromEntries(Array.from({ length: count }, (_, n) => [n, 'x'.repeat(size)])) });
  test.each([
    [500, 1, undefined],
    [501, 1, /the stack muster has 501 resources, and CloudFormation takes 500: set deployment.resourcePrefix/],
    [10, 100_000, /is 1000\d+ bytes long, and CloudFormation takes 1000000/],
  ])('a template with %i resources of %i bytes is checked against CloudFormation’s limits', (count, size, words) => {
    const said = findTemplateLimitProblem('muster', template(count, size));
    if (words === undefined) expect(said).toBeUndefined();
    else expect(said).toMatch(words);
  });
});

test.each([
  [501, 1, 'has 501 resources, and CloudFormation takes 500'],
  [1, 1_000_000, 'bytes long, and CloudFormation takes 1000000'],
])('packaging %i resources of %i bytes exits with 2 and names the limit and the fix', async (count, size, limit) => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  const app = new App({
    context: NO_RESOURCE_LIMIT_CONTEXT,
    stackTraces: false,
    treeMetadata: false,
    builtinCloudFormationValidation: false,
  });
  const stack = new Stack(app, 'muster');
  for (let nth = 0; nth < count; nth += 1)
    new CfnResource(stack, `Part${nth}`, { type: 'Custom::Part', properties: { Text: 'x'.repeat(size) } });
  const status = await runWithUsageErrors('package', '', async () => {
    requireWithinTemplateLimits(app.synth().stacks);
    return 0;
  });
  expect(status).toBe(2);
  expect(printed.mock.calls.join('\n')).toMatch(new RegExp(`${limit}: set deployment.resourcePrefix.*another Muster`));
});

/** IAM user guide, "IAM and AWS STS quotas". */
describe('IAM policy size limits', () => {
  const grants = (applications: number): readonly Grant[] =>
    ['SeeServices', 'SetServices', 'SeeScaling'].map((sid) => ({
      sid,
      actions: ['ecs:DescribeServices'],
      resources: Array.from({ length: applications }, (_, n) =>
        buildArn('ecs', 'us-east-1', `service/application-${n}/${sid}-of-app-${n}-web`),
      ),
    }));
  interface Document {
    readonly Statement: readonly { readonly Sid: string; readonly Resource: unknown }[];
  }
  const lengthOf = (document: Document): number =>
    JSON.stringify(document)
      .replace(/\{"Fn::Join":\["",\[(.*?)\]\]\}/g, (_, parts: string) => parts.replaceAll('","', ''))
      .replaceAll('{"Ref":"AWS::Partition"}', 'aws')
      .replaceAll('{"Ref":"AWS::AccountId"}', '111122223333').length;

  test('synth refuses a role with more managed policies than IAM takes', () => {
    const stack = new Stack(new App({ builtinCloudFormationValidation: false }), 'Stack');
    createRole(stack, 'Role', new ServicePrincipal('lambda.amazonaws.com'), grants(220));
    expect(findTemplateLimitProblem('muster', JSON.stringify(Template.fromStack(stack)))).toMatch(
      /the stack muster gives the role Role\w+ 1\d managed policies, and IAM takes 10: set deployment.resourcePrefix/,
    );
  });

  test.each([1, 16, 40, 100])('a role for %i applications stays within IAM’s policy size limits', (applications) => {
    const stack = new Stack(new App({ builtinCloudFormationValidation: false }), 'Stack');
    createRole(stack, 'Role', new ServicePrincipal('lambda.amazonaws.com'), grants(applications));
    const template = Template.fromStack(stack);
    const [role] = Object.values(template.findResources('AWS::IAM::Role'));
    const inline = role?.['Properties'].Policies.map((one: { PolicyDocument: Document }) => one.PolicyDocument);
    const managed = Object.values(template.findResources('AWS::IAM::ManagedPolicy')).map(
      (one) => one['Properties'].PolicyDocument as Document,
    );
    expect(inline.reduce((sum: number, one: Document) => sum + lengthOf(one), 0)).toBeLessThanOrEqual(10_240);
    for (const one of managed) expect(lengthOf(one)).toBeLessThanOrEqual(6_144);
    expect(managed.length).toBeLessThanOrEqual(10);
    expect(findTemplateLimitProblem('muster', JSON.stringify(template))).toBeUndefined();
    expect(managed.length > 0).toBe(applications > 16);
    const granted = [...inline, ...managed].flatMap((one: Document) => one.Statement);
    expect(granted.flatMap(({ Resource }) => Resource)).toHaveLength(3 * applications);
    expect(new Set(granted.map(({ Sid }) => Sid)).size).toBe(granted.length);
  });
});

test('ARNs are shortened to Fn::Sub only when the template is too large', () => {
  const join = (last: unknown) => ({ 'Fn::Join': ['', ['arn:', { Ref: 'AWS::Partition' }, ':s3:::', last]] });
  const kept = [join({ Ref: 'Bucket' }), join('$' + '{aws:username}'), { 'Fn::Join': [',', ['a', 'b']] }, null];
  const values = [join('flags'), ...kept];
  expect(shortenTemplateIfTooLong({ values })).toEqual({ values });
  expect(shortenTemplateIfTooLong({ values, padding: 'x'.repeat(1_000_000) })).toHaveProperty('values', [
    { 'Fn::Sub': 'arn:$' + '{AWS::Partition}:s3:::flags' },
    ...kept,
  ]);
});

test('the size error for `muster-stop` says that resourcePrefix does not help', () => {
  const Resources = Object.fromEntries(Array.from({ length: 501 }, (_, nth) => [nth, {}]));
  expect(findTemplateLimitProblem('muster-stop', JSON.stringify({ Resources }))).toMatch(
    /resourcePrefix does not shrink this stack.*strategy record/,
  );
});
