import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runAudit } from '../../../cli/audit/run.ts';
import { formatAudit } from '../../../cli/audit/text.ts';
import { initWithTerminal } from '../../../cli/init/init.ts';
import { removeGuardAfterEach, serve, stubEnvironment } from '../audit-servers.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

const pair = { home: 'us-east-1', standby: 'us-west-2' };
const REGIONS = ['--home', pair.home, '--standby', pair.standby];
const FLAGS = [
  ...REGIONS,
  ...'--team T0MUSTER1 --channel C0INCIDENT --approver Ana:U0ANA --approver Bo:U0BO'.split(' '),
];

removeGuardAfterEach();

async function openWorld(engine: string, version: string): Promise<CliWorld> {
  const cli = await openCliWorld(undefined, 600_000, { engine: { engine, version } });
  onTestFinished(cli.close);
  stubEnvironment(cli.environment);
  for (const method of ['log', 'error'] as const) {
    const spy = vi.spyOn(console, method).mockReturnValue();
    onTestFinished(() => spy.mockRestore());
  }
  return cli;
}

async function audit(): Promise<string> {
  const standbyUrls = new Map([['shop', await serve((_, response) => response.writeHead(200).end())]]);
  const result = await runAudit({ pair, stateFiles: [] }, { isPaced: false, standbyUrls, answerLimit_ms: 15_000 });
  return typeof result === 'number' ? expect.unreachable() : formatAudit(result).replaceAll(/\s+/g, ' ');
}

test('init drafts DocumentDB with its cluster’s endpoint, even with --writes-through global', async () => {
  const cli = await openWorld('docdb', '5.0.0');
  const said = await cli.muster(['init', ...FLAGS, '--writes-through', 'global', '--out', 'new.yaml']);
  const text = await readFile(join(cli.folder, 'new.yaml'), 'utf8');
  expect(said.status).toBe(0);
  expect(text).toMatch(
    /kind: aurora-global # also means DocumentDB\n +globalCluster: shop\n.* writesThrough: cluster\n/s,
  );
  expect(text + said.out + said.err).not.toMatch(/Aurora|restartTasks|does not move .*shop-/);
});

test.each([
  ['docdb', '5.0.0', false],
  ['aurora-postgresql', '16.6', true],
])('init asks about the global writer endpoint only if the engine has one: %s', async (engine, version, isAsked) => {
  const cli = await openWorld(engine, version);
  // The tasks' variables would answer the question.
  cli.deny = ({ action }) => action === 'DescribeTaskDefinition';
  const [input, output] = [new PassThrough(), new PassThrough()];
  const answers = ['both', 'global'];
  let asked = '';
  output.on('data', (chunk: Buffer) => {
    asked += chunk.toString();
    const answer = /global writer endpoint/.test(chunk.toString()) ? answers.shift() : '';
    if (/[:\]] $/.test(asked)) setImmediate(() => input.write(`${answer}\n`));
  });
  const terminal = createInterface({ input, output });
  onTestFinished(() => terminal.close());
  expect(await initWithTerminal([...FLAGS, '--out', join(cli.folder, 'new.yaml')], terminal)).toBe(1);
  expect(asked.includes('global writer endpoint')).toBe(isAsked);
  const text = await readFile(join(cli.folder, 'new.yaml'), 'utf8');
  expect(/writesThrough: global\n/.test(text)).toBe(isAsked);
  expect(text).not.toContain('restartTasks');
});

test('the audit finds DocumentDB ready, and not ready once its standby is stopped', async () => {
  const cli = await openWorld('docdb', '5.0.0');
  const ready = await audit();
  expect(ready).toMatch(/^shop: READY/);
  cli.world.services.rds.setStatus(pair.standby, 'shop-usw2', 'stopped');
  const stopped = await audit();
  expect(stopped).toMatch(/^shop: NOT READY.*shop-usw2 .*stopped/);
  expect(ready + stopped).not.toMatch(/Aurora|global writer/);
});

test('discover leaves Neptune out and says what to do, and the audit does not find it ready', async () => {
  const cli = await openWorld('neptune', '1.4.5.0');
  const { status } = await cli.muster(['discover', ...REGIONS, '--out', 'new.yaml']);
  const text = await readFile(join(cli.folder, 'new.yaml'), 'utf8');
  expect(status).toBe(1);
  expect(text.replaceAll(/[\s#]+/g, ' ')).toMatch(/does not move the Neptune clusters .* fail it over yourself/);
  expect(text).not.toContain('globalCluster: shop');
  expect(await audit()).toMatch(/^shop: UNKNOWN/);
});
