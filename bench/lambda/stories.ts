import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { RecordedPlacement } from '../../core/evidence/placement-history.ts';
import { getRegionPlacement, type RegionPlacement } from '../../core/plan/placement/placement.ts';
import { ANA, approve, askForPromote, BO } from '../../sandbox/rehearsal/actions.ts';
import { watchInvariants } from '../../sandbox/rehearsal/invariants/watch.ts';
import { WARM_UP_MS } from '../../sandbox/rehearsal/rehearse.ts';
import type { Script } from '../../sandbox/rehearsal/scenario.ts';
import { servedRegion, type World } from '../../sandbox/world/world.ts';
import { FLEET_HOME, FLEET_STANDBY, FLEET_ZONE_ID } from '../fleet.ts';
import { addUnrelatedRecords } from '../unrelated-records.ts';
import type { Run } from './function-process.ts';
import { type StoryResult, summarizeRuns } from './results.ts';
import type { Rig } from './rig.ts';

/** The first run is cold, and is left out of the means. */
const QUIET_RUNS = 2;
const MINUTELY_FUNCTIONS = ['watch', 'reconciler'];
const STORY_LIMIT_MS = 20 * 60_000;
const UNRELATED_RECORDS = 10_000;
export const SHARED_CLUSTER = 'prod';
const FOREIGN_SERVICES = 150;
/** Readiness needs far more if each application keeps its own copy of the zone. */
const MAX_READINESS_MEMORY_MB = 700;

export const STORIES = { watch: playOutage, promote: playPromote, readiness: playReadiness };

/** The functions that run every minute have some quiet runs. Then home is lost, and the watch starts cold. */
async function playOutage(rig: Rig): Promise<StoryResult> {
  const { world, runs } = rig;
  const { clock, lambda } = world;
  rig.useProcesses((name) => MINUTELY_FUNCTIONS.includes(name));
  const isWarm = (name: string): boolean => runs.filter((run) => run.name === name).length >= QUIET_RUNS;
  await waitUntil(world, () => MINUTELY_FUNCTIONS.every(isWarm));
  const lost_ms = clock.now_ms();
  const quietRuns = [...runs];
  lambda.find(FLEET_STANDBY, getDeployedFunctionName('watch'))?.coolDown();
  rig.lose(FLEET_HOME);
  const listLaterRuns = (name: string): readonly Run[] =>
    runs.filter((run) => run.name === name && run.start_ms >= lost_ms);
  await waitUntil(world, () => listLaterRuns('watch').length >= 2);
  const [first, second] = listLaterRuns('watch');
  if (first === undefined || second === undefined) throw new Error('the watch did not run twice');
  const pages_ms = listFirstPages_ms(world);
  const lateCount = pages_ms.filter((at_ms) => at_ms > second.start_ms + second.duration_ms).length;
  const warmRuns = quietRuns.filter((run) => run !== quietRuns.find(({ name }) => name === run.name));
  const standby = listStandbySamples(world);
  const silentCount = standby.filter(isCalledSilent).length;
  return {
    rows: [
      ...summarizeRuns(warmRuns, 'quiet and warm'),
      ...summarizeRuns([first], 'first run without home'),
      ...summarizeRuns([second], 'second run'),
      ...summarizeRuns(listLaterRuns('reconciler'), 'without home'),
    ],
    figures: {
      "first page, s from the first run's start": (Math.min(...pages_ms) - first.start_ms) / 1000,
      'last page, s': (Math.max(...pages_ms) - first.start_ms) / 1000,
      'vCPU for a request of the first run, ms': first.cpu_ms / rig.speed / first.requests,
      'hanging lookups': countHangingLookups(runs),
      'recorded samples': standby.length,
      "those with the standby's health unknown": standby.filter(({ frontDoor }) => !frontDoor.known).length,
    },
    failures: [
      lateCount > 0 && `${lateCount} applications had no page by the end of the second run.`,
      pages_ms.some((at_ms) => at_ms < lost_ms) && 'A page went out while home was healthy.',
      silentCount > 0 && `${silentCount} samples called the healthy standby silent.`,
    ].filter((failure) => failure !== false),
  };
}

/** One person reads the status, and two promote an application. Home's names also hang at the public resolvers. */
async function playPromote(rig: Rig): Promise<StoryResult> {
  const { world, runs } = rig;
  const { clock } = world;
  const [app] = world.applications;
  if (app === undefined) throw new Error('the fleet is empty');
  const invariants = watchInvariants(world, undefined);
  rig.useProcesses(() => true);
  await clock.sleep(WARM_UP_MS);
  const quietRunCount = runs.length;
  rig.lose(FLEET_HOME);
  rig.isUnanswered = (name) => name.includes(FLEET_HOME);
  await clock.sleep(120_000);

  const ana = world.person(ANA);
  const typed_ms = clock.now_ms();
  const acknowledgement = await world.client.command(ANA, world.config.slack.channel, '/dr status');
  const acknowledged_ms = clock.now_ms();
  await ana.waitForMessage(
    ({ ephemeralFor, text }) => ephemeralFor === ANA && /(is|are) down|does not serve users/.test(text),
    {
      timeout_s: 60,
    },
  );
  const answered_ms = clock.now_ms();

  const script: Script = { pause: (low_s) => clock.sleep(low_s * 1000), commandGiven() {}, leave() {} };
  await askForPromote(script, ana, { application: app.name, reason: `${FLEET_HOME} does not answer` });
  await approve(script, world.person(BO));
  const approved_ms = clock.now_ms();
  const findEnd = () => world.operation(world.operationIds().at(-1) ?? '')?.ended;
  await waitUntil(world, () => findEnd() !== undefined);
  const outcome = findEnd()?.outcome ?? 'still running';
  return {
    rows: summarizeRuns(runs.slice(quietRunCount), 'without home'),
    figures: {
      "the cold receiver's answer, s (limit 3)": (acknowledged_ms - typed_ms) / 1000,
      'the answer to /dr status, s': (answered_ms - typed_ms) / 1000,
      "from the approval to the promote's end, s": (clock.now_ms() - approved_ms) / 1000,
      'hanging lookups': countHangingLookups(runs),
    },
    failures: [
      acknowledgement.kind === 'failed' && 'Slack showed an error for /dr status.',
      outcome !== 'succeeded' && `The promote did not succeed: ${outcome}.`,
      servedRegion(app, world.route53, clock.now_ms()) !== FLEET_STANDBY && 'Users cannot write in the standby.',
      ...invariants.violations(),
    ].filter((failure) => failure !== false),
  };
}

/** Adds services of other teams to the shared cluster at home. Each has its own task definition and database. */
function addForeignServices({ services: { ecs } }: World): void {
  for (let index = 0; index < FOREIGN_SERVICES; index += 1) {
    const name = `foreign-${index}`;
    const environment = [{ name: 'DB_HOST', value: `${name}.cluster-c0example.${FLEET_HOME}.rds.amazonaws.com` }];
    const containerDefinitions = [{ name, image: `${name}:1`, environment }];
    const taskDefinition = ecs.seedTaskDefinition(FLEET_HOME, { family: name, cpu: '256', containerDefinitions });
    ecs.seedService({ region: FLEET_HOME, cluster: SHARED_CLUSTER, name, taskDefinition, desiredCount: 1 });
  }
}

/** Readiness runs once. The applications share a large zone, and a cluster that other teams use too. */
async function playReadiness(rig: Rig): Promise<StoryResult> {
  const { world, runs } = rig;
  rig.useProcesses((name) => name === 'readiness');
  await addUnrelatedRecords(world, FLEET_ZONE_ID, UNRELATED_RECORDS);
  addForeignServices(world);
  const functionName = getDeployedFunctionName('readiness');
  await world.lambda.invoke(FLEET_STANDBY, functionName, {});
  const missing = world.applications.filter(({ name }) => !world.ledger().has(world.streams.ready(name)));
  return {
    rows: summarizeRuns(runs, 'cold'),
    figures: {
      'unrelated records in the zone': UNRELATED_RECORDS,
      'foreign services in the cluster': FOREIGN_SERVICES,
      'calls to AWS': world.calls.filter(({ caller }) => caller.name === functionName).length,
    },
    failures: [
      missing.length > 0 && `Readiness recorded nothing for ${missing.length} applications.`,
      runs.some(({ peakMemory_mb }) => peakMemory_mb > MAX_READINESS_MEMORY_MB) &&
        `Readiness used more than ${MAX_READINESS_MEMORY_MB} MB.`,
    ].filter((failure) => failure !== false),
  };
}

/** Gives up after `STORY_LIMIT_MS`. Keeps the applications of a still world up to date meanwhile. */
async function waitUntil(world: World, isDone: () => boolean): Promise<void> {
  for (let waited_ms = 0; waited_ms < STORY_LIMIT_MS && !isDone(); waited_ms += 1000) {
    if (waited_ms % 10_000 === 0) world.touch();
    await world.clock.sleep(1000);
  }
}

const countHangingLookups = (runs: readonly Run[]): number => runs.reduce((sum, run) => sum + run.hangingLookups, 0);

/** Returns the time of each application's first page, or Infinity if it has had none. */
function listFirstPages_ms({ applications, calls }: World): readonly number[] {
  const pages = calls.filter(({ action, outcome }) => action === 'Publish' && outcome === 'ok');
  return applications.map(
    ({ name }) =>
      pages.find(({ input }) => String(input['Subject']).includes(`${name} are not served`))?.at_ms ??
      Number.POSITIVE_INFINITY,
  );
}

function listStandbySamples(world: World): readonly RegionPlacement[] {
  const ledger = world.ledger();
  return world.applications
    .flatMap(({ name }) => ledger.get(world.streams.placement(name)) ?? [])
    .map(({ event }) => getRegionPlacement((event.data as RecordedPlacement).placement, FLEET_STANDBY));
}

const isCalledSilent = ({ frontDoor, cluster, services }: RegionPlacement): boolean =>
  (frontDoor.known && frontDoor.value.result === 'silent') ||
  [cluster, ...Object.values(services)].some((observed) => observed?.known === false && observed.code === 'silent');
