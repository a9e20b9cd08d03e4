import { createProgressLine, getLayout, printText } from '../../client/layout.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { listIdentities, listPersonAccounts } from '../../core/base/people.ts';
import { formatDeployCommand } from '../../core/base/printed-commands.ts';
import { listOwnStacks } from '../../core/deploy-check/own-stacks.ts';
import { parseConfigFile } from '../../infra/config-file.ts';
import { readTextFile } from '../../infra/user-file.ts';
import { checkApplications } from '../doctor/applications.ts';
import { evaluateFunctions } from '../doctor/deployment.ts';
import { listDeployedFunctions } from '../doctor/deployment-target.ts';
import { runDoctorWithProgress } from '../doctor/doctor.ts';
import { checkKeptHomeResources } from '../doctor/kept-resources.ts';
import { listModeLines } from '../doctor/mode.ts';
import { formatDoctorReport } from '../doctor/report-text.ts';
import { checkUpgrade } from '../doctor/upgrade.ts';
import { checkDeployedVersion } from '../doctor/version.ts';
import { formatFolder } from '../installed-cdk.ts';
import { describeChanges } from './changes.ts';
import { printFindings, RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import { tryReadDeployedConfig } from './deployed-config.ts';
import { formatEdit } from './edit-config.ts';
import { hasUnnamedApprovers } from './people.ts';
import { formatRights } from './rights.ts';
import { formatOwnCdkCommand } from './run-cdk.ts';
import { formatStackSize } from './stack-size.ts';
import { lacksCheckId, listOwnersStacks, listOwnStopTraffics } from './stacks.ts';
import type { Plan, Step } from './steps.ts';

/** Throws SetupError if `doctor --before-deploy` finds the file wrong. Otherwise prints the draft's guesses. */
export async function checkDraft({ configFile }: SetupContext): Promise<void> {
  const report = await runDoctorWithProgress(parseConfigFile(configFile), configFile, true);
  if (report.findings.some(({ status }) => status === 'bad')) {
    printText(formatDoctorReport(report, { layout: getLayout() }));
    throw new SetupError(`nothing was deployed: fix what is marked ✗, ${RUN_AGAIN_HINT}`);
  }

  const guesses = readTextFile(configFile)
    .split('\n')
    .flatMap((line, index) => (/#.*\bCHECK: /.test(line) ? [`  ${index + 1}: ${line.trim()}`] : []));
  if (guesses.length > 0) printText(`\nMuster guessed these lines of ${configFile}:\n${guesses.join('\n')}`);
}

/** With `isAgreed`, it does not repeat the rights and the other accounts. */
export async function printPlan(context: SetupContext, plan: Plan, isAgreed: boolean): Promise<void> {
  const { account, config, configFile, target } = context;
  const { edits, steps, cwd, appArgs } = plan;
  const main = isAgreed ? undefined : steps.find(({ kind }) => kind === 'main');
  // A stack without a stamp may be between two templates, so that its functions differ.
  const old = main?.deployed.stamp === undefined ? undefined : await tryReadDeployedConfig(target.region);
  const changes = old && describeChanges(old, config);
  if (edits.length > 0) printText(`\nTo write into ${configFile}:\n  ${edits.map(formatEdit).join('\n  ')}`);
  if (!isAgreed && steps.some(({ kind }) => kind !== 'home')) {
    await printUpgradeSteps(context);
    if (old !== undefined)
      printText(`${changes?.text || '\nNo setting changes.\n'}${formatRights(old, config, appArgs)}`.trimEnd());
    else if (main !== undefined) printPowers(context, plan);
    if (old !== undefined && listOwnStacks(old)[0].stamp !== main?.deployed.stamp)
      printText('\nAnother version is deployed. Rights that the upgrade itself adds are not above: see CHANGELOG.md.');
    for (const { account: owner, ids } of listOwnersStacks(context))
      printText(
        `\nSetup cannot deploy in account ${owner}. Its owner runs this with the same muster.yaml, before Muster if rights grow, and after it if they shrink:\n  ${ids.map((id) => formatDeployCommand(id, appArgs)).join('\n  ')}`,
      );
  }

  if (steps.length > 0) printText(`\nTo deploy in account ${account}${formatFolder(cwd)}, in this order:`);
  for (const step of steps) {
    const { kind, id, region, deployed, commands } = step;
    const failure = /FAILED|ROLLBACK/.test(deployed.status ?? '') ? ` It is ${deployed.status}.` : '';
    const bootstrap = commands.length > 1 ? ' The bootstrap creates roles for CDK, and one is an administrator.' : '';
    const reason = await formatReason(context, step, old);
    printText(
      `${id} in ${region}: ${reason}.${failure}${bootstrap}\n  ${commands.map(formatOwnCdkCommand).join('\n  ')}`,
    );
    if (kind === 'home' && deployed.isMissing) printFindings(await checkKeptHomeResources(account, region));
  }
  // The plan may be longer than a screen.
  if (changes?.warning) printText(changes.warning);
}

/** Before an upgrade, prints what the new version's checks find in the account, and the steps that no check can see. */
async function printUpgradeSteps({ account, config, flags, target }: SetupContext): Promise<void> {
  const steps = await checkUpgrade(config, target);
  // The checks may read the secret of verify.headers.
  if (steps.length === 0 || flags.plan === true) return printFindings(steps);

  printText(
    '\nThis is an upgrade. Checking your applications with the new version, which may find new problems.\nThis leaves out denied reads and other accounts: npx --no-install muster doctor --before-deploy lists them.',
  );
  const progress = createProgressLine(process.stderr);
  const findings = await checkApplications(config, account, true, progress.show).finally(() => progress.show(''));

  // None of them stops the deployment. The closing report has their reasons.
  for (const { area, status, what, todo } of findings)
    if (status !== 'ok' && status !== 'skipped') printText(`\nWarning: ${area}: ${what}.\nTo do: ${todo}.`);
  printFindings(steps);
}

async function formatReason(
  { config, target }: SetupContext,
  { kind, deployed }: Step,
  old: Config | undefined,
): Promise<string> {
  const difference = 'its version or settings differ';
  if (kind === 'home') return `its alarm pages you if Muster stops, as in an outage of ${target.region}`;
  if (kind === 'eks') return deployed.isMissing ? 'the services on EKS need it' : difference;
  if (kind === 'stop') {
    const owned = listOwnStopTraffics(config).flatMap(([, one]) => (one.recordsInStack === false ? [] : one.record));
    const effect =
      owned.length === 0 ? 'It changes no DNS record' : `IT WRITES THE LIVE RECORDS of ${owned.join(', ')}`;
    const reason = lacksCheckId(config)
      ? 'it creates the health check that moves users, with a public endpoint'
      : difference;
    return `${reason}. Setup writes the id of a new check into the file, and deploys Muster with it. ${effect}`;
  }
  if (deployed.isMissing) return `Muster is not deployed in ${target.region}`;

  const functions = await listDeployedFunctions(target.region);
  const findings = [
    ...checkDeployedVersion(functions),
    ...(old ? [] : evaluateFunctions(config, target.region, functions)),
  ];
  return findings.flatMap(({ status, what }) => (status === 'ok' ? [] : what)).join('; ') || difference;
}

/** Prints what Muster may do after the deployment, and who can tell it to. */
function printPowers({ config, configFile }: SetupContext, { isNew, appArgs }: Plan): void {
  if (!isNew)
    printText('\nSetup cannot compare with what is deployed. So this shows the result, and NOT what it removes.');
  const approvers = listIdentities(config).filter(({ approver }) => approver);
  const peopleText = hasUnnamedApprovers(config)
    ? "Setup deploys it a second time, with Slack's ids and the approvers that you pick."
    : `Approvers:\n  ${approvers.map((one) => `${one.name}: ${listPersonAccounts(one).join(', ')}`).join('\n  ')}`;
  const rights = formatRights(undefined, config, appArgs);
  printText(['', ...listModeLines(config), rights, formatStackSize(config), peopleText].join('\n'));
  if (isNew && config.deployment.protected)
    printText(
      `If this deployment fails, it cannot be removed: first set deployment.protected: false in ${configFile}.`,
    );
}
