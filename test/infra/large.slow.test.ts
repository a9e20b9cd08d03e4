import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { withIsolation } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { synthesize, type Template } from './template.ts';

const SUBNETS = [1, 2, 3, 4, 5, 6].map((nth) => `subnet-0000000${nth}`);

/** The shop with six subnets to isolate, and seven copies of it. */
let template: Template;
beforeAll(async () => {
  const config = await loadConfigOrExample();
  await loadArtifacts(config);
  const shop = JSON.parse(JSON.stringify(withIsolation('shop')(config).applications['shop']));
  shop.drill.isolate.subnets = SUBNETS;
  const original = JSON.stringify(config.applications['shop']);
  const copies = [...'abcdefg'].map((letter) => [
    `shop${letter}`,
    JSON.parse(original.replaceAll('shop', `shop${letter}`)),
  ]);
  template = (await synthesize({ ...config, applications: { shop, ...Object.fromEntries(copies) } })).muster;
}, 300_000);

test('a function is created only after every policy of its role', () => {
  const resources = Object.entries(template.resources);
  const policies = resources.flatMap(([id]) => (/RoleMore\d/.test(id) ? [id] : []));
  expect(policies.join()).toMatch(/ReconcilerRoleMore1.*ReadinessRoleMore1/);
  for (const policy of policies) {
    const [, owner] = resources.find(([id]) => id.startsWith(policy.replace(/RoleMore.*/, 'Function'))) ?? [];
    expect(owner).toHaveProperty('DependsOn', expect.arrayContaining([policy]));
  }
});

test('six subnets are split into FIS targets of at most five', () => {
  const { Actions, Targets } = template.ofType('AWS::FIS::ExperimentTemplate')[0]?.Properties ?? {};
  const cutOff = Object.values<{ Targets: { Subnets: string } }>(Actions).map((action) =>
    Targets[action.Targets.Subnets].ResourceArns.map((arn: string) => arn.split('/')[1]),
  );
  expect(cutOff).toEqual([SUBNETS.slice(0, 5), SUBNETS.slice(5)]);
});
