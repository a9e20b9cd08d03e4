import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { DoctorReport } from '../../../cli/doctor/report.ts';
import { withoutApplicationNames } from '../../../core/config/application-names.ts';
import { getEndpoint, setDatabaseVariables } from '../../../sandbox/explorer/changes/copied-variables.ts';
import { parseConfigOrThrow } from '../../sim/small-file.ts';
import { formatShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { completeDeployment } from '../cdk-stand-in.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

// The simulated account gets this version. The command line is built from the sources, so it keeps its own.
vi.mock('../../../core/base/version.ts', async (original) => ({ ...(await original<object>()), VERSION: '0.14.0' }));

function editFile(shapes: readonly (readonly ShapeWord[])[], edit: (file: ReturnType<typeof JSON.parse>) => void) {
  const file = JSON.parse(formatShape(...shapes));
  edit(file);
  return JSON.stringify(file, null, 1);
}

const POINTER = /read "What you must do" in CHANGELOG\.md/;

/** Each step of the changelog by its bold words, and what setup's plan says of it for the account below. */
const STEPS: Readonly<Record<string, RegExp>> = {
  'Delete any command that purges a queue from your notes.': /delete any command that purges a queue/,
  'If you ran `setup --profile` beside exported keys,': POINTER,
  'Let your alarms tolerate a 5xx from the standby.': /the standby of shop now gets a test write/,
  'Decide whether your ECS tasks may restart in a move.': /a move of wiki now restarts the tasks/,
  "If your code puts each event on both regions' buses,": /a planned move of wiki now enables the new region’s rules/,
  'If your own step or switch registers a database with an RDS Proxy,': /registers a replaced database of wiki with/,
  'If Terraform manages a Global Datastore,': POINTER,
  'Tell the people on call about `abort`.': /share a table now stay together: blog, app3/,
  'Write the runbooks again.': /run npx --no-install muster runbook/,
  'Update scripts that read `--json`.': POINTER,
  'If a script runs `discover` beside a `muster.yaml`,': POINTER,
  "If a policy limits Muster's roles or your own,": /first allow lambda:GetFunction, events:ListEventBuses/,
  'Deploy each `Access-*` before `Muster`,': /deploy Access-444455556666 before Muster/,
};

let cli: CliWorld;
let plan: string;

beforeAll(async () => {
  const shapes: readonly (readonly ShapeWord[])[] = [
    ['replica', 'ecs', 'stop', 'fence'],
    ['no-db', 'lambda', 'table'],
    ['aurora', 'ecs', 'both', 'queue', 'mapping', 'rule', 'default-restart'],
    ['no-db', 'ecs', 'table'],
    ['no-db', 'ecs'],
  ];
  const text = editFile(shapes, (file) => {
    const { shop, blog, wiki, app3, app4 } = file.applications;
    shop.traffic.recordsInStack = true;
    wiki.steps = { ready: { title: 'Proxy', ask: 'Is the database registered?' } };
    app3.data = blog.data;
    file.applications.app4 = JSON.parse(
      JSON.stringify(app4).replaceAll(file.account, '444455556666').replace('Z0EXAMPLE1', 'Z0EXAMPLE2'),
    );
    file.applications.app4.account = { id: '444455556666', externalId: 'muster-of-the-shop' };
    delete file.groups;
  });
  cli = await openCliWorld(() => withoutApplicationNames(parseConfigOrThrow(text)));
  const shop = cli.world.applications[0] ?? expect.unreachable();
  setDatabaseVariables(shop, { DB_HOST: getEndpoint(shop, 'home') });
  completeDeployment(cli.world, cli.config, 'Stop');
  writeFileSync(join(cli.folder, 'muster.yaml'), cli.yaml);

  const { status, out, err } = await cli.muster(['setup', '--no-deploy']);
  expect({ status, err }).toEqual({ status: 3, err: expect.stringContaining('deploy that, or apply a new') });
  plan = out.replace(/\s+/g, ' ');
});
afterAll(async () => cli.close());

test('each step of the changelog has its output', () => {
  const section = /^### What you must do.*?^### /ms.exec(readFileSync('CHANGELOG.md', 'utf8'))?.[0] ?? '';
  const items = section.split('\n- ').slice(1);
  expect(items.map((item) => item.split('**')[1])).toEqual(Object.keys(STEPS));
});

test.each(Object.entries(STEPS))('setup’s plan prints the step: %s', (_, step) => expect(plan).toMatch(step));

test('a deployment of the previous release is not sent to the steps of older ones', () => {
  expect(plan).not.toContain('Upgrade from an older version');
});

test('the plan names the live records that the stack Stop writes', () => {
  expect(plan).toMatch(/IT WRITES THE LIVE RECORDS of shop\.example\.com/);
});

test('before it deploys, setup prints what the new version’s checks find, with their advice', () => {
  expect(plan).toMatch(
    /application shop: the variable DB_HOST of web in us-west-2 names the database .*To do: .*To deploy in/,
  );
});

test('the plan says what its checks leave out', () => {
  expect(plan).toMatch(/leaves out denied reads and other accounts: .*doctor --before-deploy lists them/);
});

test('doctor --before-deploy prints the same steps', async () => {
  const { findings }: DoctorReport = JSON.parse((await cli.muster(['doctor', '--before-deploy', '--json'])).out);
  const steps = findings.filter(({ area }) => area === 'upgrade');
  expect(steps).toHaveLength(8);
  for (const { what } of steps) expect(plan).toContain(what);
});

test.each([
  'https://shop.example.com/healthz?token=Zq8fK2mX9vB4nT7w',
  'https://user:12/secret@shop.example.com/healthz',
])('validate says to rotate the secret in %s', async (url) => {
  writeFileSync(
    join(cli.folder, 'secret.yaml'),
    formatShape(['aurora', 'ecs']).replace('https://shop.example.com/healthz', url),
  );
  const { out } = await cli.muster(['validate', '--config', 'secret.yaml']);
  expect(out).toMatch(/error: .*verify\.healthUrl.*Rotate it/s);
});
