import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/config/parse.ts';
import { describeSteps } from '../../../core/flows/describe.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { createTerms, hashTerms } from '../../../core/plan/terms.ts';
import { HELPERS_BASH } from '../../../core/runbook/bash/helpers.ts';
import { renderOwnStepsBash } from '../../../core/runbook/own-steps.ts';
import { buildPlanAndFacts, buildTestConfig, EXAMPLE_YAML, getShop, hashText } from '../fixture.ts';

const withSteps = (steps: object) =>
  buildTestConfig(({ applications }) => void Object.assign(applications.shop, { steps }));
const PODS = { title: 'Pods', function: 'pods' };

test.each([
  ['later: { title: A, function: a }', 'steps.later', /capacity|ready|served|remove/],
  ['ready: { title: A }', 'steps.ready.function', /add 'function' .* or 'ask'/],
  ['ready: { title: A, function: a, ask: B }', 'steps.ready.ask', /one of them/],
  ['ready: { title: A, function: a, within_minutes: 61 }', 'steps.ready.within_minutes', /1 to 60/],
  ['ready: { title: A, function: a, undo: true }', 'steps.ready.undo', /only a function at 'capacity'/],
  ['capacity: { title: A, ask: B, undo: true }', 'steps.capacity.undo', /only a function/],
  ['ready: { title: A, function: a, on: [drill] }', 'steps.ready.on', /'promote' or 'failback'/],
  ['ready: { title: A, function: a, on: [] }', 'steps.ready.on', /or both/],
  [`ready: { title: ${'a'.repeat(41)}, function: a }`, 'steps.ready.title', /at most 40/],
  [`ready: { title: A, ask: ${'a'.repeat(201)} }`, 'steps.ready.ask', /at most 200/],
  ['ready: { title: A, ask: "B\\nC" }', 'steps.ready.ask', /one line/],
  [
    'ready: { title: A, function: "arn:aws:lambda:us-west-2:999988887777:function:a" }',
    'steps.ready.function',
    /account 999988887777/,
  ],
])('rejects an invalid custom step (case %#): %s', (step, key, fix) => {
  const yaml = `account: "111122223333"\n${EXAMPLE_YAML.replace('  shop:\n', `  shop:\n    steps:\n      ${step}\n`)}`;
  const line = yaml.split('\n').indexOf(`      ${step}`) + 1;
  expect(parseConfig(yaml)).toMatchObject({
    failure: [{ line, key: expect.stringContaining(`applications.shop.${key}`), fix: expect.stringMatching(fix) }],
  });
});

test('changing a custom step changes the plan’s hash', () => {
  const files = [
    buildTestConfig(),
    ...[PODS, { ...PODS, function: 'other' }, { ...PODS, undo: true }].map((capacity) => withSteps({ capacity })),
  ];
  const hashes = files.map((file) =>
    hashPlan(
      { ...buildPlanAndFacts().plan, terms: hashTerms(createTerms(file, 'promote', 'shop'), hashText) },
      hashText,
    ),
  );
  expect(new Set(hashes).size).toBe(files.length);
  expect(getShop()).not.toHaveProperty('steps');
});

test('a plan lists the applicable custom steps by title in execution order', () => {
  const app = getShop(
    withSteps({ capacity: PODS, ready: { title: 'Bank', ask: 'Open?' }, served: { ...PODS, on: ['failback'] } }),
  );
  const titles = describeSteps(buildPlanAndFacts('healthy').plan, app).flatMap(({ step, description }) =>
    description.applies ? [step.title] : [],
  );
  expect(titles.join(', ')).toMatch(
    /Scale out, Pods, .*Promote the database, Bank, Move the traffic, Verify from outside, Write/,
  );
});

test('a runbook script prints each custom step and waits for confirmation', () => {
  const app = getShop(withSteps({ capacity: PODS, ready: { title: "It's $(ours)", ask: 'Is `it` open?' } }));
  const run = (script: string, input = '') => spawnSync('bash', ['-c', script], { input, encoding: 'utf8' });
  const script = `${HELPERS_BASH}\n${renderOwnStepsBash('shop', app, 'standby')}\nMETHOD=failover; run_own_served; run_own_capacity; run_own_ready`;
  const { status, stdout } = run(script, 'yes\nno\n');
  expect([status, stdout]).toEqual([1, expect.stringContaining("== It's $(ours)\n# Is `it` open?\n")]);
  const [command] = /^aws lambda invoke --region us-west-2 --function-name pods .*$/m.exec(stdout) ?? [];
  const event = run(`aws() { cat "\${8#fileb://}"; }; ${command}`).stdout;
  expect(JSON.parse(event)).toMatchObject({
    do: 'run',
    point: 'capacity',
    forced: true,
    operation: expect.stringMatching(/by-hand-\d{8}/),
  });
});
