import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App } from 'aws-cdk-lib';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { appCommand } from '../../cli/app.ts';
import { checkConfigAndPrintWarnings } from '../../cli/config-file.ts';
import { doctorCommand } from '../../cli/doctor/doctor.ts';
import { driftCommand } from '../../cli/drift/drift.ts';
import { ledgerCommand } from '../../cli/ledger/ledger.ts';
import { packageCommand } from '../../cli/package.ts';
import { rehearseCommand } from '../../cli/rehearse/rehearse.ts';
import { remoteCommand } from '../../cli/remote.ts';
import { runbookCommand } from '../../cli/runbook.ts';
import { runSandbox } from '../../cli/sandbox.ts';
import { addMuster } from '../../infra/add-muster.ts';
import { EXAMPLE_YAML } from '../core/fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'muster-config-'));
const bad = join(folder, 'bad.yaml');
const doubtful = join(folder, 'doubtful.yaml');
writeFileSync(bad, Buffer.from(EXAMPLE_YAML.replace('Ana Souza', 'José Souza'), 'latin1'));
writeFileSync(
  doubtful,
  EXAMPLE_YAML.replace('active: { min: 4, desired: 6, max: 24 }', 'active: { min: 0, desired: 0, max: 24 }'),
);
afterAll(() => rmSync(folder, { recursive: true }));

const said = { out: [] as string[], err: [] as string[] };
beforeEach(() => {
  for (const lines of Object.values(said)) lines.length = 0;
  vi.spyOn(console, 'log').mockImplementation((line) => void said.out.push(String(line)));
  vi.spyOn(console, 'error').mockImplementation((line) => void said.err.push(String(line)));
});
afterEach(() => vi.restoreAllMocks());

const REFUSED = 'has a character that cannot be read';
const WARNING = /^warning: .*doubtful\.yaml:\d+: applications\.shop\.services\.0\.active\.desired is 0: /;

describe('an invalid muster.yaml', () => {
  const commands: Readonly<Record<string, (args: readonly string[]) => Promise<number>>> = {
    app: appCommand,
    status: (args) => remoteCommand('status', args),
    doctor: doctorCommand,
    drift: (args) => driftCommand([folder, ...args]),
    ledger: (args) => ledgerCommand(['verify', ...args]),
    package: packageCommand,
    rehearse: rehearseCommand,
    runbook: runbookCommand,
    sandbox: runSandbox,
  };
  test.each(Object.entries(commands))('muster %s exits with 2 if muster.yaml is invalid', async (_, run) => {
    expect(await run(['--config', bad])).toBe(2);
    expect([...said.err, ...said.out].join('\n')).toContain(REFUSED);
  });

  test('addMuster throws the validation error if muster.yaml is invalid', () => {
    expect(() => addMuster(new App(), { config: bad })).toThrow(REFUSED);
  });
});

describe('configuration warnings', () => {
  test('muster runbook prints a configuration warning on stderr and exits with 0', async () => {
    expect(await runbookCommand(['blog', '--out', folder, '--config', doubtful])).toBe(0);
    expect(said.err).toEqual([expect.stringMatching(WARNING)]);
  });

  test('muster rehearse prints a configuration warning on stderr and exits with 0', async () => {
    expect(await rehearseCommand(['--list', '--config', doubtful])).toBe(0);
    expect(said.err).toEqual([expect.stringMatching(WARNING)]);
  });

  test('checkConfigAndPrintWarnings accepts a file that has only a warning', () => {
    expect(checkConfigAndPrintWarnings(doubtful)).toMatchObject({ ok: true });
    expect(said.err).toEqual([expect.stringMatching(WARNING)]);
  });
});
