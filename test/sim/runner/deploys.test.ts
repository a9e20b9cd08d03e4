import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { formatNoReturnCause } from '../../../core/wording/acts.ts';
import { ANA, HOME, promoteByTwo, runningOperation, STANDBY, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { reconfigured } from '../../../sandbox/rehearsal/scenarios/deploys.ts';
import { DEPLOY_RUNS } from '../expected-runs.ts';
import { rehearseOrThrow } from '../rehearsed.ts';
import { playRows, type Run } from '../runs.ts';

const operationIn = ({ world, result }: Run) => {
  const operation = world.operation(result.operation ?? '');
  if (operation === undefined) throw new Error('there was no request');
  return operation;
};

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'deploy-mid-operation': (run) => {
    const { noReturn, rounds } = operationIn(run);
    expect(rounds.map(({ decision }) => decision?.by)).toEqual([['ana', 'bo']]);
    expect(run.world.updates.deployed[0]).toMatchObject({
      why: expect.stringContaining(noReturn === undefined ? 'none' : formatNoReturnCause(noReturn)),
    });
  },
  'deploy-after-approval': (run) => {
    const { rounds, steps } = operationIn(run);
    expect(rounds.map(({ decision }) => decision?.by)).toEqual([['ana', 'bo']]);
    // Nothing had begun that changes anything by the approval.
    const { world, result } = run;
    const events = (world.ledger().get(world.streams.op(result.operation ?? '')) ?? []).map(({ event }) => event);
    const forcedAt = events.find(({ type }) => type === 'deploy-forced')?.at ?? '';
    for (const id of ['fence', 'promote-database', 'switch-traffic'] as const) {
      expect(steps.get(id)?.startedAt.localeCompare(forcedAt)).toBe(1);
    }
  },
  'deploy-before-decision': (run) => {
    // Two of the three that today's rule asks for: two were asked for when it was drafted.
    expect(operationIn(run).rounds.map(({ decision }) => decision?.by)).toEqual([['ana', 'chen']]);
  },
};

playRows(DEPLOY_RUNS, MORE, (run) => {
  const { world, app, result } = run;
  const {
    id,
    request: { terms },
    plan,
  } = operationIn(run);
  // Refused while it runs, with what to do; then forced, and the new configuration was there before the end.
  const [refused, forced, ...more] = world.updates.deployed;
  expect(refused).toMatchObject({ ok: false, why: expect.stringContaining(`deployDuringOperation=${id}`) });
  expect([forced, more]).toEqual([{ ok: true }, []]);
  const events = (world.ledger().get(world.streams.op(id)) ?? []).map(({ event }) => event.type);
  expect(events.filter((type) => type === 'deploy-forced')).toEqual(['deploy-forced']);
  expect(events.indexOf('deploy-forced')).toBeLessThan(events.indexOf('operation-ended'));
  expect(result.channel.map(({ text }) => text).join('\n')).toContain('`deployDuringOperation`');
  // What was approved is what ran.
  expect(terms?.app).toEqual(JSON.parse(JSON.stringify(app)));
  expect(plan.traffic.target).toBe(app.traffic.standby.target);
  expect(reconfigured(world.config).applications['shop']?.traffic.standby.target).not.toBe(plan.traffic.target);
});

test('a plan that was drafted before Muster was redeployed can no longer be submitted', async () => {
  const seen: string[] = [];
  const scenario: Scenario = {
    name: 'deploy-before-request',
    says: '',
    application: 'shop',
    redeploys: reconfigured,
    disaster: (world) => world.lose(HOME),
    people: async (world, script) => {
      script.commandGiven();
      const ana = world.person(ANA);
      await ana.type('/dr promote shop');
      await ana.waitForModal(STANDBY, { timeout_s: 60 });
      await script.pause(10, 20);
      await world.updates.deploy();
      await ana.fill('region', STANDBY);
      await ana.fill('reason', 'us-east-1 does not answer');
      seen.push(JSON.stringify(await ana.submit()));
    },
  };
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const { world, result } = await rehearseOrThrow({ scenario, seed: '1', config, artifacts });
  expect(world.updates.deployed).toEqual([{ ok: true }]);
  expect(seen.join()).toMatch(refusalOf('draft-gone'));
  expect(world.operation(result.operation ?? '')?.request.requestedAt).toBeUndefined();
  expect(world.ledger().get(world.streams.app('shop'))).toBeUndefined();
});

test('a deployment cannot rename an application whose home is fenced', async () => {
  const scenario: Scenario = {
    name: 'rename-while-away',
    says: '',
    application: 'shop',
    redeploys: (config) => {
      const { shop, ...others } = config.applications;
      return { ...config, applications: { ...others, ...(shop && { store: shop }) } };
    },
    disaster: (world) => world.lose(HOME),
    people: async (world, script) => {
      await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
      await watchFor(world, 'the end of the promote', () => runningOperation(world) === undefined);
      await world.updates.deploy();
    },
  };
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const { world } = await rehearseOrThrow({ scenario, seed: '1', config, artifacts });
  expect(world.updates.deployed).toEqual([{ ok: false, why: expect.stringContaining('stop fencing us-east-1') }]);
});
