import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseConfig } from '../../core/config/parse.ts';
import { SUCCESSOR_TAG } from '../../core/data/rds-replica/instance.ts';
import { renderRunbook } from '../../core/features/runbook/runbook.ts';
import { ROOT } from '../contract/sources.ts';
import { type RunningSandbox, startSandbox } from '../sandbox/ports/sandbox-process.ts';
import { openTerminal, type Terminal } from './runbook-terminal.ts';

const SPEED = 20;

/** Optional on a developer's machine: without it test/core/runbook plays the scripts with answers that are written down. */
const hasCli = ['aws', 'curl'].every((command) => spawnSync(command, ['--version']).status === 0);

/** The end state of Muster's own promote and failback, too (test/sim). */
const readState = async (sandbox: RunningSandbox) => {
  const { body } = await sandbox.control('/state');
  const { shop } = (
    body as { applications: Record<string, { writer: string; traffic: { region: string }; running: Running }> }
  ).applications;
  return { writer: shop?.writer, users: shop?.traffic.region, running: shop?.running };
};

describe.runIf(hasCli)(
  'the exported scripts with the real AWS command line (run only where `aws` is installed)',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'muster-scripts-'));
    let sandbox: RunningSandbox;
    let terminal: Terminal;
    beforeAll(async () => {
      const parsed = parseConfig(readFileSync(join(ROOT, 'muster.yaml'), 'utf8'));
      if (!parsed.ok) throw new Error('the example is not valid');
      for (const { name, text } of renderRunbook(parsed.value.config, 'shop')) writeFileSync(join(folder, name), text);
      sandbox = await startSandbox(SPEED);
      terminal = await openTerminal(folder, sandbox, SPEED, 'shop');
    });
    afterAll(async () => {
      await sandbox.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    const state = () => readState(sandbox);

    test('leave a home that is lost: writer, capacity and users are in the standby', async () => {
      await sandbox.control('/faults', { lose: 'us-east-1' });
      const { code, said } = await terminal.run('promote-dr.sh', [], ['us-west-2']);
      expect([code, said]).toEqual([0, expect.stringContaining('== DONE')]);
      expect(said).toContain('NO STANDBY');
      expect(await state()).toMatchObject({
        writer: 'us-west-2',
        users: 'us-west-2',
        running: { web: { standby: 6 }, orders: { standby: 3 } },
      });
    });

    test('bring it home once home is back, and find nothing to do the second time', async () => {
      await sandbox.control('/faults', { wake: 'us-east-1' });
      const home = { writer: 'us-east-1', users: 'us-east-1', running: { web: { home: 6 }, orders: { home: 3 } } };
      for (const call of [/AWS took it/, /the writer is in us-east-1 already/]) {
        const { code, said } = await terminal.run('failback.sh', [], ['shop']);
        expect([code, said]).toEqual([0, expect.stringContaining('== DONE')]);
        expect(said).toMatch(call);
        expect(await state()).toMatchObject(home);
      }
    });

    test('leave a home that works: nothing is lost, and the region that was left gets its idle capacity', async () => {
      const { code, said } = await terminal.run('promote-dr.sh', [], ['shop']);
      expect([code, said]).toEqual([0, expect.stringContaining('A SWITCHOVER of shop')]);
      expect((await terminal.run('promote-dr.sh', ['idle'], [])).code).toBe(0);
      await expect.poll(state, { timeout: 60_000, interval: 1_000 }).toMatchObject({
        writer: 'us-west-2',
        users: 'us-west-2',
        running: { web: { home: 1, standby: 6 }, orders: { home: 0, standby: 3 } },
      });
    });
  },
);

const EXAMPLE = readFileSync(join(ROOT, 'muster.yaml'), 'utf8');
const WITH_PAIR = EXAMPLE.replace('strategy: stop', 'strategy: record\n      routing: failover').replace(
  /^ {6}(flag|healthCheckId|interval_s|threshold):.*\n/gm,
  '',
);

const WITH_REPLICA = EXAMPLE.replace('kind: aurora-global\n      globalCluster: shop', 'kind: rds-replica').replace(
  /^ {6}writesThrough:.*\n/m,
  '',
);

/** Starts a sandbox of this muster.yaml until the test ends, with a terminal in the folder of its scripts. */
async function openShop(yaml: string): Promise<{ sandbox: RunningSandbox; terminal: Terminal }> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-scripts-'));
  const parsed = parseConfig(yaml);
  if (!parsed.ok) throw new Error('the configuration is not valid');
  for (const { name, text } of [{ name: 'muster.yaml', text: yaml }, ...renderRunbook(parsed.value.config, 'shop')])
    writeFileSync(join(folder, name), text);
  const sandbox = await startSandbox(SPEED, '--config', join(folder, 'muster.yaml'));
  onTestFinished(async () => {
    await sandbox.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  return { sandbox, terminal: await openTerminal(folder, sandbox, SPEED, 'shop') };
}

/** Two people promote the shop in Slack. On a busy machine they miss Slack's 3 s, and try again. */
async function promoteInSlack(sandbox: RunningSandbox): Promise<void> {
  // The sandbox starts at the wall's time, so the daily self-test may run too.
  const readPromotes = async () =>
    ((await sandbox.control('/operations')).body as { id: string; outcome: string }[]).filter(({ id }) =>
      id.startsWith('promote-'),
    );
  const submitDialog = (user: string, open: object, fields: Readonly<Record<string, string>>) => async () => {
    const fills = Object.entries(fields).map(([name, value]) => ({ fill: { [name]: value } }));
    for (const action of [{ dismiss: true }, open, { waitForDialog: 'approval' }, ...fills])
      await sandbox.control(`/people/${user}`, action);
    await sandbox.control(`/people/${user}`, { submit: true });
    // A submission that Slack has given up on may count all the same.
    return JSON.stringify(await readPromotes());
  };
  const request = submitDialog('U0ANA', { type: '/dr promote shop' }, { region: 'us-west-2', reason: 'maintenance' });
  await expect.poll(request, { timeout: 90_000 }).toContain('operation-requested');
  await expect
    .poll(submitDialog('U0BO', { click: 'approve' }, { region: 'us-west-2' }), { timeout: 90_000 })
    .toContain('approval-decided');
  const readOutcomes = async () => (await readPromotes()).map(({ outcome }) => outcome);
  await expect.poll(readOutcomes, { timeout: 240_000, interval: 2_000 }).toContain('succeeded');
}

test.runIf(hasCli).each([
  ['the strategy stop', EXAMPLE],
  ['a failover pair', WITH_PAIR],
])(
  'force-home.sh brings the shop home with %s, and it stays there when the standby wakes up',
  async (_, yaml) => {
    const { sandbox, terminal } = await openShop(yaml);
    await promoteInSlack(sandbox);
    await sandbox.control('/faults', { lose: 'us-west-2' });
    const home = { writer: 'us-east-1', users: 'us-east-1', running: { web: { home: 6 }, orders: { home: 3 } } };
    for (const words of ['AWS took it', 'Nothing to do']) {
      const { code, said } = await terminal.run('force-home.sh', [], ['us-east-1']);
      expect([code, said]).toEqual([0, expect.stringContaining(words)]);
      expect(await readState(sandbox)).toMatchObject(home);
    }
    await sandbox.control('/faults', { wake: 'us-west-2' });
    const message = await sandbox.control('/people/U0BO', { waitForMessage: 'outside Muster', timeout_s: 600 });
    expect(message.body).toMatchObject({ text: expect.stringContaining('shop was moved to us-east-1') });
    expect(await readState(sandbox)).toMatchObject(home);
  },
  900_000,
);

test.runIf(hasCli)(
  'the scripts promote a read replica by force, and stop before every other move',
  async () => {
    const { sandbox, terminal } = await openShop(WITH_REPLICA);
    const expectStop = async (script: string, args: readonly string[], words: string): Promise<void> => {
      const { code, said } = await terminal.run(script, args, ['shop', 'us-west-2']);
      expect([code, said.split('STOPPED:')[1]]).toEqual([1, expect.stringContaining(words)]);
    };
    for (const args of [[], ['switchover']]) await expectStop('promote-dr.sh', args, '"By hand, planned"');
    expect(await readState(sandbox)).toMatchObject({ writer: 'us-east-1', users: 'us-east-1' });

    await sandbox.control('/faults', { lose: 'us-east-1' });
    const { code, said } = await terminal.run('promote-dr.sh', [], ['us-west-2']);
    expect([code, said]).toEqual([0, expect.stringContaining('== DONE')]);
    expect(said).toMatch(/replication lag in ms: \d+\n.*home stays writable.*A promotion of shop.*NO STANDBY/s);
    const away = { writer: 'us-west-2', users: 'us-west-2', running: { web: { standby: 6 }, orders: { standby: 3 } } };
    expect(await readState(sandbox)).toMatchObject(away);

    await sandbox.control('/faults', { wake: 'us-east-1' });
    // The first run could not pin the health check, and asked for a second one.
    const again = await terminal.run('promote-dr.sh', [], ['us-west-2', 'us-east-1']);
    expect([again.code, again.said]).toEqual([0, expect.not.stringContaining('NOT PINNED')]);
    expect((await terminal.run('promote-dr.sh', ['fence'], [])).code).toBe(0);
    const fenced = { ...away, running: { web: { home: 0, standby: 6 }, orders: { home: 0, standby: 3 } } };
    await expect.poll(() => readState(sandbox), { timeout: 60_000, interval: 1_000 }).toMatchObject(fenced);
    await expectStop('failback.sh', [], "section 'The way home'");

    const toArn = (region: string, name: string): string => `arn:aws:rds:${region}:111122223333:db:${name}`;
    const tag = `--resource-name ${toArn('us-west-2', 'shop-usw2')} --tags Key=${SUCCESSOR_TAG},Value=${toArn('us-east-1', 'shop-use1')}`;
    await terminal.run(
      '-c',
      [`aws rds add-tags-to-resource --endpoint-url "$AWS_ENDPOINT_URL" --region us-west-2 ${tag}`],
      [],
    );
    await expectStop('promote-dr.sh', ['detach'], 'shop-usw2 is STALE');

    await sandbox.control('/faults', { lose: 'us-west-2' });
    await expectStop('force-home.sh', [], 'DELETE NOTHING: the database in us-east-1');
  },
  900_000,
);

type Running = Readonly<Record<string, { readonly home: number; readonly standby: number }>>;
