import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';
import { shellQuote } from '../../core/base/shell.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { buildEntrances } from '../../sandbox/rehearsal/scenarios/entrances.ts';
import { withReplica } from '../../sandbox/world/databases.ts';
import { commandsOf, commandsOfScript, complaint } from './aws-commands.ts';
import { ROOT } from './sources.ts';

const parsed = parseConfig(readFileSync(join(ROOT, 'muster.yaml'), 'utf8'));
if (!parsed.ok) throw new Error('the example is not valid');
const example = parsed.value.config;
const { shop, blog } = example.applications;
if (shop === undefined || blog === undefined) throw new Error('the example has other applications');

const ARN = 'arn:aws:elasticloadbalancing:us-west-2:111122223333';
const PODS = { cluster: 'main', namespace: 'shop', deployment: 'pods' };
const FUNCTIONS = { functions: ['read', 'write'], reserved: { write: 40 } };
/** Everything that an application can have. */
const full: ApplicationConfig = {
  ...shop,
  restartTasks: true,
  data: [{ kind: 'dynamodb-table', name: 'carts' }],
  verify: { ...shop.verify, headers: { secret: 'shop/muster-headers' } },
  fence: { listeners: [`${ARN}:listener/app/shop/1/2`] },
  listener: { arn: `${ARN}:listener/app/shop/3/4`, activeTargetGroupArn: `${ARN}:targetgroup/shop/5` },
  services: [
    ...shop.services.map((service) =>
      service.kind === 'ecs' ? { ...service, worker: service.name === 'orders' } : service,
    ),
    { kind: 'lambda', name: 'api', home: FUNCTIONS, standby: FUNCTIONS, active: at(2), idle: at(2) },
    { kind: 'ec2', name: 'batch', home: { group: 'b1' }, standby: { group: 'b2' }, active: at(2), idle: at(0) },
    {
      kind: 'eks',
      name: 'pods',
      application: 'full',
      worker: true,
      home: PODS,
      standby: PODS,
      active: at(2),
      idle: at(0),
    },
  ],
  workers: [
    {
      kind: 'eventbridge-rule',
      name: 'nightly',
      home: { name: 'n1', bus: 'default' },
      standby: { name: 'n2', bus: 'b' },
    },
    { kind: 'schedule', name: 'hourly', home: scheduled('h1'), standby: scheduled('h2') },
    { kind: 'event-source-mapping', name: 'queue', home: { uuid: 'u1' }, standby: { uuid: 'u2' } },
  ],
};
function at(desired: number) {
  return { min: desired, desired, max: desired };
}
function scheduled(name: string) {
  return { name, group: 'default', roleName: 'jobs' };
}

const config: Config = {
  ...example,
  applications: {
    shop,
    blog,
    full,
    entrances: { ...blog, traffic: { ...requireZone(blog.traffic), entrances: [...buildEntrances(blog, 2)] } },
    replica: withReplica(blog),
    none: { ...blog, database: { kind: 'none' } },
  },
};
const files = Object.keys(config.applications).flatMap((name) =>
  renderRunbook(config, name).map((file) => ({ path: `${name}/${file.name}`, ...file })),
);
const scripts = files.filter(({ name }) => name.endsWith('.sh'));
const pages = files.filter(({ name }) => name.endsWith('.md'));

describe('the exported scripts', () => {
  test.each(scripts)('$path: is valid bash', ({ text }) => {
    const { status, stderr } = spawnSync('bash', ['-n'], { input: text, encoding: 'utf8' });
    expect([status, stderr]).toEqual([0, '']);
  });

  const hasShellcheck = spawnSync('shellcheck', ['--version']).status === 0;
  // Between them these have every part that a script can have.
  const varied = scripts.filter(({ path }) => /^full|^(blog|none|replica|entrances).(promote|force)/.test(path));
  test.runIf(hasShellcheck).each(varied)('$path: passes shellcheck (runs only where it is installed)', ({ text }) => {
    const { stdout } = spawnSync('shellcheck', ['-f', 'gcc', '-'], { input: text, encoding: 'utf8' });
    expect(stdout).toBe('');
  });

  test.each(scripts)('$path: every `aws` command is valid and passes --region', ({ text }) => {
    const commands = commandsOfScript(text);
    expect(commands.length).toBeGreaterThan(15);
    expect(commands.flatMap((command) => complaint(command) ?? [])).toEqual([]);
    expect(commands.filter(({ options }) => !options.includes('region')).map(({ line }) => line)).toEqual([]);
  });

  test('the runbook scripts delete only a function’s concurrency settings, listener rules and S3 objects', () => {
    const deleting = scripts.flatMap(({ text }) =>
      commandsOfScript(text).filter(({ operation }) => /^(delete|terminate)/.test(operation)),
    );
    expect([...new Set(deleting.map(({ operation }) => operation))].sort()).toEqual([
      'delete-function-concurrency',
      'delete-object',
      'delete-provisioned-concurrency-config',
      'delete-rule',
    ]);
  });
});

describe('the exported page', () => {
  test.each(pages)('$path: every `aws` command is valid', ({ text }) => {
    const commands = commandsOf(text);
    expect(commands.length).toBeGreaterThan(8);
    expect(commands.flatMap((command) => complaint(command) ?? [])).toEqual([]);
  });

  test('an exported runbook lists only the steps that apply to its application', () => {
    const steps = (name: string): string[] =>
      [...(pages.find(({ path }) => path.startsWith(name))?.text ?? '').matchAll(/^\*\*\d+\. (.+)\*\*$/gm)].map(
        (match) => match[1] ?? '',
      );
    expect(steps('shop')).toEqual([
      ...['Fence the old region', 'Promote the database', 'Scale out', 'Move the traffic', 'Verify from outside'],
      ...['Scale out', 'Promote the database', 'Move the traffic', 'Verify from outside'],
    ]);
    expect(steps('full')).toEqual(
      expect.arrayContaining(['Start the workers', 'Restart the services', 'Open the standby load balancer']),
    );
    expect(steps('none')).not.toContain('Promote the database');
  });
});

describe('values of muster.yaml', () => {
  test('shellQuote passes any string through bash unchanged', () => {
    const any = fc.array(
      fc.oneof(
        fc.string({ unit: 'binary' }),
        fc.constantFrom("'", "'; exit 1; '", '$(exit 1)', '\\', "\n'", '`x`', '"$HOME"'),
      ),
      { maxLength: 5 },
    );
    fc.assert(
      fc.property(fc.array(any, { minLength: 1, maxLength: 20 }), (drawn) => {
        const values = drawn.map((parts) => parts.join('').replaceAll('\0', ''));
        const said = execFileSync('bash', ['-c', `printf '%s\\0' ${values.map(shellQuote).join(' ')}`], {
          encoding: 'utf8',
        });
        expect(said.split('\0').slice(0, -1)).toEqual(values);
      }),
      { numRuns: 30 },
    );
  });

  test('configuration values appear in runbook scripts only as quoted variable assignments', () => {
    const evil = "x'; echo BROKEN OUT; '$(echo BROKEN OUT)\n```\necho BROKEN OUT";
    if (full.database.kind !== 'aurora-global') throw new Error('it has a database');
    const app: ApplicationConfig = {
      ...full,
      database: { ...full.database, globalCluster: evil, standby: evil, home: evil },
    };
    for (const { name, text } of renderRunbook({ ...config, applications: { evil: app } }, 'evil')) {
      expect(
        text.split('\n').filter((line) => line.startsWith('echo')),
        name,
      ).toEqual([]);
      if (!name.endsWith('.sh')) continue;
      // A word that the script does not know ends it before it calls anything: what was set until then is enough.
      const set = text.slice(0, text.indexOf('# ---- Helpers'));
      const said = execFileSync('bash', ['-c', `${set}\nprintf %s "$GLOBAL"`], { encoding: 'utf8' });
      expect(said).toBe(evil);
    }
  });
});
