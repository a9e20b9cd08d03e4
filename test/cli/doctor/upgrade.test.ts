import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { toDeploymentTarget } from '../../../cli/doctor/doctor.ts';
import { checkUpgrade } from '../../../cli/doctor/upgrade.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { VERSION } from '../../../core/base/version.ts';
import { ELSEWHERE } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { clientError, type FakeAwsAnswer, fakeAws } from '../../lambdas/aws.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';

afterEach(() => vi.restoreAllMocks());

const DENIED = clientError('AccessDeniedException');
const AURORA = buildShape(['aurora', 'ecs']);

const deploy = (Environment: object) => ({
  ListFunctions: {
    Functions: ['muster-slack', 'muster-deploy-guard'].map((FunctionName) => ({ FunctionName, Environment })),
  },
});
const deployVersion = (MUSTER_VERSION?: string) => deploy({ Variables: { MUSTER_VERSION } });

function check(config: Config, aws: Record<string, FakeAwsAnswer> = deployVersion('0.14.0')) {
  fakeAws(aws);
  return checkUpgrade(config, toDeploymentTarget(config));
}
const readSteps = async (...args: Parameters<typeof check>): Promise<string> => JSON.stringify(await check(...args));

test.each<[string, Record<string, FakeAwsAnswer>]>([
  ['a first deployment', { ListFunctions: { Functions: [] } }],
  ['this version', deployVersion(VERSION)],
  ['a newer version', deployVersion('0.100.0')],
  ['variables that cannot be read', deploy({ Error: { ErrorCode: 'AccessDeniedException' } })],
  ['functions that cannot be listed', { ListFunctions: DENIED }],
])('doctor prints no upgrade step for %s', async (_, aws) => {
  expect(await check(AURORA, aws)).toEqual([]);
});

test.each([
  ['0.14.0', false],
  ['0.13.0', true],
  ['0.9.0', true],
  [undefined, true],
])('a deployment of the version %s gets the steps, and is sent to the older ones: %s', async (version, isSent) => {
  const steps = await readSteps(AURORA, deployVersion(version));
  expect(steps).toContain('your runbooks are outdated');
  expect(steps.includes('Upgrade from an older version')).toBe(isSent);
});

test('each section of the changelog that a step names exists', async () => {
  const steps = await check(AURORA, deployVersion('0.13.0'));
  const named = steps.flatMap(({ todo = '' }) => [...todo.matchAll(/"([^"]+)" in CHANGELOG/g)].map(([, one]) => one));
  expect(named).toHaveLength(3);
  for (const heading of named) expect(readFileSync('CHANGELOG.md', 'utf8')).toContain(`# ${heading}\n`);
});

test.each<[string, ShapeWord[], boolean]>([
  ['gets a test write', ['ecs'], true],
  ['gets a test write', ['replica', 'lambda'], true],
  ['gets a test write', ['ecs', 'cold'], true],
  ['gets a test write', ['ecs', 'drill'], false],
  ['gets a test write', ['ecs', 'no-write-url'], false],
  ['gets a test write', ['aurora', 'ecs'], false],
  ['gets a test write', ['no-db', 'ecs', 'table', 'any-region'], false],
  ['restarts the tasks', ['aurora', 'ecs', 'default-restart'], true],
  ['restarts the tasks', ['ecs', 'name', 'default-restart'], true],
  ['restarts the tasks', ['aurora', 'ecs', 'default-restart', 'drill'], false],
  ['restarts the tasks', ['aurora', 'ecs'], false],
  ['restarts the tasks', ['aurora', 'asg', 'default-restart'], false],
  ['restarts the tasks', ['ecs', 'default-restart'], false],
  ['runs twice', ['ecs', 'rule'], true],
  ['runs twice', ['ecs', 'rule', 'drill'], false],
  ['runs twice', ['ecs', 'mapping'], false],
  ['already registered', ['ecs', 'switch'], true],
  ['already registered', ['no-db', 'ecs', 'switch'], false],
  ['already registered', ['ecs'], false],
])('the step "%s" is printed for %j: %s', async (text, words, isPrinted) => {
  expect((await readSteps(buildShape(words))).includes(text)).toBe(isPrinted);
});

test('a file that already restarts its tasks is not told of the new default', async () => {
  const config = changeShop(AURORA, (shop) => ({ ...shop, restartTasks: true }));
  expect(await readSteps(config)).not.toMatch(/restarts the tasks|ecs:/);
});

test('a small file gets only the steps for everyone, and no action that it does not need', async () => {
  const steps = await check(buildShape(['no-db', 'asg', 'observe']));
  expect(steps).toHaveLength(2);
  expect(JSON.stringify(steps)).not.toMatch(/\b(rds|ecs):|events:EnableRule/);
});

test('an application in another account gets its stack named', async () => {
  const config = changeShop(AURORA, (shop) => ({ ...shop, account: ELSEWHERE }));
  expect(await readSteps(config)).toContain(`deploy Access-${ELSEWHERE.id} before Muster`);
});

test('a file with every part gets the IAM actions of the changelog’s table', async () => {
  const config = withEntrances(1)(buildShape(['aurora', 'ecs', 'rule', 'default-restart']));
  const listActions = (text = '') => [...new Set(text.match(/\b[a-z0-9]+:[A-Z]\w+/g))].sort();
  const table = /### New IAM actions\n(.*?)\n\n/s.exec(readFileSync('CHANGELOG.md', 'utf8'))?.[1];
  const step = (await check(config)).find(({ what }) => what.includes('new IAM actions'));
  expect(listActions(table)).toContain('rds:RegisterDBProxyTargets');
  expect(listActions(step?.todo)).toEqual(listActions(table));
});
