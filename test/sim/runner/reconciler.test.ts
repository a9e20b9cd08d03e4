import { describe, expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { describeChainFault } from '../../../core/ledger/stored.ts';
import { ANA, approve, askForPromote, BO, CHEN, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { stopExecution } from '../../../sandbox/rehearsal/scenarios/reconciler.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { approveBy, askedFor } from '../pending.ts';
import { getNewestOperationId, listStreamEvents, type Stage, setStage } from '../world.ts';

const REASON = 'us-east-1 does not answer';

const of = <T extends LedgerEvent['type']>(world: World, operation: string, type: T) =>
  listStreamEvents(world, world.streams.op(operation)).filter(
    (event): event is Extract<LedgerEvent, { type: T }> => event.type === type,
  );

const channel = (stage: Stage): readonly string[] =>
  stage.world.slack.workspace.messages
    .in(stage.config.slack.channel)
    .filter((message) => message.ephemeralFor === undefined)
    .map((message) => message.text);

const secondsBetween = (from: string | undefined, to: string | undefined): number =>
  (Date.parse(to ?? '') - Date.parse(from ?? '')) / 1000;

const standbyWeb = (world: World): number | undefined => world.services.ecs.desired(STANDBY, 'service/shop/web');

describe('an execution that is stopped by hand before anything moved', () => {
  async function stopped(stage: Stage): Promise<{ operation: string; at: string }> {
    stage.world.lose(HOME);
    const { operation } = await askedFor(stage);
    expect(standbyWeb(stage.world)).toBe(6);
    await stage.pass(130);
    const at = new Date(stage.world.clock.now_ms()).toISOString();
    await stage.play(() => stopExecution(stage.world));
    await stage.until(() => of(stage.world, operation, 'operation-ended').length > 0, 300);
    await stage.until(() => of(stage.world, operation, 'operation-undone').length > 0, 120);
    // Home is lost, so the tasks stay for a move by hand.
    expect(standbyWeb(stage.world)).toBe(6);
    return { operation, at };
  }

  test('a manually stopped execution releases the application’s lock within seconds', {
    tags: 'core',
  }, async () => {
    const stage = await setStage('released');
    const { operation, at } = await stopped(stage);
    const [end] = of(stage.world, operation, 'operation-ended');
    expect(secondsBetween(at, end?.at)).toBeLessThan(15);
    expect(end?.data).toMatchObject({
      outcome: 'failed',
      why: expect.stringMatching(/ABORTED.*Console/),
    });
    await stage.pass(10);
    expect(channel(stage)[0]).toContain('/dr promote shop');
    await stage.play(() => askForPromote(stage.script, stage.world.person(ANA), { reason: 'once more' }));
    expect(getNewestOperationId(stage.world)).not.toBe(operation);
  });

  test('a stopped execution releases its lock within two minutes if the EventBridge event is lost', async () => {
    const stage = await setStage('lost-event');
    // Best effort: "may not be delivered" (Step Functions Developer Guide, EventBridge).
    stage.world.environment.fix('eventbridge.delivery', Number.POSITIVE_INFINITY);
    const { operation, at } = await stopped(stage);
    const [end, ...more] = of(stage.world, operation, 'operation-ended');
    expect(more).toEqual([]);
    expect(secondsBetween(at, end?.at)).toBeGreaterThan(0);
    expect(secondsBetween(at, end?.at)).toBeLessThan(125);
  });
});

test('the reconciler starts a request’s execution if StartExecution had failed', async () => {
  const stage = await setStage('revived');
  const { world } = stage;
  world.lose(HOME);
  let failing = true;
  world.rules.push((at) =>
    failing && at.action === 'StartExecution'
      ? { kind: 'error', latency_ms: 20, code: 'InternalServerError', message: 'try again', status: 500 }
      : undefined,
  );
  await stage.play(() => askForPromote(stage.script, world.person(ANA), { reason: REASON }).catch(() => undefined));
  const operation = getNewestOperationId(world);
  expect(of(world, operation, 'operation-requested')).toHaveLength(1);
  expect(world.stepFunctions.executions(STANDBY)).toEqual([]);
  // Slack has its answer before the function has given up: its last try must not be the one that works.
  await stage.until(() => world.calls.filter(({ action }) => action === 'StartExecution').length === 4, 60);
  failing = false;
  await stage.until(() => of(world, operation, 'operation-revived').length > 0, 300);
  await stage.play(() => approve(stage.script, world.person(BO)));
  await stage.until(() => world.operation(operation)?.ended !== undefined, 3600);
  expect(world.operation(operation)?.ended?.outcome).toBe('succeeded');
  expect(world.stepFunctions.executions(STANDBY).map((one) => one.name)).toEqual([operation]);
});

describe('an event that Lambda could not deliver', () => {
  test('a slash command whose function crashed is reported in the channel', async () => {
    const stage = await setStage('undelivered');
    const { world } = stage;
    world.lambda.killNext(STANDBY, 'muster-command', { afterCalls: 1 });
    await stage.play(() => world.person(BO).type('/dr status shop'));
    await stage.pass(30);
    expect(channel(stage)).toEqual([expect.stringMatching(/<@U0BO>.*\/dr status shop/)]);
  });

  test('a button click is reported in the channel if the approve function crashes twice', async () => {
    const stage = await setStage('undelivered-click');
    const { world } = stage;
    const pending = await askedFor(stage);
    const { operation } = pending;
    const root = pending.request();
    const before = channel(stage).length;
    for (const afterCalls of [1, 1]) world.lambda.killNext(STANDBY, 'muster-approve', { afterCalls });
    await stage.play(() => world.person(BO).click('approve'));
    await stage.pass(90);
    expect(channel(stage).slice(before)).toEqual([expect.stringMatching(/<@U0BO>.*approve/)]);
    expect(listStreamEvents(world, world.streams.vote(operation))).toEqual([]);
    // Lambda delivers nothing again after that; the person does, and the vote counts.
    world.slack.workspace.views.clear(BO);
    await approveBy(pending, BO, root);
    await stage.pass(10);
    expect(world.operation(operation)?.rounds[0]?.decision?.by).toEqual(['ana', 'bo']);
  });

  test('an undelivered event with an invalid Slack signature is not reported in the channel', async () => {
    const stage = await setStage('forged');
    const signed = { body: 'command=%2Fdr&text=promote+shop&user_id=U0ANA', timestamp: '1', signature: 'v0=00' };
    stage.world.lambda.invokeAsync(STANDBY, 'muster-command', { kind: 'command', signed });
    await stage.pass(90);
    expect(stage.world.lambda.logs.map((line) => line.functionName)).toContain('muster-undelivered');
    expect(channel(stage)).toEqual([]);
  });
});

test('an operation’s Slack message is brought up to date after a two-hour Slack outage', async () => {
  const stage = await setStage('slack-away');
  const { world } = stage;
  world.lose(HOME);
  const { operation } = await askedFor(stage);
  await stage.play(() => approve(stage.script, world.person(BO)));
  const now_ms = world.clock.now_ms();
  world.slack.faults.down(now_ms + 5_000, now_ms + 2 * 3_600_000, '503');
  await stage.pass(2 * 3600 - 60);
  expect(world.operation(operation)?.ended?.outcome).toBe('succeeded');
  expect(channel(stage)[0]).not.toMatch(/^DONE/);
  await stage.until(() => channel(stage)[0]?.startsWith('DONE') === true, 300);
});

describe('slack.approverGroup', () => {
  const narrowed = (seed: string): Promise<Stage> =>
    setStage(seed, (config) => ({ ...config, slack: { ...config.slack, approverGroup: 'S0ONCALL' } }));

  test('only approvers who are in slack.approverGroup can approve', async () => {
    const stage = await narrowed('group');
    stage.world.lose(HOME);
    const pending = await askedFor(stage);
    const chen = await approveBy(pending, CHEN);
    expect(JSON.stringify(chen)).toMatch(refusalOf('not-in-group', { group: 'S0ONCALL' }));
    expect(stage.world.operation(pending.operation)?.rounds[0]?.votes).toEqual([]);
    await approveBy(pending, BO);
    await stage.until(() => stage.world.operation(pending.operation)?.rounds[0]?.decision?.outcome === 'approved', 60);
  });

  test('no approval counts if slack.approverGroup cannot be looked up', async () => {
    const stage = await narrowed('group-unpaid');
    Object.assign(stage.world.slack.workspace.spec, { plan: 'free' });
    stage.world.lose(HOME);
    const pending = await askedFor(stage);
    expect(stage.world.operation(pending.operation)?.request.notCountedReason).toEqual(expect.any(String));
    const bo = await approveBy(pending, BO);
    expect(JSON.stringify(bo)).toMatch(/slack\.approverGroup.*npx --no-install muster/);
    expect(stage.world.operation(pending.operation)?.rounds[0]?.votes).toEqual([]);
  });
});

test('paging on-call is retried once a minute while SNS fails', async () => {
  const stage = await setStage('page-fails');
  const { world } = stage;
  world.lose(HOME);
  world.rules.push((at) =>
    at.service === 'sns'
      ? { kind: 'error', latency_ms: 20, code: 'InternalErrorException', message: 'no', status: 500 }
      : undefined,
  );
  const { operation } = await askedFor(stage);
  await stage.pass(5 * 60);
  expect(of(world, operation, 'approval-paged')).toHaveLength(1);
  expect(of(world, operation, 'approval-page-failed')).toHaveLength(2);
  expect(world.services.sns.published()).toEqual([]);
  for (const records of world.ledger().values()) expect(describeChainFault(records)).toBeUndefined();
});
