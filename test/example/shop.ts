import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { parseConfig } from '../../core/config/parse.ts';
import { ROOT } from '../contract/sources.ts';
import { DOMAIN, HOME, STANDBY } from './account.ts';
import { checkAudit } from './audit.ts';
import { type Example, MUSTER, type Stages } from './example.ts';
import { checkProtection } from './protection.ts';

const countLines = (text: string, start: RegExp): number => text.split('\n').filter((line) => start.test(line)).length;

/** Fills in what `muster discover` has left open. Returns the file. */
function completeDraft(folder: string): string {
  const file = join(folder, 'muster.yaml');
  const config = parseDocument(readFileSync(file, 'utf8'));
  config.set('slack', { team_id: 'T0EXAMPLE', app_id: 'A0EXAMPLE', channel: 'C0INCIDENT' });
  const people = ['ana', 'bo', 'chen'].map((name) => [
    name,
    { name, slack: [`U0${name.toUpperCase()}`], approver: true },
  ]);
  config.set('people', Object.fromEntries(people));
  // The lines that the guide adds.
  config.setIn(['applications', 'shop', 'verify', 'writeUrl'], `https://${DOMAIN}/muster/check-write`);
  config.setIn(['applications', 'shop', 'verify', 'alarms'], ['shop-errors']);
  writeFileSync(file, String(config));
  return file;
}

const STAGES: Stages = {
  'run up creates both regions, and no file has the password': async ({ folder, account, zoneId, execute }) => {
    cpSync(join(ROOT, 'examples/shop'), join(folder, 'shop'), { recursive: true });
    const output = await execute(0, 'shop/run', 'up');
    // Each region has a load balancer, a cluster and the secret. They share the global cluster and two records.
    assert.equal((await account.listResources(zoneId)).length, 9);
    const password = await account.readPassword(HOME);
    assert.match(password ?? '', /^[0-9a-f]{48}$/);
    assert.equal(await account.readPassword(STANDBY), password);
    const files = globSync('state/*/*/terraform.tf*', { cwd: folder });
    assert.ok(files.length >= 8, `only ${files} were found`);
    for (const text of [output, ...files.map((file) => readFileSync(join(folder, file), 'utf8'))])
      assert.ok(!text.includes(password ?? ''), 'the password was printed or stored');
  },

  'muster discover leaves only slack and people to fill in': async ({ folder, execute }) => {
    await execute(0, 'shop/run', 'states', 'states');
    const states = globSync('states/*.tfstate', { cwd: folder });
    assert.equal(states.length, 4);
    const regions = ['--home', HOME, '--standby', STANDBY];
    const output = await execute(1, ...MUSTER, 'discover', '--offline', ...regions, '--tfstate', ...states);
    const keys = [...output.matchAll(/^ {2}(\w+)\S*: /gm)].map(([, key]) => key);
    assert.deepEqual([...new Set(keys)].sort(), ['people', 'slack'], output);
  },

  'muster audit sees a planted fault, and only reads': checkAudit,

  'readiness sees where the standby is not protected as home is': async ({ folder, account }) => {
    const parsed = parseConfig(readFileSync(completeDraft(folder), 'utf8'));
    assert.ok(parsed.ok, JSON.stringify(parsed));
    await checkProtection(account, parsed.value.config);
  },

  'run break closes only home’s load balancer, run mend opens it, and both can be repeated': async (trial) => {
    const { account, execute } = trial;
    const readPorts = () => Promise.all([account.readInboundPorts(HOME), account.readInboundPorts(STANDBY)]);
    const [home, standby] = await readPorts();
    assert.deepEqual(home['shop-balancer'], [443]);
    for (const command of ['break', 'break', 'mend', 'mend']) {
      await execute(0, 'shop/run', command);
      assert.deepEqual(await readPorts(), [command === 'break' ? { ...home, 'shop-balancer': [] } : home, standby]);
    }
  },

  'after a promote, run down refuses and run up changes nothing': async ({ account, zoneId, execute }) => {
    await account.moveTo(STANDBY, zoneId);
    assert.match(await execute(1, 'shop/run', 'down'), /run a failback first/);
    const output = await execute(0, 'shop/run', 'up');
    assert.equal(countLines(output, /^Apply complete! Resources: 0 added, 0 changed, 0 destroyed/), 4, output);
  },

  'after a failback, no plan has changes': async ({ account, zoneId, execute }) => {
    await account.moveTo(HOME, zoneId);
    const output = await execute(0, 'shop/run', 'plan');
    assert.equal(countLines(output, /^No changes\./), 4, output);
  },
};

const LAST_STAGES: Stages = {
  'a promote and a failback pass their rehearsal': async ({ folder, execute }) => {
    const file = completeDraft(folder);
    await execute(0, ...MUSTER, 'rehearse', '--config', file);
    await execute(0, ...MUSTER, 'rehearse', 'failback', '--config', file);
  },

  'run down leaves nothing, and can be repeated': async ({ account, zoneId, execute }) => {
    await execute(0, 'shop/run', 'down');
    assert.deepEqual(await account.listResources(zoneId), []);
    await execute(0, 'shop/run', 'down');
  },
};

export const SHOP: Example = { stages: STAGES, lastStages: LAST_STAGES };
