import { printText } from '../../client/layout.ts';
import { filterConfigByAccount, getAccessStackName, listOtherAccounts } from '../../core/base/access.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { listEksClusters } from '../../core/compute/eks/clusters.ts';
import { getEksStackId } from '../../core/compute/eks/names.ts';
import { listOwnStacks, type OwnStack, STOP_STACK_ID } from '../../core/deploy-check/own-stacks.ts';
import { listStopStrategyApplications } from '../../core/traffic/stop/rules.ts';
import { describeAwsError } from '../aws-account.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import type { KeyEdit } from './edit-config.ts';
import { readSettledStack, type StackState } from './stack-state.ts';

export interface Stack extends OwnStack {
  readonly deployed: StackState;
}

export const isPendingCheckId = (id: string): boolean => id.startsWith('pending-');

export const listOwnStopTraffics = (config: Config) =>
  listStopStrategyApplications(filterConfigByAccount(config, undefined));

export const lacksCheckId = (config: Config): boolean =>
  listOwnStopTraffics(config).some(([, { healthCheckId }]) => isPendingCheckId(healthCheckId));

export const OWN_CHECK_ADVICE = 'add its health check to your own code (examples/stop.tf), and write its `traffic`';

/** The stack Stop serves all applications or none: it would create the team's bucket and health checks again. */
export function requireOneCheckOwner(config: Config, stacks: readonly Stack[]): void {
  const traffics = listOwnStopTraffics(config);
  const [pending] = traffics.find(([, { healthCheckId }]) => isPendingCheckId(healthCheckId)) ?? [];
  const [own] = traffics.find(([, { healthCheckId }]) => !isPendingCheckId(healthCheckId)) ?? [];
  if (pending && own && stacks.some(({ id, deployed }) => id === STOP_STACK_ID && deployed.isMissing))
    throw new SetupError(
      `${pending} has a pending health check, but the stack Stop would also replace that of ${own}, which it has not created. For ${pending}, ${OWN_CHECK_ADVICE}, ${RUN_AGAIN_HINT}`,
    );
}

/** Reads the stacks that this run has not left yet. The outage of a home must not keep the others from being deployed. */
export async function readStacks(context: SetupContext): Promise<readonly Stack[]> {
  const { config, left, target } = context;
  const stacks: Stack[] = [];
  for (const stack of listOwnStacks(config).filter(({ id }) => !left.has(id))) {
    try {
      stacks.push({ ...stack, deployed: await readSettledStack(context, stack) });
    } catch (error) {
      if (stack.region === target.region) throw error;
      printText(`\nNot checked: the stack ${stack.id}.`);
      leaveStack(context, stack, error);
    }
  }
  return stacks;
}

export function leaveStack({ left }: SetupContext, { id, region }: OwnStack, error: unknown): void {
  if (error instanceof SetupError) left.set(id, error.message);
  else left.set(id, `run setup again when you can read ${region} (${describeAwsError(error).text})`);
}

/** Returns the stacks that differ from `config` or from this version, in the order of their deployment. */
export function listDifferingStacks(config: Config, stacks: readonly Stack[]): readonly Stack[] {
  const needsId = lacksCheckId(config);
  const stamps = new Map(listOwnStacks(config).map(({ id, stamp }) => [id, stamp]));
  const differing = stacks.filter(({ kind, id, deployed }) => {
    if (needsId && (kind === 'stop' || kind === 'main')) return true;
    // Real ids without the stack: the team's own code has created the checks.
    if (kind === 'stop' && deployed.isMissing) return false;
    return deployed.stamp !== stamps.get(id);
  });

  // The drivers gain rights before Muster uses them, and lose them only after its deploy check (infra/lowering-order.ts).
  const isNew = stacks.some(({ kind, deployed }) => kind === 'main' && deployed.isMissing);
  const core = !isNew && Object.values(config.applications).every(mayMove) ? ['eks', 'main'] : ['main', 'eks'];
  const order = needsId ? ['stop', ...core, 'home'] : [...core, 'stop', 'home'];
  return order.flatMap((kind) => differing.filter((stack) => stack.kind === kind));
}

/** Returns the ids of health checks that the stack Stop has, and muster.yaml lacks. */
export function listCheckIdEdits(config: Config, { outputs }: StackState): readonly KeyEdit[] {
  return listOwnStopTraffics(config).flatMap(([name, { healthCheckId }]) => {
    // CDK keeps only letters and digits in an output's name.
    const value = outputs.get(`HealthCheckOf${name.replace(/[^a-z\d]/gi, '')}`) ?? healthCheckId;
    return value === healthCheckId ? [] : { path: ['applications', name, 'traffic', 'healthCheckId'], value };
  });
}

/** Returns the stacks of other accounts, which setup can neither read nor deploy. Each gives rights to Muster, except Stop-*. */
export function listOwnersStacks({ config }: SetupContext): readonly { account: string; ids: readonly string[] }[] {
  return listOtherAccounts(config).map(({ id: account }) => {
    const there = filterConfigByAccount(config, account);
    const eks = listEksClusters(there).map(({ region }) => getEksStackId(region, account));
    const stop = listStopStrategyApplications(there).length === 0 ? [] : [`${STOP_STACK_ID}-${account}`];
    return { account, ids: [getAccessStackName(account), ...new Set(eks), ...stop] };
  });
}
