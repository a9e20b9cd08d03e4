import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { isPassedDrill } from '../../../core/reminders/open-issues.ts';
import { evaluateCriteria } from '../../../core/report/criteria.ts';
import { foldFindings } from '../../../core/report/findings/fold.ts';
import { HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { planned } from '../../../sandbox/rehearsal/scenarios/basic.ts';
import { listIsolationScenarios, withIsolation } from '../../../sandbox/rehearsal/scenarios/isolation.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { playScenario } from '../runs.ts';
import { setStage } from '../world.ts';

async function play(name: string, change: (scenario: Scenario) => Partial<Scenario> = () => ({})) {
  const scenario = listIsolationScenarios('shop').find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  const { result, world, config, app } = await playScenario({ ...scenario, ...change(scenario) }, '1');
  const operations = world.operationIds().flatMap((id) => world.operation(id) ?? []);
  const [operation] = operations;
  if (operation === undefined) throw new Error('no operation was requested');
  expect([result.outcome, result.violations]).toEqual(['succeeded', []]);
  const experiments = world.services.fis.experiments();
  const ended_ms = Date.parse(operation.steps.get('isolate')?.endedAt ?? '');
  for (const experiment of experiments) expect(experiment.ended_ms).toBeLessThanOrEqual(ended_ms);
  const events = (world.ledger().get(world.streams.drill('shop')) ?? []).map(({ event }) => event);
  return {
    ...{ result, world, operation, experiments },
    changes: result.calls.flatMap(({ service, action }) =>
      service === 'fis' && action !== 'GetExperiment' ? action : [],
    ),
    criterion: evaluateCriteria(operation, app).at(-1),
    findings: foldFindings(events).map(({ what }) => what),
    passed: operations.map((one) => isPassedDrill(one, config)),
  };
}

test('an isolation drill passes if the standby works while cut off from home', async () => {
  const { result, world, operation, experiments, changes, criterion, findings, passed } = await play('isolated');
  expect([result.isolation, changes]).toEqual([{ result: 'passed', failed_s: 0 }, ['StartExperiment']]);
  expect(experiments).toMatchObject([{ clientToken: operation.id, status: 'completed' }]);
  expect([criterion?.verdict, findings, passed]).toEqual(['met', [], [true]]);
  const slack = JSON.stringify(world.slack.workspace.messages.in(world.config.slack.channel));
  expect(slack).toContain('Then us-west-2 is cut off from us-east-1 for 5 minutes.');
  expect(slack).toContain(`aws fis stop-experiment --region us-west-2 --id ${experiments[0]?.id}`);
});

test('an isolation drill stops within a minute if the application depends on home', async () => {
  const { result, changes, findings, experiments, passed } = await play('isolated-needs-home', ({ people }) => ({
    people: async (world, script) => {
      await people(world, script);
      const back = {
        command: 'failback',
        isLiveDrill: true,
        application: 'shop',
        region: HOME,
        reason: 'back',
      } as const;
      await script.pause(60, 60);
      expect(await teamOf(world.config).move(world, script, back)).toBe(true);
    },
  }));
  expect([changes, passed]).toEqual([
    ['StartExperiment', 'StopExperiment'],
    [false, false],
  ]);
  expect(findings).toContainEqual(expect.stringContaining(`${experiments[0]?.id} is stopped`));
  expect(result.isolation?.result).toBe('stopped');
  expect(result.isolation?.failed_s).toSatisfy((failed_s) => failed_s > 0 && failed_s <= 60);
});

test('a firing alarm makes FIS stop the experiment', async () => {
  const { result, changes, criterion, findings } = await play('isolated-alarm-rings');
  expect([result.isolation?.result, changes, findings.length]).toEqual(['stopped', ['StartExperiment'], 1]);
  expect(criterion).toMatchObject({ verdict: 'missed', how: expect.stringContaining('stop condition') });
});

test('an isolation drill reports "not measured" if FIS refuses the experiment', async () => {
  const { result, experiments, criterion, findings } = await play('isolated-fis-refuses');
  expect([result.isolation, experiments, findings]).toEqual([{ result: 'not-measured', failed_s: 0 }, [], []]);
  expect(criterion).toMatchObject({ verdict: 'not measured', how: expect.stringContaining('quota') });
});

test('the isolation step starts no second FIS experiment when it is retried after a crash', async () => {
  const { result, experiments, changes } = await play('isolated-needs-home', ({ people }) => ({
    people: (world, script) => {
      let isFirst = true;
      world.rules.push(({ action }) => {
        if (action !== 'StartExperiment' || !isFirst) return undefined;
        isFirst = false;
        return { kind: 'effect-then-hang', latency_ms: 50 };
      });
      // The first call only warms the function. The second dies while it waits for FIS.
      for (const plan of [{}, { after_ms: 3_000 }]) world.lambda.killNext(STANDBY, 'muster-step-isolate', plan);
      return people(world, script);
    },
  }));
  expect([result.isolation?.result, experiments.length]).toEqual(['stopped', 1]);
  expect(changes).toEqual(['StartExperiment', 'StartExperiment', 'StopExperiment']);
});

test('a real promote never calls FIS, although isolation is configured', async () => {
  const { result } = await playScenario({ ...planned, config: withIsolation('shop') }, '1');
  expect(result.steps.find(({ id }) => id === 'isolate')?.outcome).toBe('not-needed');
  expect([result.calls.filter(({ service }) => service === 'fis'), result.isolation]).toEqual([[], undefined]);
});

test('a drill that the weekly CI workflow runs does not postpone the drill reminder', async () => {
  const ci = { name: 'CI', slack: [], aws: ['arn:aws:iam::111122223333:user/ci'], approver: false };
  const stage = await setStage('weekly-rehearsal', (config) => ({ ...config, people: { ...config.people, ci } }));
  const type = (person: string, line: string, json = false) =>
    stage.play(() => atTerminal(stage.world, person).type(line, { json, watch: true, answers: { 'Type yes': 'yes' } }));
  const readDrills = async () => JSON.parse((await type('ana', 'status shop', true)).out).applications[0].drills;
  const workflow = parse(readFileSync(new URL('../../../examples/weekly-drill.yaml', import.meta.url), 'utf8'));
  const lines = JSON.stringify(workflow.jobs.drill.steps).match(/(?<=npx --no-install muster )[^"]+/g) ?? [];
  expect(lines).toEqual(['may-deploy shop', 'drill shop weekly']);
  const before = await readDrills();
  for (const line of lines) expect(await type('ci', line)).toMatchObject({ status: 0 });
  expect(await readDrills()).toEqual({ ...before, passedInPipeline: expect.objectContaining({ on: before.today }) });
  expect(await type('ana', 'drill shop practice')).toMatchObject({ status: 0 });
  const practised = await readDrills();
  expect(practised.due > before.due).toBe(true);
  expect(await type('ci', 'drill shop weekly')).toMatchObject({ status: 0 });
  expect(await readDrills()).toEqual({ ...practised, passedInPipeline: expect.objectContaining({ on: before.today }) });
});
