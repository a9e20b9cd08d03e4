import { beforeAll, expect, test } from 'vitest';
import { HOME } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { drillCrashes } from '../../sandbox/rehearsal/scenarios/drill.ts';
import { observeRegionLost } from '../../sandbox/rehearsal/scenarios/watched.ts';
import { deletedByPeople, loweredWhileAway } from '../../sandbox/rehearsal/scenarios/withheld-rights.ts';
import { evaluate } from '../../simulator/aws/policy-evaluator.ts';
import { playScenario } from '../sim/runs.ts';
import { filledIn } from './call-rights.ts';
import { listNeeds, type Needed, recordedNeeds } from './recorded-calls.ts';
import { knownOf, synthesize, type Template } from './template.ts';

/** Each stage of rights, with a scenario that begins in it. */
const SCENARIOS = {
  observe: observeRegionLost,
  drill: drillCrashes,
  'move without deletion': deletedByPeople,
  move: loweredWhileAway,
};
type Stage = keyof typeof SCENARIOS;

const played = new Map<string, { readonly needed: readonly Needed[]; readonly template: Template }>();
const getPlayed = (stage: Stage) => played.get(stage) ?? expect.unreachable();

beforeAll(async () => {
  for (const [stage, scenario] of Object.entries(SCENARIOS)) {
    const { config, needed } = await recordedNeeds(scenario);
    played.set(stage, { needed, template: (await synthesize(config)).muster });
  }
}, 900_000);

function listDenied(needed: readonly Needed[], stage: Stage): readonly string[] {
  const { template } = getPlayed(stage);
  const known = knownOf(template);
  expect(needed.length).toBeGreaterThan(10);
  return needed
    .map((asked) => ({ ...asked, resource: filledIn(asked.resource, known) }))
    .filter((asked) => !evaluate(template.grantsOf(`muster-${asked.by}`), asked).allowed)
    .map(({ by, action }) => `${by} ${action}`);
}

test.each<[Stage, Stage]>([
  ['observe', 'observe'],
  ['drill', 'observe'],
  ['drill', 'drill'],
  ['move without deletion', 'move without deletion'],
  ['move', 'move without deletion'],
  ['move', 'move'],
])('the roles of mode `%s` allow every call that Muster makes in mode `%s`', (roles, calls) => {
  expect(listDenied(getPlayed(calls).needed, roles)).toEqual([]);
});

test.each<[Stage, Stage, string[]]>([
  ['observe', 'drill', ['step-scale-test ecs:UpdateService', 'step-test-record route53:ChangeResourceRecordSets']],
  ['observe', 'move', ['step-promote-database rds:FailoverGlobalCluster', 'step-prewarm ecs:UpdateService']],
  ['drill', 'move', ['step-promote-database rds:FailoverGlobalCluster', 'step-switch-traffic s3:PutObject']],
  ['drill', 'move without deletion', ['step-recreate-home rds:CreateDBCluster', 'reconciler ecs:UpdateService']],
])('the roles of mode `%s` deny the changes that Muster makes in mode `%s`', (roles, calls, denied) => {
  expect(listDenied(getPlayed(calls).needed, roles)).toEqual(expect.arrayContaining(denied));
});

test('no call is denied when a failed-over application is switched to `observe` mode', async () => {
  const scenario: Scenario = {
    ...loweredWhileAway,
    isWatched: true,
    redeploys: observeRegionLost.config ?? expect.unreachable(),
    people: async (world, script) => {
      await loweredWhileAway.people(world, script);
      world.wake(HOME);
      // Readiness runs once an hour.
      await world.clock.sleep(65 * 60_000);
    },
  };
  const { world } = await playScenario(scenario, '1');
  const lowered_ms = world.updates.replacedAt_ms[0] ?? expect.unreachable();
  const needed = listNeeds(world.calls.filter(({ at_ms }) => at_ms >= lowered_ms));
  expect(needed.map(({ by }) => by)).toEqual(expect.arrayContaining(['reconciler', 'watch', 'readiness']));
  expect(listDenied(needed, 'observe')).toEqual([]);
}, 300_000);
