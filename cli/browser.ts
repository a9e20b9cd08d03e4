import { parseArgs } from 'node:util';
import { printNote, printText } from '../client/layout.ts';
import { withSlashCommand } from '../core/base/slash-command.ts';
import { withQuietBlog, withShopTargets } from '../sandbox/browser/first-visit.ts';
import { type Page, serve } from '../sandbox/browser/server.ts';
import { Stage } from '../sandbox/browser/stage.ts';
import { loadArtifacts, loadScenarioDeployment } from './artifacts.ts';
import { loadSandboxPage } from './built.ts';
import { loadSimulatedConfig, parseSeed, printObeyedModes } from './simulated.ts';
import { UsageError } from './usage.ts';

const NON_BROWSER_OPTIONS = ['speed', 'port-base', 'talk', 'json'] as const;

/** Runs `muster sandbox --browser`: serves a web view of the channel and both regions until stopped. Throws UsageError. */
export async function runBrowserSandbox(args: readonly string[]): Promise<number> {
  const conflictingOption = NON_BROWSER_OPTIONS.find((name) =>
    args.some((arg) => arg === `--${name}` || arg.startsWith(`--${name}=`)),
  );
  if (conflictingOption !== undefined) throw new UsageError(`--${conflictingOption} does not go with --browser`);

  const { values } = parseArgs({
    args: [...args],
    options: {
      browser: { type: 'boolean' },
      port: { type: 'string', default: '4600' },
      config: { type: 'string' },
      seed: { type: 'string' },
    },
  });
  const port = Number(values.port);
  if (!/^\d+$/.test(values.port) || port > 65_535)
    throw new UsageError(`--port takes a port from 1 to 65535, or 0 for any that is free, not '${values.port}'`);
  const seed = parseSeed(values.seed);

  const config = await loadSimulatedConfig(values.config);
  printObeyedModes(config);
  const freePlayConfig = withShopTargets(withQuietBlog(config));
  const stage = new Stage({
    config,
    load: async (scenario) =>
      scenario === undefined
        ? { config: freePlayConfig, artifacts: await loadArtifacts(freePlayConfig, 'direct') }
        : loadScenarioDeployment(config, scenario, 'direct'),
    onError: reportDefect,
  });

  const listeningPort = await serve(await loadPageFiles(config.slack.command), stage, port).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE' && error.code !== 'EACCES') throw error;
      const reason = error.code === 'EACCES' ? 'may not be opened by you' : 'is used by another program';
      printNote(`muster sandbox: port ${port} ${reason}: choose another one with --port.`);
    },
  );
  if (listeningPort === undefined) return 1;

  process.on('uncaughtException', reportDefect);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(0));
  printText(
    `Muster in your browser: http://localhost:${listeningPort}\nEverything there is simulated. Ctrl-C ends it.`,
  );

  await stage.open({ scenario: undefined, seed }).catch((error: unknown) => {
    printNote(`muster sandbox: ${error instanceof Error ? error.message : String(error)}`);
    process.exit(1);
  });
  // Never resolve: the server keeps running, because the user can start further simulations from the browser.
  return new Promise(() => undefined);
}

const CONTENT_TYPES: Readonly<Record<string, string>> = { html: 'text/html', js: 'text/javascript', css: 'text/css' };

async function loadPageFiles(slashCommand: string | undefined): Promise<Page> {
  return new Map(
    Object.entries(withSlashCommand(await loadSandboxPage(), slashCommand)).map(([name, content]) => [
      name === 'index.html' ? '/' : `/${name}`,
      { type: `${CONTENT_TYPES[name.split('.').at(-1) ?? '']}; charset=utf-8`, content },
    ]),
  );
}

function reportDefect(error: unknown): void {
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  printNote(`muster sandbox: a defect of the sandbox, which goes on: ${details}`);
}
