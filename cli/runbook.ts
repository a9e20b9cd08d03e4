import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { printText } from '../client/layout.ts';
import { quoteIfNeeded } from '../core/base/shell.ts';
import { withSlashCommand } from '../core/base/slash-command.ts';
import { renderRunbook } from '../core/runbook/runbook.ts';
import { PROMOTE_SCRIPT_NAME } from '../core/runbook/scripts.ts';
import { readConfig, requireApplication } from './config-file.ts';
import { printHelp, runWithUsageErrors } from './usage.ts';

const USAGE = `usage: muster runbook [application] [--out DIR] [--config muster.yaml]

  Writes a runbook and three scripts that move an application when neither Slack nor Muster answers. The scripts need only \
bash and the AWS command line. Without a name, it writes them for every application. It does not call AWS.
  --out DIR         the folder to write to (default runbook); each application gets its own, and files are replaced
  --config FILE     another muster.yaml

exit status: 0 written, 2 wrong usage`;

export function runbookCommand(args: readonly string[]): Promise<number> {
  return runWithUsageErrors('runbook', USAGE, async () => {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: { out: { type: 'string' }, config: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
    });
    if (values.help === true) {
      printHelp(USAGE);
      return 0;
    }
    const config = await readConfig(values.config ?? 'muster.yaml');
    const allNames = Object.keys(config.applications);
    for (const name of positionals) requireApplication(config, name);
    for (const name of positionals.length === 0 ? allNames : positionals) {
      const folder = join(values.out ?? 'runbook', name);
      await mkdir(folder, { recursive: true });
      for (const file of renderRunbook(config, name)) {
        const path = join(folder, file.name);
        await writeFile(path, withSlashCommand(file.text, config.slack.command));
        if (file.name.endsWith('.sh')) await chmod(path, 0o755);
        console.log(path);
      }
      printText(`Nothing was moved. To move ${name} now: bash ${quoteIfNeeded(join(folder, PROMOTE_SCRIPT_NAME))}`);
    }
    printText('Keep a copy where it can be read when AWS and your network cannot: on the laptops of those on call.');
    return 0;
  });
}
