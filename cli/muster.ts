#!/usr/bin/env node
import { VERSION } from '../core/base/version.ts';
import { suggestCommands } from '../core/slack/command-synonyms.ts';
import { COMMANDS } from '../core/slack/commands.ts';
import { isHelpWord } from '../core/slack/stray-arguments.ts';
import { renderCompletionScript } from './completion.ts';
import { shortenSdkWarning } from './sdk-warning.ts';
import { UsageError } from './usage.ts';
import { importCdkDependentModule } from './with-cdk.ts';

/** `muster runbook | head` closes the pipe early. The command finishes its work all the same, without the output. */
function ignoreClosedPipe(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
    });
  }
}

/** One line a subcommand; the help text and the dispatch come from this table. */
const LOCAL_COMMANDS = {
  rehearse: {
    description: 'simulate a disaster on this machine, and watch Muster handle it',
    run: async (args: readonly string[]) => (await import('./rehearse.ts')).rehearseCommand(args),
  },
  sandbox: {
    description: 'open the simulated AWS, Slack, DNS and application on local ports',
    run: async (args: readonly string[]) => (await import('./sandbox.ts')).runSandbox([...args]),
  },
  init: {
    description: 'ask a few questions, read the rest from the account, and write muster.yaml',
    run: async (args: readonly string[]) => (await import('./init.ts')).initCommand(args),
  },
  setup: {
    description: 'deploy Muster, connect it to Slack, and run its self-test',
    run: async (args: readonly string[]) => (await import('./setup/setup.ts')).setupCommand(args),
  },
  discover: {
    description: 'read an AWS account, without questions, and write a commented muster.yaml',
    run: async (args: readonly string[]) => (await import('./discover/discover.ts')).discoverCommand(args),
  },
  manifest: {
    description: "print the Slack app's manifest",
    run: async (args: readonly string[]) => (await import('./manifest.ts')).manifestCommand(args),
  },
  'adopt-record': {
    description: 'replace a live record by the failover pair of the strategy stop, without an outage',
    run: async (args: readonly string[]) => (await import('./adopt-record/command.ts')).adoptRecordCommand(args),
  },
  ledger: {
    description: 'verify the ledger of operations, or export it',
    run: async (args: readonly string[]) => (await import('./ledger/ledger.ts')).ledgerCommand(args),
  },
  drift: {
    description: 'print a patch that corrects the infrastructure code for the active region',
    run: async (args: readonly string[]) => (await import('./drift/drift.ts')).driftCommand(args),
  },
  runbook: {
    description: 'write a runbook and scripts that move an application without Muster',
    run: async (args: readonly string[]) => (await import('./runbook.ts')).runbookCommand(args),
  },
  package: {
    description: 'write templates, code and a Terraform module, to deploy without CDK',
    run: async (args: readonly string[]) =>
      (await importCdkDependentModule(() => import('./package.ts'))).packageCommand(args),
  },
  app: {
    description: 'describe the stacks of muster.yaml to CDK, which calls it',
    run: async (args: readonly string[]) => (await importCdkDependentModule(() => import('./app.ts'))).appCommand(args),
  },
  cost: {
    description: 'calculate the cost of an outage, and whether a standby region pays off',
    run: async (args: readonly string[]) => (await import('./cost.ts')).costCommand(args),
  },
  doctor: {
    description: 'check configuration, AWS, secrets and Slack, and name the next step',
    run: async (args: readonly string[]) => (await import('./doctor/doctor.ts')).doctorCommand(args),
  },
} as const;

/** The commands that Muster answers, as after `/dr` in Slack. This command line has a help text of its own. */
const REMOTE_COMMANDS = COMMANDS.filter((row) => !Object.hasOwn(LOCAL_COMMANDS, row.name) && row.role !== 'anyone');

/** Commands about this command line itself. */
const META_COMMANDS: Readonly<Record<string, (args: readonly string[]) => number | Promise<number>>> = {
  help: ([command]) => main(command === undefined ? ['--help'] : [command, '--help']),
  '--help': () => printAndSucceed(USAGE),
  '-h': () => printAndSucceed(USAGE),
  '?': () => printAndSucceed(USAGE),
  version: () => printAndSucceed(VERSION),
  '--version': () => printAndSucceed(VERSION),
  '-v': () => printAndSucceed(VERSION),
  completion: () => printAndSucceed(renderCompletionScript(listCommandNames())),
};

const listCommandNames = (): readonly string[] => [
  ...Object.keys(LOCAL_COMMANDS),
  ...REMOTE_COMMANDS.map((row) => row.name),
  'help',
  'completion',
];

function printAndSucceed(text: string): number {
  console.log(text);
  return 0;
}

const USAGE = [
  'usage: muster <command> [options]',
  '',
  ...Object.entries(LOCAL_COMMANDS).map(([name, { description }]) => `  ${name.padEnd(14)} ${description}`),
  '',
  'The same as in Slack, and without it:',
  ...REMOTE_COMMANDS.map(({ name, description }) => `  ${name.padEnd(14)} ${description}`),
  '',
  "'npx muster help <command>' shows its options, and 'npx muster --version' the version.",
  'Every command accepts --profile NAME for the AWS credentials of that profile.',
  'Completion in bash and zsh: source <(muster completion)',
].join('\n');

/** Exit status: 0 done, 1 the operation did not succeed, 2 wrong usage. */
async function main(args: readonly string[]): Promise<number> {
  const [name, ...commandArgs] = args;
  const emptyValueIndex = commandArgs.findIndex(
    (arg, index) => /^--[a-z-]+=$/.test(arg) || (arg === '' && commandArgs[index - 1]?.startsWith('--')),
  );
  if (emptyValueIndex >= 0)
    throw new UsageError(
      `${(commandArgs[emptyValueIndex] || commandArgs[emptyValueIndex - 1])?.replace('=', '')} is empty: leave it out, or say what`,
    );
  if (name === undefined) {
    console.log(USAGE);
    return 2;
  }
  const metaCommand = Object.hasOwn(META_COMMANDS, name) ? META_COMMANDS[name] : undefined;
  if (metaCommand !== undefined) return metaCommand(commandArgs);
  if (REMOTE_COMMANDS.some((row) => row.name === name))
    return (await import('./remote.ts')).remoteCommand(name, commandArgs);
  const isHelpRequested = commandArgs.length === 1 && commandArgs.every(isHelpWord);
  if (Object.hasOwn(LOCAL_COMMANDS, name))
    return LOCAL_COMMANDS[name as keyof typeof LOCAL_COMMANDS].run(isHelpRequested ? ['--help'] : commandArgs);
  const { typedName, suggestions } = suggestCommands(listCommandNames(), args);
  const suggestion = suggestions.length === 0 ? undefined : suggestions.join("' or '");
  console.error(
    `muster: there is no command '${typedName}'${suggestion === undefined ? '' : `; did you mean '${suggestion}'?`}`,
  );
  console.error("'npx muster help' lists them.");
  return 2;
}

/** The SDK reads it from the environment, where a profile goes before keys. */
function moveProfileFlagToEnv(args: readonly string[]): readonly string[] {
  const index = args.findIndex((arg) => /^--profile(=|$)/.test(arg));
  if (index < 0) return args;
  const [, inlineValue] = (args[index] ?? '').split('=');
  const profile = inlineValue ?? args[index + 1] ?? '';
  if (profile === '' || profile.startsWith('-')) throw new UsageError(MISSING_PROFILE_TEXT);
  process.env['AWS_PROFILE'] = profile;
  return args.toSpliced(index, inlineValue === undefined ? 2 : 1);
}
const MISSING_PROFILE_TEXT = '--profile needs the name of a profile of ~/.aws/config';

/** Such a Node 20 lacks functions of `node:vm` and `node:zlib`; every other command runs on it. */
const isUnsupportedNode20 = (version: string): boolean => /^v20\.(\d|1[0-7])\./.test(version);

async function runCli(): Promise<number> {
  shortenSdkWarning();
  try {
    return await main(moveProfileFlagToEnv(process.argv.slice(2)));
  } catch (error) {
    const { message, stack } = error instanceof Error ? error : new Error(String(error));
    console.error(`muster: ${message}`);
    if (error instanceof UsageError) return 2;
    if (isUnsupportedNode20(process.version)) {
      console.error(`This is Node ${process.version}: the simulation and the package need Node 20.18 or later.`);
      return 2;
    }
    // Errors that people can fix never come here: usage.ts explains them first.
    console.error('This is a defect of Muster. With MUSTER_DEBUG=1 it shows where: add that to your report.');
    if (process.env['MUSTER_DEBUG'] !== undefined) console.error(stack);
    return 1;
  }
}

ignoreClosedPipe();
void runCli().then((status) => {
  process.exitCode = status;
});
