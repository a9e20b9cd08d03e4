import { printText } from '../../client/layout.ts';
import { HOME_STACK_STAMP } from '../../core/base/heartbeat.ts';
import { formatCdkCommand } from '../../core/base/printed-commands.ts';
import { describeAwsError } from '../aws-account.ts';
import { inspectCdk } from '../doctor/cdk.ts';
import { findHeartbeatAlarm } from '../doctor/heartbeat.ts';
import { checkKeptHomeResources } from '../doctor/kept-resources.ts';
import { formatFolder, resolveCdkApp } from '../installed-cdk.ts';
import { isYes } from '../prompt.ts';
import { needsBootstrap } from './bootstrap.ts';
import { printFindings, type SetupContext, SetupError } from './context.ts';
import { NO_APPROVAL_ARGS, runCdk } from './run-cdk.ts';

/** A stack `Home-<region>` that is to be deployed. */
interface HomeStack {
  readonly home: string;
  readonly isMissing: boolean;
  readonly lacksBootstrap: boolean;
}

/** `outdated` selects the stacks that are missing or of another version. Leaves out a home that cannot be read. */
export async function planHomeStacks(
  { account, target }: SetupContext,
  selection: 'all' | 'outdated',
): Promise<readonly HomeStack[]> {
  const stacks: HomeStack[] = [];
  for (const home of target.homeRegions) {
    try {
      const alarm = await findHeartbeatAlarm(home);
      if (selection === 'outdated' && alarm?.AlarmDescription?.includes(HOME_STACK_STAMP)) continue;
      const isMissing = alarm === undefined;
      stacks.push({ home, isMissing, lacksBootstrap: isMissing && (await needsBootstrap(account, home)) });
    } catch (error) {
      const cause = `cloudwatch:DescribeAlarms: ${describeAwsError(error).text}`;
      printText(`\nNot checked: the stack Home-${home} (${cause}). Run setup again when you can read ${home}.`);
    }
  }
  return stacks;
}

/** The stack has no role, so CDK need not ask a second time. */
const listCommands = (
  account: string,
  { home, lacksBootstrap }: HomeStack,
  appArgs: readonly string[],
): readonly (readonly string[])[] => [
  ...(lacksBootstrap ? [['bootstrap', `aws://${account}/${home}`, ...appArgs]] : []),
  ['deploy', `Home-${home}`, ...appArgs, ...NO_APPROVAL_ARGS],
];

export async function printHomeStacks(context: SetupContext, stacks: readonly HomeStack[]): Promise<void> {
  const { account, configFile, target } = context;
  const { cwd, appArgs } = await resolveCdkApp(configFile);
  for (const stack of stacks) {
    const { home, isMissing } = stack;
    printText(
      `\nOnly the stack Home-${home} tells you if ${target.region} and Muster are lost. To ${isMissing ? 'deploy' : 'update'} it${formatFolder(cwd)}:`,
    );
    for (const args of listCommands(account, stack, appArgs)) printText(`  ${formatCdkCommand(args)}`);
    if (isMissing) printFindings(await checkKeptHomeResources(account, home));
  }
}

/** A failure only warns, because no move needs these stacks, and the closing report names a missing one. */
export async function deployHomeStacks(context: SetupContext, stacks: readonly HomeStack[]): Promise<void> {
  const { account, configFile, flags } = context;
  const { cwd, appArgs } = await resolveCdkApp(configFile);
  for (const stack of stacks) {
    const { home, lacksBootstrap } = stack;
    const warn = (why: string): void => printText(`\nWarning: Home-${home} is not deployed, because ${why}.`);

    // A bootstrap creates an administrator's role in a region that may belong to another team.
    if (lacksBootstrap && flags.yes === true) {
      warn(`${home} has no CDK bootstrap, and --yes creates none there. Run its two commands, or setup without --yes`);
      continue;
    }
    try {
      for (const args of listCommands(account, stack, appArgs)) await runCdk(args, cwd, home);
    } catch (error) {
      if (!(error instanceof SetupError)) throw error;
      warn(error.message);
    }
  }
}

/** Deploys the home stacks that are missing or of another version, for a run in which `Muster` needs no deployment. */
export async function offerHomeStacks(context: SetupContext): Promise<void> {
  const { configFile, flags, prompt } = context;
  const stacks = await planHomeStacks(context, 'outdated');
  await printHomeStacks(context, stacks);
  if (stacks.length === 0 || flags['no-deploy'] === true) return;

  const { finding, canDeploy } = await inspectCdk(configFile);
  if (!canDeploy) return printText(`${finding.what}, so first ${finding.todo}`);
  const isApproved = flags.yes === true || (prompt !== undefined && isYes(await prompt('Deploy now? [y/N] ')));
  if (isApproved) await deployHomeStacks(context, stacks);
}
