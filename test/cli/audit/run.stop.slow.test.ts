import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { type AuditSource, runAudit } from '../../../cli/audit/run.ts';
import { addTypicalParts, QUEUES } from '../../sim/compute/typical-application.ts';
import { formatShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { removeGuardAfterEach, serve, stubEnvironment } from '../audit-servers.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

// These tests audit in their own process.
vi.mock('../../../scripts/build-cli.ts', () => ({ buildCli: async () => '' }));
removeGuardAfterEach();

const pair = { home: 'us-east-2', standby: 'us-west-2' };

async function openAccount(...words: readonly ShapeWord[]): Promise<CliWorld> {
  const cli = await openCliWorld(() => parse(formatShape([...words, 'record'])), 600_000, {
    mappingSource: 'global-table',
  });
  onTestFinished(cli.close);
  stubEnvironment(cli.environment);
  vi.spyOn(console, 'error').mockReturnValue();
  return cli;
}

async function audit(source: AuditSource = { pair, stateFiles: [] }) {
  const standbyUrls = new Map([['shop', await serve((_, response) => response.writeHead(200).end())]]);
  const result = await runAudit(source, { isPaced: false, standbyUrls });
  if (typeof result === 'number') return expect.unreachable();
  const findings = result.applications.flatMap((app) => app.findings);
  return { ...result, findings: findings.map(({ check, verdict, what }) => `${check} ${verdict}: ${what}`) };
}

test('a listener without room for the fence fails an audit only with a muster.yaml', async () => {
  const cli = await openAccount('replica', 'ecs', 'fence', 'queue');
  expect((await audit()).findings).toEqual([]);

  const { operations } = cli.world.services.elb.service;
  const { DescribeRules } = operations;
  const answer: typeof DescribeRules = (input, call) => {
    const { Rules } = (DescribeRules?.(input, call) ?? {}) as { Rules: object[] };
    return { Rules: [{ ...Rules[0], Priority: '1', IsDefault: false }, ...Rules] };
  };
  Object.assign(operations, { DescribeRules: answer });
  expect(await audit()).toMatchObject({
    verdict: 'ready',
    findings: [expect.stringMatching(/^fence warn: .*priority 1/)],
  });

  const file = join(cli.folder, 'muster.yaml');
  await writeFile(file, cli.yaml);
  expect((await audit({ configFile: file })).findings).toContainEqual(
    expect.stringMatching(/^fence fail: .*priority 1/),
  );
});

test('a stream’s consumer only warns, because a reader without a muster.yaml cannot declare it safe', async () => {
  await openAccount('aurora', 'ecs', 'table', 'mapping');
  expect((await audit()).findings).toEqual([expect.stringMatching(/^stream-workers warn: /)]);
});

test('the audit’s policy lets it find and check an API’s functions', async () => {
  await openAccount('no-db', 'table', 'lambda');
  const { applications, findings, notChecked } = await audit();
  expect(applications[0]?.passed).toContain('functions');
  expect(findings).toEqual([expect.stringMatching(/^discovery unknown: it runs behind API Gateway/)]);
  expect(notChecked.join()).not.toContain('lambda:');
});

test('the audit’s policy has each call that a typical serverless application needs, with and without a file', async () => {
  const cli = await openCliWorld(() => parse(formatShape(['replica', 'lambda', 'rule'])), 600_000, { queues: QUEUES });
  onTestFinished(cli.close);
  addTypicalParts(cli.world);
  stubEnvironment(cli.environment);
  vi.spyOn(console, 'error').mockReturnValue();
  const configFile = join(cli.folder, 'muster.yaml');
  await writeFile(configFile, cli.yaml);

  // The guard refuses any other call, so these are made only if the policy has them.
  const [discovered, withFile] = [await audit(), await audit({ configFile })];
  expect(cli.world.calls.map(({ action }) => action)).toEqual(
    expect.arrayContaining(['DescribeStateMachine', 'ListTargetsByRule', 'GetFunctionConfiguration']),
  );
  expect(discovered.findings).toEqual([expect.stringMatching(/^discovery unknown: it runs behind API Gateway/)]);
  expect(withFile.findings).toContainEqual(expect.stringMatching(/^other-services fail: .*shop-mailer/));
  const notChecked = [discovered, withFile]
    .flatMap((one) => [one, ...one.applications])
    .flatMap((one) => one.notChecked);
  expect(notChecked.join()).not.toMatch(/\b[a-z]+:[A-Z]|read failed/);
});

test('if the functions are denied, the audit names the call, and asks for no key of muster.yaml', async () => {
  const cli = await openAccount('no-db', 'table', 'lambda');
  cli.deny = ({ action }) => action === 'ListFunctions';
  const { applications, findings, notChecked } = await audit();
  expect(findings).toEqual([expect.stringMatching(/^discovery unknown: it runs behind API Gateway/)]);
  expect(notChecked.join()).toContain('no permission for lambda:ListFunctions');
  expect(applications[0]?.notChecked.join()).toContain('they were not read');
});
