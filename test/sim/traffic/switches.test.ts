import { expect, test } from 'vitest';
import { findLastMove } from '../../../core/operation/moved-traffic.ts';
import { renderRunbook } from '../../../core/runbook/runbook.ts';
import { ANA, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import {
  byAccelerator,
  byTrafficFunction,
  withDatabaseName,
  withFunctionSwitch,
} from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { listSwitchLines } from '../../../sandbox/rehearsal/switches.ts';
import { withReplica } from '../../../sandbox/world/databases.ts';
import { keepAwsLoaded } from '../../warm-aws.ts';
import { hasCli, openTerminal } from '../aws-terminal.ts';
import { countCalls, playListedScenario, type Run } from '../runs.ts';
import { listStreamEvents, setStage } from '../world.ts';

keepAwsLoaded();

function getStep({ result }: Run, id: string) {
  const step = result.steps.find((one) => one.id === id);
  if (step === undefined) throw new Error(`the step ${id} did not run`);
  return { ...step, endedAt_s: step.endedAt_s ?? Number.NaN };
}
const listDialCalls = ({ world }: Run) => world.calls.filter(({ action }) => action === 'UpdateEndpointGroup');
const IN_STANDBY = {
  outcome: 'succeeded',
  world: { writerRegion: STANDBY, trafficRegion: STANDBY, userRegions: [STANDBY] },
};

test('a promote sets the standby’s traffic dial to 100 before it sets home’s to 0', async () => {
  const run = await playListedScenario('accelerator-both-open');
  expect(run.result).toMatchObject(IN_STANDBY);
  expect(listDialCalls(run).map(({ region, input }) => ({ region, ...input }))).toEqual(
    [
      ['6a7b8c9d0e1f', 100],
      ['0a1b2c3d4e5f', 0],
    ].map(([id, TrafficDialPercentage]) => ({
      region: 'us-west-2',
      EndpointGroupArn: expect.stringContaining(`${id}`),
      TrafficDialPercentage,
    })),
  );
  expect(run.result.calls.filter(({ action }) => /ResourceRecordSets$/.test(action))).toEqual([]);
  // The failback names them.
  const promote = run.world.operation(run.result.operation ?? '') ?? expect.unreachable();
  expect(findLastMove([promote])?.switchBefore).toBe(`dial 100 in ${HOME}, dial 100 in ${STANDBY}`);
});

test('a promote waits for a target group that makes the standby’s accelerator endpoint unhealthy', async () => {
  const { result, world, app } = await playListedScenario('accelerator-unhealthy');
  const waits = (world.ledger().get(world.streams.op(result.operation ?? '')) ?? []).flatMap(({ event }) =>
    event.type === 'step-looked' && event.data.says.includes('target group reports') ? event.data.step : [],
  );
  expect([...new Set(waits)]).toEqual(['preflight', 'switch-traffic']);
  expect([result.outcome, result.world.trafficRegion]).toEqual(['succeeded', app.standby]);
});

test('a promote keeps users in the standby after Global Accelerator has failed over by itself', {
  tags: 'core',
}, async () => {
  const run = await playListedScenario('accelerator-ignores-dial');
  expect(run.result).toMatchObject(IN_STANDBY);
  for (const answers of Object.values(run.result.led)) {
    expect(answers.map(({ region }) => region)).toEqual([HOME, STANDBY]);
    expect(answers[1]?.at_s).toBeLessThan(getStep(run, 'promote-database').endedAt_s);
  }
  expect([getStep(run, 'switch-traffic').outcome, listDialCalls(run).length]).toEqual(['done', 2]);
});

test('a promote pauses instead of overwriting a DNS switch that points to neither region', async () => {
  const run = await playListedScenario('name-changed-by-hand');
  expect(run.result).toMatchObject({ ...IN_STANDBY, world: { switches: [{ name: 'db', leadsTo: [STANDBY] }] } });
  const events = listStreamEvents(run.world, run.world.streams.op(run.result.operation ?? ''));
  const stepEvents = events.filter(({ data }) => 'step' in data && data.step === 'set-switches');
  expect(stepEvents.map(({ type }) => type).join()).toMatch(/^step-started,(step-looked,)*step-paused,.*step-acting/);
  expect(JSON.stringify(stepEvents)).toContain('shop-restored.c2example');
  const [change, ...others] = run.result.calls.filter(({ action }) => action === 'ChangeResourceRecordSets');
  expect(others).toEqual([]);
  expect(getStep(run, 'set-switches').endedAt_s - (change?.t_s ?? Number.NaN)).toBeGreaterThanOrEqual(90);
  expect(run.world.operation(run.result.operation ?? '')?.steps.get('early-traffic')).toMatchObject({
    outcome: 'not-needed',
    detail: 'users come after the switches',
  });
});

test('a DNS switch keeps waiting for the Route 53 API beyond the step’s time limit', async () => {
  const run = await playListedScenario('name-api-lost');
  expect(run.result).toMatchObject(IN_STANDBY);
  expect(getStep(run, 'set-switches').endedAt_s).toBeGreaterThan(20 * 60);
  expect(countCalls(run, 'ChangeResourceRecordSets', 'ok')).toBe(1);
  expect(run.world.operation(run.result.operation ?? '')?.facts.warnings?.join()).toContain('db.shop.internal');
  expect(JSON.stringify(run.result.channel)).toMatch(
    /is stuck and needs a decision\W+the Route 53 API does not answer/,
  );
});

test('a promote invokes the custom switch function before the custom traffic function', async () => {
  const run = await playListedScenario('switch-functions');
  expect(run.result).toMatchObject({ ...IN_STANDBY, world: { switches: [{ name: 'uploads', leadsTo: [STANDBY] }] } });
  const sets = run.world.calls.filter(({ input }) => /-set$/.test(`${input['FunctionName']}`));
  expect(
    sets.map(({ region, input }) => [region, JSON.parse(Buffer.from(input['Payload'] as Uint8Array).toString())]),
  ).toEqual(
    ['uploads', 'traffic'].map((name) => [
      STANDBY,
      { version: 1, do: 'set', application: 'shop', name, from: HOME, to: STANDBY, notAfter: expect.any(String) },
    ]),
  );
});

test('aborting a promote without a database points its switches back to home', async () => {
  const run = await playListedScenario('switches-undone');
  const switches = ['db', 'uploads'].map((name) => ({ name, leadsTo: [HOME] }));
  expect(run.result).toMatchObject({ outcome: 'aborted', world: { trafficRegion: HOME, switches } });
  expect(getStep(run, 'set-switches').outcome).toBe('done');
  const changes = run.result.calls.filter(({ action }) => action === 'ChangeResourceRecordSets');
  expect(changes).toHaveLength(2);
  expect(changes[0]?.t_s).toBeGreaterThan(getStep(run, 'scale-out').endedAt_s);
});

test('readiness and the status report a switch that points to the wrong region', async () => {
  const stage = await setStage('readiness-switches', (config) =>
    withFunctionSwitch(withDatabaseName(byAccelerator(config))),
  );
  const { world } = stage;
  const listFindings = async (): Promise<readonly string[]> => {
    await stage.play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
    const newest = listStreamEvents(world, world.streams.ready('shop')).at(-1);
    const findings = newest?.type === 'readiness-changed' ? newest.data.state.findings : [];
    return findings
      .filter(({ checks }) => /switch|needs-home|record-sets|ttl/.test(checks.join()))
      .map(({ verdict, what }) => `${verdict}: ${what}`)
      .toSorted();
  };
  const lostApiFailure = expect.stringMatching(/^fail: Muster moves db\.shop\.internal through/);
  expect(await listFindings()).toEqual([lostApiFailure]);
  world.switchStandIns.setLeadsTo('shop', 'uploads', [STANDBY]);
  expect(await listFindings()).toEqual([
    lostApiFailure,
    `fail: the switch uploads points to ${STANDBY}, and shop belongs in ${HOME}`,
  ]);
  await stage.play(async () => {
    await world.person(ANA).type('/dr status shop details');
    await world
      .person(ANA)
      .waitForMessage(
        (message) => JSON.stringify(message).includes(`db points to ${HOME}; uploads points to ${STANDBY}`),
        { timeout_s: 60 },
      );
  });
  world.switchStandIns.answerWith('shop', 'uploads', 'yes');
  expect(await listFindings()).toEqual([
    lostApiFailure,
    expect.stringMatching(/^fail: shop-uploads-observe gave no valid answer/),
  ]);
});

test.runIf(hasCli)('the runbook scripts move DNS and function switches to the standby and back', async () => {
  const { config, world, shop, type } = await openTerminal({
    config: (one) => withFunctionSwitch(withDatabaseName(byTrafficFunction(one))),
  });
  const call = (script: string, line: string): Promise<string> => {
    const [functions] = (renderRunbook(config, 'shop').find(({ name }) => name === script)?.text ?? '').split(
      '# ---- Main steps',
    );
    return type(`set +e\n${functions}\nsleep() { :; }\n${line}\nexit 0`);
  };
  const listRegions = () =>
    [
      ...listSwitchLines(world, shop).map(({ leadsTo }) => leadsTo),
      world.switchStandIns.getLeadsTo('shop', 'traffic'),
    ].join();
  expect(await call('promote-dr.sh', 'set_switches_after_writer; route_to_standby')).toContain('waits 90 s');
  expect(listRegions()).toBe([STANDBY, STANDBY, STANDBY].join());
  await call('force-home.sh', 'set_switches_after_writer');
  expect(listRegions()).toBe([HOME, HOME, STANDBY].join());
});

test.runIf(hasCli)(
  'promote-dr.sh keeps the standby at zero tasks until the database’s DNS name has moved',
  async () => {
    const { config, world, type } = await openTerminal({
      config: (one) =>
        changeShop(withDatabaseName(one), (shop) => ({ ...withReplica(shop), services: shop.services.slice(0, 1) })),
    });
    const script = renderRunbook(config, 'shop').find(({ name }) => name === 'promote-dr.sh')?.text ?? '';
    const [functions] = script.split('# ---- Main steps');
    const lines = 'hold_target; set_switches_after_writer; TARGET_HELD=no; hold_target';
    expect(await type(`set +e\n${functions}\nsleep() { :; }\n${lines}\nexit 0`)).not.toContain('NOT RESTARTED');
    const changes = world.calls.filter(({ action }) => /^(UpdateService|ChangeResourceRecordSets)$/.test(action));
    expect(changes.map(({ region, input }) => [region, input['desiredCount']])).toEqual([
      [STANDBY, 0],
      [HOME, undefined],
      [STANDBY, 6],
    ]);
  },
);
