import { splitByEntrance } from '../../core/base/config/entrances.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { listOwnStacks, STOP_STACK_ID } from '../../core/deploy-check/own-stacks.ts';
import { listFailoverPairBlockers } from '../../core/traffic/stop/pair.ts';
import { readTextFile } from '../../infra/user-file.ts';
import { findReceiver, listDeployedFunctions } from '../doctor/deployment-target.ts';
import { resolveCdkApp } from '../installed-cdk.ts';
import { needsBootstrap } from './bootstrap.ts';
import { type SetupContext, SetupError } from './context.ts';
import { applyEdits, type KeyEdit } from './edit-config.ts';
import { requireNoOperation } from './operations.ts';
import { hasUnnamedApprovers } from './people.ts';
import { readLiveSets } from './records.ts';
import { formatOwnCdkCommand, NO_APPROVAL_ARGS } from './run-cdk.ts';
import {
  lacksCheckId,
  listCheckIdEdits,
  listDifferingStacks,
  listOwnStopTraffics,
  readStacks,
  requireOneCheckOwner,
  type Stack,
} from './stacks.ts';

export interface Step extends Stack {
  /** The arguments of each call of CDK. The last one deploys. */
  readonly commands: readonly (readonly string[])[];
}

/** All that one yes allows. */
export interface Plan {
  readonly oldText: string;
  readonly edits: readonly KeyEdit[];
  /** muster.yaml after the edits. */
  readonly file: { readonly text: string; readonly config: Config };
  readonly steps: readonly Step[];
  readonly isNew: boolean;
  readonly cwd: string;
  readonly appArgs: readonly string[];
}

/** Compares the account with muster.yaml after `wanted`. It changes neither, and notes in `left` what must wait. */
export async function planSteps(unedited: SetupContext, wanted: readonly KeyEdit[]): Promise<Plan> {
  const { configFile, flags, target } = unedited;
  const oldText = readTextFile(configFile);
  const wantedFile = applyEdits(oldText, wanted);
  const { config } = wantedFile;
  const stacks = await readStacks({ ...unedited, config });
  requireOneCheckOwner(config, stacks);
  // A run may have ended between the stack Stop and the writing of its ids.
  const stop = stacks.find(({ kind, stamp, deployed }) => kind === 'stop' && deployed.stamp === stamp);
  const edits = [...wanted, ...(stop === undefined ? [] : listCheckIdEdits(config, stop.deployed))];
  const file = edits.length === wanted.length ? wantedFile : applyEdits(oldText, edits);
  const context = { ...unedited, config: file.config };

  const isNew = findReceiver(await listDeployedFunctions(target.region)) === undefined;
  const differing = listDifferingStacks(file.config, stacks);
  // ReadOnlyAccess cannot read the ledger, and an operation of today says nothing about a pull request.
  const isChecked = !isNew && flags.plan !== true && differing.some(({ kind }) => kind !== 'home');
  const away = isChecked ? await requireNoOperation(context) : [];
  const others = differing.filter(({ kind }) => kind !== 'stop');
  const isStopHeld = others.length < differing.length && (await holdStop(context, away));
  const due = isStopHeld ? others : differing;

  // CDK's table of IAM changes is left out only if setup itself has made the whole change, and shows its rights.
  const isOwnChange = isNew
    ? hasUnnamedApprovers(file.config)
    : edits.length > 0 && stacks[0]?.deployed.stamp === listOwnStacks(applyEdits(oldText, []).config)[0].stamp;
  const { cwd, appArgs } = await resolveCdkApp(configFile);
  const steps = await addCommands(context, due, appArgs, { isNew, isQuiet: flags.yes === true || isOwnChange });
  return { oldText, edits, file, steps, isNew, cwd, appArgs };
}

/**
 * Returns whether the stack Stop must wait, and notes why in `left`. An update of the health check could undo its pin,
 * and the stack has no deploy check. Throws SetupError if Muster would get a pending id, with which it moves no one.
 */
export async function holdStop(context: SetupContext, away: readonly string[]): Promise<boolean> {
  const todo =
    away.length > 0 ? `run setup again after the failback of ${away.join(', ')}` : await findUnaskedRecord(context);
  if (todo === undefined) return false;
  if (lacksCheckId(context.config)) throw new SetupError(`Muster needs an id from the stack Stop: ${todo}`, 3);
  context.left.set(STOP_STACK_ID, todo);
  return true;
}

/** Returns the advice for a live record that the stack Stop could point elsewhere under --yes. */
async function findUnaskedRecord({ config, flags }: SetupContext): Promise<string | undefined> {
  if (flags.yes !== true || flags['no-deploy'] === true) return undefined;
  const entrances = listOwnStopTraffics(config).flatMap(([, traffic]) => splitByEntrance(traffic));
  for (const entrance of entrances.filter(({ recordsInStack }) => recordsInStack !== false)) {
    const sets = await readLiveSets(entrance).catch(() => undefined);
    if (sets === undefined || listFailoverPairBlockers(sets, entrance).length > 0)
      return `it could send the users of ${entrance.record} elsewhere, so run setup at a terminal, without --yes`;
  }
  return undefined;
}

async function addCommands(
  { account, flags, left, target }: SetupContext,
  stacks: readonly Stack[],
  appArgs: readonly string[],
  { isNew, isQuiet }: { readonly isNew: boolean; readonly isQuiet: boolean },
): Promise<readonly Step[]> {
  const checkedRegions = new Set(isNew ? [] : [target.region]);
  const steps: Step[] = [];
  for (const stack of stacks) {
    const { kind, id, region, deployed } = stack;
    const mustBootstrap = deployed.isMissing && !checkedRegions.has(region) && (await needsBootstrap(account, region));
    checkedRegions.add(region);
    // The stack of a home has no role, so CDK need not ask a second time.
    const commands = [
      ...(mustBootstrap ? [['bootstrap', `aws://${account}/${region}`, ...appArgs]] : []),
      ['deploy', id, ...appArgs, ...(isQuiet || kind === 'home' ? NO_APPROVAL_ARGS : [])],
    ];

    // A bootstrap creates an administrator's role in a region that may belong to another team.
    if (mustBootstrap && kind === 'home' && flags.yes === true)
      left.set(id, `${region} has no CDK bootstrap, and --yes creates none there. Run ${formatCommands(commands)}`);
    else steps.push({ ...stack, commands });
  }
  return steps;
}

export const formatCommands = (commands: Step['commands']): string => commands.map(formatOwnCdkCommand).join(' and ');
