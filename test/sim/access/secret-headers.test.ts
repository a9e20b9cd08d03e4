import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../../infra/deployment-target.ts';
import { ARN_STAND_INS } from '../../../infra/grants/muster-resources.ts';
import { allowReadSecretHeaders } from '../../../infra/grants/secret-headers.ts';
import { getFunctionGrants } from '../../../infra/grants.ts';
import { CLOSURES } from '../../../sandbox/application/admission.ts';
import { withClosedBalancers } from '../../../sandbox/rehearsal/scenario.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import { PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { WITH_HEADERS } from '../broken-standby/closed.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

test('only permitted functions read the verify.headers secret during a cross-account promote', async () => {
  const found = PROMOTE_SCENARIOS.find(({ name }) => name === 'another-account');
  if (found === undefined) throw new Error('there is no scenario another-account');
  const scenario = withClosedBalancers(
    { ...found, config: (base) => WITH_HEADERS(found.config?.(base) ?? base) },
    '403',
  );
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const { result, world } = await rehearseOrThrow({ scenario, seed: '1', config, artifacts });
  expect(result.outcome).toBe('succeeded');
  const reads = world.calls.filter(
    ({ input }) => (input as { SecretId?: string } | undefined)?.SecretId === 'shop/muster-headers',
  );
  const readers = [...new Set(reads.map(({ caller }) => caller.name.replace('muster-', '')))];
  const deployment = createDeploymentTarget(config);
  expect(readers).toEqual(expect.arrayContaining(['watch', 'step-verify']));
  expect(readers.filter((reader) => allowReadSecretHeaders(reader, deployment).length === 0)).toEqual([]);
  expect(new Set(reads.map(({ caller, region }) => `${region} ${caller.role?.accountId}`))).toEqual(
    new Set([`us-west-2 ${config.applications['shop']?.account?.id}`]),
  );
});

test.each(CLOSURES)(
  'only permitted functions read the headers secret and target health during a failback (%s)',
  async (closed) => {
    const file = await loadConfigOrExample('examples/configs/cloudfront.yaml');
    const found = ownScenarios(file, 'pay').find(({ name }) => name === 'after-region-lost');
    if (found === undefined) throw new Error('there is no scenario after-region-lost');
    const scenario = withClosedBalancers(found, closed);
    const { config, artifacts } = await loadScenarioDeployment(file, scenario, 'direct');
    const { result, world } = await rehearseOrThrow({ scenario, seed: '1', config, artifacts });
    expect(result).toMatchObject({ outcome: 'succeeded', world: { trafficRegion: 'eu-west-1' } });
    expect(result.steps.find(({ id }) => id === 'verify')?.detail).not.toContain('NOT CHECKED');
    const deployment = createDeploymentTarget(config);
    const listCallers = (isWanted: (call: (typeof world.calls)[number]) => boolean) => {
      const names = new Set(world.calls.filter(isWanted).map(({ caller }) => caller.name));
      const callers = MAIN_FUNCTIONS.filter(({ name }) => names.has(`muster-${name}`));
      expect(callers).not.toEqual([]);
      return callers;
    };
    for (const { name } of listCallers(
      ({ input }) => (input as { SecretId?: string } | undefined)?.SecretId === 'pay/muster-headers',
    ))
      expect.soft(allowReadSecretHeaders(name, deployment), name).toHaveLength(1);
    for (const spec of listCallers(({ action }) => action === 'DescribeTargetHealth'))
      expect
        .soft(
          getFunctionGrants(spec, deployment, ARN_STAND_INS).flatMap(({ actions }) => actions),
          spec.name,
        )
        .toContain('elasticloadbalancing:DescribeTargetHealth');
  },
);
