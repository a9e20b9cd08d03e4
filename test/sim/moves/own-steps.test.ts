import { expect, test } from 'vitest';
import {
  ANA,
  approve,
  askForLiveDrill,
  BO,
  CHEN,
  HOME,
  STANDBY,
  watchFor,
} from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { OWN_QUESTION, OWN_STEP_SCENARIOS, withSteps } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { playListedScenario, playScenario, type Run } from '../runs.ts';
import { expectWay, OWN_WAY } from '../ways-home.ts';

function getStep({ result }: Run, id: string) {
  const step = result.steps.find((one) => one.id === id);
  if (step === undefined) throw new Error(`the step ${id} did not run`);
  return { ...step, endedAt_s: step.endedAt_s ?? Number.POSITIVE_INFINITY };
}
const listCalls = ({ world }: Run): string[] => world.ownCalls.map((call) => `${call.do} ${call.point} ${call.answer}`);
/** Includes the texts before an edit, because a closed question loses its words. */
const readChannel = ({ world }: Run): string =>
  world.slack.workspace.messages
    .in(world.config.slack.channel)
    .flatMap(({ revisions }) => revisions.map(({ text }) => text))
    .join('\n');
const vary = (name: string, change: (scenario: Scenario) => Partial<Scenario>): Promise<Run> => {
  const scenario = OWN_STEP_SCENARIOS.find((one) => one.name === name) as Scenario;
  return playScenario({ ...scenario, ...change(scenario) }, '1');
};

test('each custom step runs at its configured point in a forced promote', async () => {
  const run = await playListedScenario('own-steps');
  expect(run.result.outcome).toBe('succeeded');
  expect(listCalls(run)).toEqual(['run capacity again', 'run capacity again', 'run capacity done', 'run served done']);
  const [first, second] = run.world.ownCalls;
  expect(first).toEqual({
    ...{ version: 1, do: 'run', operation: run.result.operation, application: 'shop', point: 'capacity' },
    ...{ kind: 'promote', from: HOME, to: STANDBY, forced: true, drill: false },
    ...{ at_ms: expect.any(Number), region: STANDBY, answer: 'again' },
  });
  expect(Number(second?.at_ms) - Number(first?.at_ms)).toBeLessThan(10_000);
  const [acted] = run.world.operation(run.result.operation ?? '')?.steps.get('own-capacity')?.acts ?? [];
  expect(Date.parse(acted?.at ?? '')).toBeLessThan(Number(first?.at_ms));
  const ready = getStep(run, 'own-ready');
  expect(ready).toMatchObject({
    title: 'Bank allow-list',
    outcome: 'done',
    detail: expect.stringMatching(/^confirmed by Chen/),
  });
  expect(ready.startedAt_s).toBeGreaterThan(getStep(run, 'promote-database').endedAt_s);
  expect(getStep(run, 'early-traffic').outcome).toBe('not-needed');
  expect(getStep(run, 'switch-traffic').startedAt_s).toBeGreaterThan(ready.endedAt_s);
  expect(getStep(run, 'own-served').startedAt_s).toBeGreaterThan(getStep(run, 'verify').endedAt_s);
  expect(readChannel(run)).toMatch(/"Bank allow-list" asks: Has the bank opened the new addresses\? • Confirm/);
});

test('a custom step’s failed function is called again only after Retry', async () => {
  const run = await playListedScenario('own-step-fails');
  expect(run.result.outcome).toBe('succeeded');
  expect(listCalls(run).slice(1, -1)).toEqual(['run ready failed', 'run ready throws', 'run ready done']);
  expect(run.world.operation(run.result.operation ?? '')?.steps.get('own-ready')?.retryCount).toBe(2);
  expect(readChannel(run)).toContain('shop-dns threw: the token has expired');
});

test('a custom step pauses at its time limit if its function never responds', async () => {
  const run = await playListedScenario('own-step-silent');
  expect([run.result.outcome, getStep(run, 'own-ready').outcome]).toEqual(['succeeded', 'skipped']);
  expect(readChannel(run)).toMatch(/not finished after 3 min: shop-dns in us-west-2: no answer/);
});

test('aborting a planned move undoes its custom `capacity` step', async () => {
  const run = await playListedScenario('own-step-undone');
  expect([run.result.outcome, run.result.world.writerRegion]).toEqual(['aborted', HOME]);
  expect(listCalls(run)).toEqual(['run capacity again', 'run capacity failed', 'undo capacity done']);
  expect(readChannel(run)).toMatch(/Rolled back: .*function shop-pods in us-west-2: undone/);
});

test('a custom step’s failed undo is reported and retried', async () => {
  const run = await playListedScenario('own-step-undone-later');
  expect(listCalls(run).slice(1)).toEqual(['undo capacity failed', 'undo capacity again', 'undo capacity done']);
  expect(readChannel(run)).toMatch(/NOT rolled back.* function shop-pods .*the provider refused/);
});

test('an abort waits for a running custom step before it undoes the step', async () => {
  const run = await vary('own-step-undone', ({ people }) => ({
    changes: { ownAnswers: { capacity: ['silent'] } },
    people: async (world, script) => {
      await people(world, script);
      await watchFor(world, 'the call', () => world.ownCalls.length > 0);
      await world.client.command(CHEN, world.config.slack.channel, '/dr abort shop');
    },
  }));
  expect(listCalls(run)).toEqual(['run capacity silent', 'undo capacity done']);
  const [call, undo] = run.world.ownCalls;
  expect(Number(undo?.at_ms) - Number(call?.at_ms)).toBeGreaterThan(30_000);
});

test('users see the maintenance page until the custom `ready` step is done', async () => {
  const run = await playListedScenario('own-step-page');
  const ready = getStep(run, 'own-ready');
  expect(run.result.outcome).toBe('succeeded');
  expect(run.result.page?.from_s).toBeLessThan(ready.startedAt_s);
  expect(run.result.page?.to_s).toBeGreaterThan(ready.endedAt_s);
});

test('a failback invokes the custom steps’ functions in the home region', async () => {
  const run = await playListedScenario(OWN_WAY.scenario);
  expectWay(OWN_WAY, run);
  const calls = run.world.ownCalls.filter(({ kind }) => kind === 'failback');
  expect(calls).toMatchObject(
    ['capacity', 'ready', 'served'].map((point) => ({ point, region: HOME, to: HOME, forced: false })),
  );
});

test('a custom step’s function is called again if Muster crashed before recording the result', async () => {
  const run = await vary('own-step-fails', ({ disaster }) => ({
    changes: {},
    atOwnPause: 'skip',
    disaster: (world) => {
      disaster?.(world);
      world.lambda.refuse(STANDBY, 'shop-status', 'missing');
      world.onEffect.push(({ action, caller }) => {
        const isFirst = action === 'Invoke' && caller.name === 'muster-step-own-ready' && world.ownCalls.length === 2;
        if (isFirst) world.lambda.find(STANDBY, caller.name)?.crash();
      });
    },
  }));
  const [first, second, ...more] = run.world.ownCalls.filter(({ point }) => point === 'ready');
  expect([{ ...second, at_ms: 0 }, more]).toEqual([{ ...first, at_ms: 0 }, []]);
  expect([run.result.outcome, getStep(run, 'own-served').outcome]).toEqual(['succeeded', 'skipped']);
  expect(readChannel(run)).toMatch(/Status page.* is paused\. Cause at .*: shop-status in us-west-2: .*not found/);
});

test('an unanswered manual step at `served` ends as unconfirmed after 30 minutes', async () => {
  const run = await vary('own-step-undone', () => ({
    config: withSteps({
      capacity: { title: 'Pods', function: 'pods', on: ['promote'], within_minutes: 1 },
      served: OWN_QUESTION,
    }),
    changes: { ownAnswers: { served: ['silent'] } },
    atOwnPause: 'retry',
    people: async (world, script) => {
      await askForLiveDrill(script, world.person(ANA), STANDBY, 'practice');
      await approve(script, world.person(BO));
    },
  }));
  expect(run.world.ownCalls).toMatchObject([{ drill: true, forced: false }]);
  const { outcome, startedAt_s, endedAt_s } = getStep(run, 'own-served');
  expect([run.result.outcome, outcome, Math.floor((endedAt_s - startedAt_s) / 120)]).toEqual([
    'succeeded',
    'unconfirmed',
    15,
  ]);
});
