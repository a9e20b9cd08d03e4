import { describe, expect, test } from 'vitest';
import { parseOperationKind } from '../../../core/base/kinds.ts';
import { addToDrillResults, NO_DRILL_RESULTS } from '../../../core/evidence/drill-results.ts';
import { listDrillChecks } from '../../../core/flows/drill-checks.ts';
import { listDrillLeftovers } from '../../../core/flows/drill-leftovers.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findFindingsMessage, foldFindings } from '../../../core/report/findings/fold.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { DRILL_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { offers } from '../../../sandbox/rehearsal/seen.ts';
import { countCalls, getCapacity, playListedScenario, playScenario, type Run } from '../runs.ts';

const drillOf = ({ world, result }: Run): Operation => {
  const operation = world.operation(result.operation ?? '');
  if (operation === undefined) throw new Error('the run has no rehearsal');
  return operation;
};
/** Whether the zone still has the test record: the last change of it that Route 53 took made it. */
const isLed = ({ world }: Run): boolean => {
  const taken = world.calls.filter(({ action, outcome }) => action === 'ChangeResourceRecordSets' && outcome === 'ok');
  expect(taken.length).toBeGreaterThan(1);
  return JSON.stringify(taken.at(-1)?.input).includes('"CREATE"');
};

describe('a drill', () => {
  test('a drill of a healthy standby passes and restores the idle capacity', async () => {
    const run = await playListedScenario('rehearsal');
    const drill = drillOf(run);
    expect(run.result.outcome).toBe('succeeded');
    expect(new Set(listDrillChecks(drill).map(({ result }) => result))).toEqual(new Set(['pass']));
    expect(listDrillChecks(drill).length).toBeGreaterThan(10);
    expect([isLed(run), listDrillLeftovers(drill), getCapacity(run, 'us-west-2')]).toEqual([
      false,
      [],
      { web: 1, orders: 0 },
    ]);
    expect(run.result.world.trafficRegion).toBe('us-east-1');
  });

  test.each([
    ['passes with a warning', undefined, 'succeeded', /No check failed, but 1 of \d+ gave a warning.*needsWriter/],
    ['fails by its smoke test if the standby is broken', { status: 503 }, 'failed', /checks failed.*front-page/],
  ])('with `needsWriter: true`, a drill %s', async (_, fault, outcome, words) => {
    const weekly = DRILL_SCENARIOS.find(({ name }) => name === 'rehearsal');
    if (weekly === undefined) throw new Error('there is no scenario rehearsal');
    const run = await playScenario(
      {
        ...weekly,
        changes: { writesThrough: 'own-cluster' },
        config: (config) => changeShop(config, (shop) => ({ ...shop, verify: { ...shop.verify, needsWriter: true } })),
        people: (world, script) => {
          world.applications.find(({ name }) => name === 'shop')?.application.fail('us-west-2', fault);
          return weekly.people(world, script);
        },
      },
      '1',
    );
    const { result, world } = run;
    expect(addToDrillResults(NO_DRILL_RESULTS, drillOf(run)).lastStarted !== undefined).toBe(outcome === 'succeeded');
    const root = world.slack.workspace.messages.in(world.config.slack.channel).find(({ ts }) => ts === result.message);
    expect(result.outcome).toBe(outcome);
    expect(JSON.stringify(root?.blocks)).toMatch(words);
  });

  test('a drill’s report lists its checks and says that the database did not move', async () => {
    const { world } = await playListedScenario('rehearsal');
    const files = world.slack.workspace.messages.in(world.config.slack.channel).flatMap((message) => message.files);
    const page = new TextDecoder().decode(files.find(({ name }) => name.endsWith('.md'))?.content);
    expect(page).toContain('- **Database:** not moved');
    expect(page.match(/writesThrough: cluster/g)).toHaveLength(1);
    expect(page).toMatch(/\| cluster shop-usw2 \| pass \|/);
  });

  test('a drill’s failed smoke test creates a finding that can be assigned and closed', async () => {
    const run = await playListedScenario('smoke-test-fails');
    const { streams, slack } = run.world;
    const events = (run.world.ledger().get(streams.drill('shop')) ?? []).map(({ event }) => event);
    expect(foldFindings(events)).toEqual([
      expect.objectContaining({
        what: expect.stringContaining('basket'),
        owner: 'bo',
        due: expect.stringMatching(/^\d{4}-\d\d-\d\d$/),
        closed: expect.objectContaining({ by: 'bo', how: 'the basket is on the front page again' }),
      }),
    ]);
    const { channel, ts } = findFindingsMessage(events, drillOf(run).id) ?? { channel: '', ts: '' };
    const shown = slack.workspace.messages.in(channel).find((message) => message.ts === ts);
    expect(shown && offers('modal:finding-close')(shown)).toBe(false);
    expect(shown?.thread_ts).toBeDefined();
    const failed = listDrillChecks(drillOf(run)).filter(({ result }) => result === 'fail');
    expect([run.result.outcome, failed.map(({ name }) => name), isLed(run)]).toEqual([
      'failed',
      ['smoke test basket'],
      false,
    ]);
  });

  test('a drill’s failed clean-up is retried until the leftover resource is gone', async () => {
    const run = await playListedScenario('clean-up-fails');
    const events = run.world.ledger().get(run.world.streams.op(drillOf(run).id)) ?? [];
    const told = events.flatMap(({ event }) => (event.type === 'operation-undone' ? [event.data.left.length] : []));
    expect([told[0], told.at(-1), isLed(run)]).toEqual([1, 0, false]);
  });

  test('Muster cleans up after a crashed drill with `mode: drill`', async () => {
    const run = await playListedScenario('drill-crashes');
    const drill = drillOf(run);
    expect([run.app.mode, drill.ended?.outcome, drill.steps.has('clean-up')]).toEqual(['drill', 'failed', false]);
    expect([isLed(run), listDrillLeftovers(drill)]).toEqual([false, []]);
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 1, orders: 0 });
  });

  test('a drill fails with unmeasured checks if its AWS reads time out', async () => {
    const run = await playListedScenario('region-hangs');
    const results = listDrillChecks(drillOf(run)).map(({ step, result }) => `${step} ${result}`);
    expect(results).toEqual(expect.arrayContaining(['test-record not-measured', 'check-database not-measured']));
    expect([run.result.outcome, listDrillLeftovers(drillOf(run))]).toEqual(['failed', []]);
  });

  test('a promote request aborts a running drill immediately', async () => {
    const run = await playListedScenario('promote-during-rehearsal');
    const { world } = run;
    const promote = world.operation(world.operationIds().find((id) => parseOperationKind(id) === 'promote') ?? '');
    const drill = drillOf(run);
    expect([drill.ended?.outcome, promote?.ended?.outcome]).toEqual(['aborted', 'succeeded']);
    expect(drill.ended?.why).toContain(promote?.id);
    const waited_ms = Date.parse(promote?.request.requestedAt ?? '') - Date.parse(drill.ended?.at ?? '');
    expect(waited_ms).toBeGreaterThanOrEqual(0);
    expect(waited_ms).toBeLessThan(3_000);
    expect([run.result.world.writerRegion, countCalls(run, 'CreateRule', 'ok')]).toEqual(['us-west-2', 0]);
  });
});
