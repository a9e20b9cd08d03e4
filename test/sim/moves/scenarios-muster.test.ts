import { expect, test } from 'vitest';
import { MUSTER_RUNS } from '../expected-runs.ts';
import { getCapacity, playListedScenario, playRows, type Run } from '../runs.ts';

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  planned: (run) => {
    expect(run.result.rpo_s).toBe(0);
    expect(run.result.trueLoss_s).toBe(0);
    // It keeps its capacity for the bake: moving back takes no scale-out.
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 6, orders: 3 });
  },
  declined: (run) => {
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 1, orders: 0 });
  },
  'slack-down-mid-run': (run) => {
    const root = run.world.slack.workspace.messages
      .in(run.world.config.slack.channel)
      .find((message) => message.ts === run.result.channel[0]?.ts);
    const running = (root?.revisions ?? [])
      .map(({ blocks }) => JSON.stringify(blocks))
      .filter((text) => text.includes('*Steps:*'));
    const finished = running.map(finishedSteps);
    expect(finished.length).toBeGreaterThan(4);
    // Every step that the message lists is finished, but for the last.
    expect(finished.at(-1)).toBeGreaterThanOrEqual(listedSteps(running.at(-1) ?? '') - 1);
    expect(finished).toEqual(finished.toSorted((a, b) => a - b));
    const refused = run.world.slack.workspace.calls.filter(
      (call) => call.caller.includes('notify') && call.result !== 'ok',
    );
    expect(refused.length).toBeGreaterThan(0);
  },
  'bot-removed': ({ world, result }) => {
    const { workspace } = world.slack;
    const direct = (user: string) => workspace.messages.in(workspace.directChannel(user).id);
    const [operation] = direct('U0ANA');
    expect(JSON.stringify(operation?.blocks)).toContain(`<#${world.config.slack.channel}>`);
    // The approvers were asked once, and are not asked any more.
    for (const user of ['U0BO', 'U0CHEN']) {
      expect(direct(user).map(({ blocks, revisions }) => [blocks, revisions.length])).toEqual([[[], 2]]);
    }
    const asked_ms = Date.parse(world.operation(result.operation ?? '')?.rounds[0]?.askedAt ?? '');
    const [page] = world.services.sns.published();
    expect(page?.at_ms).toBeLessThan(asked_ms + 60_000);
  },
  'step-lambda-dies': ({ world }) => {
    const died = world.lambda.logs.filter((line) => /Runtime\.ExitError|exited/.test(line.message));
    expect(new Set(died.map((line) => line.functionName)).size).toBeGreaterThan(1);
  },
  'lambda-throttled': ({ world }) => {
    const [id = ''] = world.operationIds();
    const operation = world.operation(id);
    expect(operation?.steps.get('verify')?.outcome).toBe('done');
    const paused = (world.ledger().get(world.streams.op(id)) ?? []).filter(({ event }) => event.type === 'step-paused');
    expect(paused.map(({ event }) => event.by)).toEqual(['step:verify']);
    const [execution] = world.stepFunctions.executions(world.deployment.region);
    const errors = JSON.stringify(execution?.events ?? []);
    expect(errors).toContain('Lambda.TooManyRequestsException');
    expect(errors).toContain('Lambda.ResourceNotFoundException');
  },
  'two-engineers-at-once': ({ world }) => {
    expect(world.stepFunctions.executions(world.deployment.region)).toHaveLength(1);
  },
};

/** Lines of the message that say of a step that it is over. */
const listedSteps = (blocks: string): number => Number(/Step \d+ of (\d+)/.exec(blocks)?.[1] ?? finishedSteps(blocks));
const finishedSteps = (blocks: string): number => (blocks.match(/[✓–?] [A-Z]/g) ?? []).length;

playRows(MUSTER_RUNS, MORE);

test.each(['step-lambda-dies', 'abort-before-no-return'])(
  'the same seed gives a byte-identical simulation result: %s',
  async (scenario) => {
    const [one, two] = [await playListedScenario(scenario, '7'), await playListedScenario(scenario, '7')];
    expect(JSON.stringify(two.result)).toBe(JSON.stringify(one.result));
  },
);
