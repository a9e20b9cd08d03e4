import { listOwnStopTraffics } from '../../cli/setup/stacks.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { listOwnStacks, type OwnStack, STAMP_OUTPUT } from '../../core/deploy-check/own-stacks.ts';
import { embedConfigInBundle } from '../../infra/bundles.ts';
import { zipFunction } from '../../infra/terraform/zip.ts';
import type { World } from '../../sandbox/world/world.ts';

/** Returns the id of the health check that the stack Stop has for an application. */
export type CreateCheck = (application: string) => string;

export function findOwnStack(config: Config, id: string): OwnStack {
  const stack = listOwnStacks(config).find((one) => one.id === id);
  if (stack === undefined) throw new Error(`muster.yaml has no stack ${id}`);
  return stack;
}

/** Returns the outputs that setup reads. test/infra/own-stacks.slow.test.ts compares them with the real templates. */
export function getStackOutputs(config: Config, id: string, createCheck: CreateCheck): Record<string, string> {
  const { kind, stamp } = findOwnStack(config, id);
  const names = kind === 'stop' ? listOwnStopTraffics(config).map(([name]) => name) : [];
  const checks = names.map((name) => [`HealthCheckOf${name.replaceAll('-', '')}`, createCheck(name)]);
  return { [STAMP_OUTPUT]: stamp, ...Object.fromEntries(checks) };
}

/** Returns the answer of Lambda's GetFunction for a function that was deployed with `config`. */
export function describeCode(config: Config, embed = embedConfigInBundle): object {
  const zip = Buffer.from(zipFunction(Buffer.from(embed('"use strict";f(MUSTER_CONFIG);', config))));
  return { Code: { Location: `data:application/zip;base64,${zip.toString('base64')}` } };
}

/**
 * Shows the simulated CloudFormation that `cdk deploy ID` has succeeded with `config`. The caller creates the resources
 * that it needs. By default, Stop names the health checks with which the world began.
 */
export function completeDeployment(world: World, config: Config, id: string, createCheck?: CreateCheck): void {
  const { region, name } = findOwnStack(config, id);
  const seeded = new Map(listOwnStopTraffics(world.config));
  const findCheck: CreateCheck = (application) => seeded.get(application)?.healthCheckId ?? `check-of-${application}`;
  const outputs = getStackOutputs(config, id, createCheck ?? findCheck);
  const status = world.services.cloudformation.findStack(region, name) ? 'UPDATE_COMPLETE' : 'CREATE_COMPLETE';
  world.services.cloudformation.seedStack(region, name, { status, outputs });
}

/** Makes CloudFormation forget these stacks of the world's configuration. */
export function removeStacks(world: World, kinds: readonly OwnStack['kind'][]): void {
  for (const { kind, region, name } of listOwnStacks(world.config))
    if (kinds.includes(kind)) world.services.cloudformation.seedStack(region, name, undefined);
}
