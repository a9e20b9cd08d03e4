import { expect, test } from 'vitest';
import type { ApplicationConfig, Config, ServiceConfig } from '../../../core/base/config/schema.ts';
import { type CheckContext, type ReadAws, ReadError } from '../../../core/checks/check.ts';
import { applyCheckResults, runReadinessChecks } from '../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { asGroup } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { STANDBY } from '../../sandbox/world/bare-world.ts';
import { type AccountSetup, checkAccount, EC2 } from './account.ts';
import { DELETIONS, listVariants, toKey } from './deletions.ts';

/** Returns the findings that the hourly run would store. */
async function listFindings(context: CheckContext) {
  const results = await runReadinessChecks(context);
  return applyCheckResults({ passed: [], findings: [], told: [] }, results, context.now, context.now).findings;
}
const listTexts = async (context: CheckContext) =>
  (await listFindings(context)).map(({ verdict, what }) => `${verdict}: ${what}`);

/** Adds an application to the shop's fleet. As a copy of the shop, it has every part that the shop's checks may read. */
const withTwin = (context: CheckContext, twin: ApplicationConfig): CheckContext => ({
  ...context,
  fleet: { ...context.fleet, twin },
});

// named-parts.test.ts shows that the application itself gets a finding for each of these resources.
test.each(DELETIONS)('a missing resource of $name gives no neighbour a finding', ({ setup, checks }) =>
  checkAccount(setup, async (context) => {
    const intact = withTwin(context, context.app);
    const before = await listTexts(intact);
    const holdingBefore = findHoldingFinding(context.app, await listFindings(intact));
    const variants = listVariants(context.app).filter(({ path }) => toKey(path) in checks);
    expect(variants).not.toEqual([]);

    for (const { path, variant } of variants) {
      const findings = await listFindings(withTwin(context, variant));
      const added = findings.filter(({ verdict, what }) => !before.includes(`${verdict}: ${what}`));
      // A warning about what the twins share may change its words, because they now share less.
      expect
        .soft(
          added.filter(({ verdict, what }) => verdict !== 'warn' || !what.includes('twin')),
          path.join('.'),
        )
        .toEqual([]);
      expect.soft(findHoldingFinding(context.app, findings), path.join('.')).toEqual(holdingBefore);
    }
  }),
);

/** Returns the shop's new findings if each read that names something of its twin fails in this way. */
const failTwinReads = (setup: AccountSetup, key: string, why: ReadError['why']) =>
  checkAccount(setup, async (context) => {
    const { path = [], variant = context.app } =
      listVariants(context.app).findLast(({ path }) => toKey(path) === key) ?? {};
    const name = path.reduce<unknown>((value, part) => (value as Record<string, unknown>)[part], variant);
    const read: ReadAws = (request) =>
      JSON.stringify(request.input).includes(`"${name}"`)
        ? Promise.reject(new ReadError(why, request.action, `${why} read`, 'retry'))
        : context.read(request);
    const before = await listTexts(withTwin(context, variant));
    return (await listTexts(withTwin({ ...context, read }, variant))).filter((text) => !before.includes(text));
  });

test.each([
  ['services.SIDE.service', 'denied', {}],
  ['services.SIDE.service', 'silent', {}],
  ['services.SIDE.group', 'denied', { config: EC2 }],
  ['services.SIDE.group', 'silent', { config: EC2 }],
] as const)('a shared quota is unknown if the read of a neighbour’s %s is %s', async (key, why, setup) => {
  expect(await failTwinReads(setup, key, why)).toEqual([`unknown: ${why} read`]);
});

/** Makes the answers about the standby's services name a task definition or a launch template that does not exist. */
const withMissingSource =
  (read: ReadAws, name: string): ReadAws =>
  async (request) => {
    const answer = await read(request);
    if (!JSON.stringify(request.input).includes(name) || request.region !== STANDBY) return answer;
    if (request.action === 'ecs:DescribeServices')
      return { ...answer, taskDefinition: 'gone:1', deployments: [], currentServiceRevisions: [] };
    return request.action === 'autoscaling:DescribeAutoScalingGroups'
      ? { ...answer, LaunchTemplate: { LaunchTemplateId: 'lt-gone', Version: '1' } }
      : answer;
  };

test.each([
  ['task definition', (service: ServiceConfig) => service],
  ['launch template', asGroup],
])('a deleted %s fails only its own application', (what, toKind) => {
  const config = (example: Config): Config => ({
    ...example,
    applications: Object.fromEntries(
      Object.entries(example.applications).map(([name, app]) => [name, { ...app, services: app.services.map(toKind) }]),
    ),
  });
  return checkAccount({ config }, async (shop) => {
    const blog = { ...shop, appName: 'blog', app: shop.fleet['blog'] ?? shop.app };
    const read = withMissingSource(shop.read, 'blog');
    expect(await listTexts({ ...shop, read })).toEqual(await listTexts(shop));
    expect(await listTexts({ ...blog, read })).toContainEqual(
      expect.stringMatching(`^fail: .*${what} .* does not exist`),
    );
  });
});
