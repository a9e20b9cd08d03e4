import { describe, expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { ANA, HOME, promoteByTwo, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { apisFailInPart } from '../../../sandbox/rehearsal/scenarios/verdict.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { interactionBody, viewSubmission } from '../../../simulator/slack/payloads.ts';
import { VERDICT_RUNS } from '../expected-runs.ts';
import { filled, submit } from '../pending.ts';
import { expectUnchanged, post, signed } from '../requests.ts';
import { overlaps, playListedScenario, playRows, playScenario, type Run } from '../runs.ts';
import { getNewestOperationId, listStreamEvents, type Stage, setStage } from '../world.ts';

const eventsIn = ({ world, result }: Run): readonly LedgerEvent[] =>
  (world.ledger().get(world.streams.op(result.operation ?? '')) ?? []).map(({ event }) => event);

/** What the dialog proposed after each look: method, verdict, and in how many looks. */
const proposals = (run: Run): readonly string[] =>
  eventsIn(run).flatMap((event) => {
    if (event.type !== 'operation-drafted' && event.type !== 'draft-seen-again') return [];
    const [first] = event.data.choices;
    return [`${first?.plan.database.method} ${first?.facts.verdict} ${first?.facts.home?.lookedAt.length}`];
  });
/** What people who approved were told of home: each part that is not well, since when. */
const failed = ({ world, result }: Run): readonly string[] =>
  (world.operation(result.operation ?? '')?.facts.home?.parts ?? []).flatMap(({ part, verdict, says, since }) =>
    verdict === 'healthy' ? [] : [`${part} ${verdict} ${since === null ? '' : 'since then'}: ${says}`],
  );

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'burst-of-three-seconds': (run) => {
    expect(proposals(run)).toEqual(['failover lost 1', 'switchover impaired 2', 'switchover healthy 3']);
    expect(run.result.trueLoss_s).toBe(0);
  },
  'slow-cpu': (run) => expect(proposals(run)).toEqual(['switchover healthy 1', 'switchover healthy 2']),
  'slow-lag': (run) => {
    const bounds = eventsIn(run).flatMap((event) =>
      event.type === 'operation-drafted' || event.type === 'draft-seen-again'
        ? event.data.choices[0]?.facts.expectedLoss_s.known
        : [],
    );
    expect(bounds).toEqual([false, true]);
    expect(run.world.operation(run.result.operation ?? '')?.rounds[0]?.plan.maxLoss_s).toEqual(expect.any(Number));
  },
  'front-door-503-database-healthy': (run) => {
    expect(proposals(run)).toEqual(['switchover impaired 1', 'switchover impaired 2']);
    expect(failed(run)).toEqual([expect.stringMatching(/^frontDoor impaired .*503/)]);
    expect(run.result.trueLoss_s).toBe(0);
  },
  'apis-fail-in-part': (run) => {
    expect(proposals(run).at(-1)).toMatch(/^switchover impaired/);
    expect(failed(run).join()).toMatch(/^controlPlane impaired .*ECS/);
    expect(run.result.trueLoss_s).toBe(0);
  },
};

describe('partial failures of the home region', () => {
  playRows(VERDICT_RUNS, MORE, (run) => expect(overlaps(run)).toEqual([]));
});

test('in a partial API outage, Muster proposes a switchover at once if RDS responds', async () => {
  expect(proposals(await playListedScenario('apis-fail-in-part', '2'))[0]).toBe('switchover impaired 1');
});

test('Muster changes its proposal from failover to switchover if RDS fails only the first check', async () => {
  const disaster: typeof apisFailInPart.disaster = (world) => {
    apisFailInPart.disaster?.(world);
    const isDrafted = (): boolean =>
      [...world.ledger().values()].flat().some(({ event }) => event.type === 'operation-drafted');
    failCalls(world, { region: HOME, service: 'rds', how: '500', isHit: () => !isDrafted() }, 'first-look');
  };
  const run = await playScenario({ ...apisFailInPart, disaster }, '1');
  expect(proposals(run).join()).toMatch(/^failover impaired 1(,switchover impaired \d){2,3}$/);
});

test('Muster proposes not to move if only home’s AWS APIs are down', async () => {
  const run = await playListedScenario('only-apis-dead');
  expect(run.result.outcome).toBe('declined');
  expect(proposals(run)).toEqual(['failover impaired 1', 'failover impaired 2']);
  expect(eventsIn(run).map(({ type }) => type)).toEqual(['operation-drafted', 'draft-seen-again']);
  const [drafted] = eventsIn(run);
  expect(drafted?.type === 'operation-drafted' && drafted.data.choices[0]?.facts.stay).toEqual(expect.any(String));
  expect(run.result.world).toMatchObject({ writerRegion: 'us-east-1', trafficRegion: 'us-east-1' });
  expect(run.result.channel).toEqual([]);
});

test('a promote pauses before it moves anything if the standby returns 503', async () => {
  const run = await playListedScenario('standby-fails');
  expect(run.result.outcome).toBe('aborted');
  expect(eventsIn(run).filter(({ type }) => type === 'step-paused')).toMatchObject([
    { data: { isGate: true, why: expect.stringContaining('fails in us-west-2: 0 of 10 checks pass (HTTP 503)') } },
  ]);
  expect(run.result.world).toMatchObject({ writerRegion: 'us-east-1', trafficRegion: 'us-east-1' });
});

test('a promote pauses and pages on-call if the standby cannot get enough capacity', async () => {
  const run = await playListedScenario('standby-short-of-capacity');
  const events = eventsIn(run);
  const { steps, notes = [] } = run.world.operation(run.result.operation ?? '') ?? {};
  const pauses = events.filter(({ type }) => type === 'step-paused');
  expect(pauses).toMatchObject([
    { data: { isStalled: true, why: expect.stringContaining('Capacity is unavailable') } },
  ]);
  expect(Date.parse(pauses[0]?.at ?? '') - Date.parse(steps?.get('promote-database')?.endedAt ?? '')).toBeLessThan(
    130_000,
  );
  expect(notes.map(({ note }) => note)).toEqual(
    expect.arrayContaining([{ kind: 'stall-paged' }, { kind: 'capacity-reached', service: 'web', running: 6 }]),
  );
  const [root] = run.world.slack.workspace.messages.in(run.world.config.slack.channel);
  const namesOpenTask = root?.revisions.map(({ blocks }) =>
    /keeps trying to [^.]*bring web[^.]* to full capacity/.test(JSON.stringify(blocks)),
  );
  expect([run.result.outcome, namesOpenTask?.includes(true), namesOpenTask?.at(-1)]).toEqual([
    'succeeded',
    true,
    false,
  ]);
});

test('monitoring posts one alert about a failing standby and edits it on recovery', async () => {
  const { world, pass } = await setStage('verdict/standby', undefined, [], {
    start_ms: Date.UTC(2026, 10, 20, 3),
    isWatched: true,
  });
  const listTold = () => (world.ledger().get(world.streams.watch('shop/standby')) ?? []).map(({ event }) => event.data);
  await pass(90);
  world.applications[0]?.fail(STANDBY, { status: 503 });
  await pass(120);
  expect(listTold()).toEqual([]);
  await pass(300);
  world.applications[0]?.fail(STANDBY, undefined);
  await pass(720);
  const [first] = listTold();
  expect(listTold()).toEqual([
    { ...first, isOver: false },
    { ...first, isOver: false, hasPassedSince: true },
    { ...first, isOver: true },
  ]);
});

test('after a planned move, the status shows home as the replica, with its lag', async () => {
  const stage = await setStage('verdict/lag');
  const { world, script } = stage;
  await stage.play(() => promoteByTwo(world, script, { reason: 'maintenance' }));
  await stage.pass(20 * 60);
  await stage.play(() => world.person(ANA).type('/dr status shop'));
  await stage.pass(5);
  const said = JSON.stringify(world.slack.workspace.messages.in(world.config.slack.channel));
  expect(said).toMatch(/\*us-east-1\* \(home\): replica [\d.]+ m?s behind,/);
});

describe('the dialog of a forced promote', () => {
  const RIGHT = { region: STANDBY, reason: 'us-east-1 does not answer' };
  const types = ({ world }: Stage) =>
    listStreamEvents(world, world.streams.op(getNewestOperationId(world))).map(({ type }) => type);
  const dialog = ({ world }: Stage) => world.slack.workspace.views.top(ANA);

  /** Home is lost, and Ana sees the plan of the first look. */
  async function open(seed: string): Promise<Stage> {
    const stage = await setStage(`verdict/${seed}`);
    const { world } = stage;
    world.lose(HOME);
    await stage.play(() => world.client.command(ANA, world.config.slack.channel, '/dr promote shop'));
    await stage.until(() => JSON.stringify(dialog(stage)?.content ?? '').includes(STANDBY), 60);
    return stage;
  }

  test('a forced promote cannot be submitted until a second check confirms that home is down', async () => {
    const stage = await open('fast');
    const waiting = JSON.stringify(dialog(stage)?.content);
    expect(waiting).toContain('us-east-1: no answer yet, checking again');
    expect(waiting).not.toMatch(/by force|proposed|Data loss/);
    const early = signed(
      stage.world,
      interactionBody(viewSubmission(filled(stage.world, ANA, RIGHT), stage.world.slack.workspace)),
    );
    const { errors } = JSON.parse(new TextDecoder().decode((await post(stage, early)).body));
    expect(errors.region).toMatch(refusalOf('seen-once'));
    await stage.pass(12);
    expect(JSON.stringify(dialog(stage)?.content)).toMatch(/^(?!.*has changed).*by force/);
    expect(types(stage)).not.toContain('operation-requested');
    await submit(stage, ANA, RIGHT);
    expect(types(stage).slice(0, 3)).toEqual(['operation-drafted', 'draft-seen-again', 'operation-requested']);
  });

  test('submitting an outdated promote dialog shows the new plan and keeps the typed reason', async () => {
    const stage = await open('replaced');
    const { world } = stage;
    const old = filled(world, ANA, RIGHT);
    world.wake(HOME);
    await stage.pass(60);
    const request = signed(world, interactionBody(viewSubmission(old, world.slack.workspace)));
    const answer = await expectUnchanged(stage, () => post(stage, request));
    const { response_action, view } = JSON.parse(new TextDecoder().decode(answer.body));
    expect(response_action).toBe('update');
    expect(JSON.stringify(view)).toContain('Switchover');
    expect(JSON.stringify(view)).toContain(`"initial_value":"${RIGHT.reason}"`);
  });
});
