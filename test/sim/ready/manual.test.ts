import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadArtifacts } from '../../../cli/artifacts.ts';
import { moveAllByHand } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { Stage } from '../../../sandbox/explorer/stage.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { listRoleGrants } from '../../infra/fleet-grants.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { playWorld } from '../world.ts';
import { deployManual, setRecord, toManual } from './manual-team.ts';
import { readView, readViews, typeCommand } from './slack-views.ts';
import type { Team } from './team.ts';

const STANDBY = 'eu-central-1';
const HEADER = { verify: { regionHeader: 'x-region' } };
const NAMES_USERS_REGION =
  /(users from|sent to|(healthy|again|users|down|check)\*? in|runs in|moved to|at home in) (eu-|neither)|-1 (has not served|serves) users|-1 passes its|-1:\* users/;
const OFFERS_MOVE = /\/dr (promote|failback)|muster (promote|failback)|\[(Open promote|Open failback|Promote)/;

function readPosts({ config, world }: Team): string {
  const posts = world.slack.workspace.messages.in(config.slack.channel).filter(({ ephemeralFor }) => !ephemeralFor);
  return posts.map((post) => world.person('U01MIA').read(post)).join('\n');
}

const readPages = ({ world }: Team): string => JSON.stringify(world.services.sns.published());

async function readEverything(team: Team): Promise<string> {
  const views = Object.values(await readViews(team));
  return [...views, await typeCommand(team, 'status store details'), readPosts(team), readPages(team)].join('\n');
}

/** Moves the writer, starts the services and changes the record, as the runbook says. */
function followRunbook({ app, play, world }: Team): Promise<void> {
  const stage: Pick<Stage, 'app' | 'world' | 'note' | 'serves' | 'now_ms' | 'callByHand'> = {
    app,
    world,
    note: () => undefined,
    serves: (region) => region === STANDBY,
    now_ms: () => world.clock.now_ms(),
    callByHand: Stage.prototype.callByHand,
  };
  return play(() => moveAllByHand(stage as Stage));
}

test.each([
  ['a plain record', false, {}, true],
  ['a plain record and no database', false, { database: 'none' }, true],
  [
    'a wildcard and a further name',
    false,
    { traffic: { record: '*.example.com', names: ['store.example.org'] } },
    true,
  ],
  ['a proxy and a region header', true, HEADER, true],
  ['a proxy alone', true, {}, false],
])('with %s, a lost home pages, and Muster follows the move by hand', async (_, isProxied, keys, isLocated) => {
  const team = await deployManual(isProxied, { keys });
  const before = await readEverything(team);
  expect(before).toMatch(/at least \d minutes? of downtime.*cannot write for at least/s);
  team.world.lose(team.app.config.home);
  await team.pass(240);
  for (const text of [readPosts(team), readPages(team)]) expect(text).toMatch(/store is down.*muster runbook store/s);
  const during = await readEverything(team);
  await followRunbook(team);
  await team.pass(420);
  expect(readTruth(team.world, team.app)).toMatchObject({ failingShare: 0, committedIn: [STANDBY, STANDBY] });
  const after = await readEverything(team);
  // The mode `drill` sends no test write, which matters only with a database.
  const [claim, recovery] =
    'database' in keys
      ? ['serves users from', 'is healthy again']
      : ['passes its health check in', 'passes its health check again'];
  expect(after).toContain(isLocated ? `*store ${claim} ${STANDBY},* its standby` : '*store passes its health check.*');
  expect(after).toContain(`store ${recovery}`);
  expect(after).not.toMatch(/If you move it now|open alert/);
  expect(before + during + after).not.toMatch(OFFERS_MOVE);
  if (!isLocated) expect(before + during + after).not.toMatch(NAMES_USERS_REGION);
});

test('behind a proxy, Muster warns of its blind spot, names no region and refuses a drill', async () => {
  const team = await deployManual(true, { edit: (text) => `${toManual(text)}groups: { all: [[store], [wiki]] }\n` });
  setRecord(team, { region: STANDBY });
  await team.pass(130);
  const text = await readEverything(team);
  expect(text).toMatch(/Muster would miss that they reach the wrong region.*only the public names show/);
  expect(text).not.toMatch(NAMES_USERS_REGION);
  expect(await typeCommand(team, 'drill store')).toMatch(/Nothing was started.*verify.regionHeader/s);
  expect(await typeCommand(team, 'failback all')).toContain('*store* may be in either region');
  expect(await typeCommand(team, 'promote all')).toContain('Muster cannot move store');
  expect(await typeCommand(team, 'promote store')).toMatch(/runbook store.*another `traffic.strategy`/);
  const plan = await typeCommand(team, 'plan store');
  expect(plan).toContain('By hand, this would be');
  expect(plan).not.toMatch(NAMES_USERS_REGION);
  expect(await typeCommand(team, 'mute store 1h a test')).toMatch(/You can still deploy and move\.$/);
});

test('users are served if the proxy answers, although the load balancers are closed', async () => {
  const team = await deployManual(true, { changes: { closed: 'drop' } });
  expect(await readView(team, 'status')).toContain('*store passes its health check.*');
  // Failing or unknown users would give the application a worse state.
  for (const view of ['list', 'tab'] as const)
    expect(await readView(team, view)).toMatch(/Not known to be ready:\*? store/);
});

test.each([
  [false, {}],
  [true, HEADER],
])('a change of the record alone raises an alert if users are located (proxy: %s)', async (isProxied, keys) => {
  const team = await deployManual(isProxied, { keys });
  setRecord(team, { region: STANDBY });
  await team.pass(300);
  expect(readPosts(team)).toContain(`Users are sent to ${STANDBY}, and cannot write there`);
  expect(await typeCommand(team, 'drill store')).toMatch(/Nothing was started.*muster runbook store/s);
});

test('behind a proxy, users are not called served if only the writer and the services have moved', async () => {
  const team = await deployManual(true);
  await followRunbook(team);
  setRecord(team, { region: team.app.config.home });
  await team.pass(420);
  for (const view of ['status', 'list', 'tab'] as const)
    expect(await readView(team, view)).not.toMatch(
      /\*store (serves users|passes its)|Both (serve|pass)|Served|Passing the health check/,
    );
  expect(await readView(team, 'status')).toContain('users may not have followed the writer');
  expect(await typeCommand(team, 'drill store')).not.toMatch(OFFERS_MOVE);
});

const EXAMPLE = readFileSync('examples/configs/aurora.yaml', 'utf8');
const MANUAL_CONFIG = parseConfigOrThrow(`${toManual(EXAMPLE)}    mode: drill\n`);

test('the strategy manual adds no right on Route 53 to the reads of readiness', () => {
  const grants = listRoleGrants(MANUAL_CONFIG)
    .flat()
    .filter(({ actions, resources }) => resources.length > 0 && actions.some((one) => one.startsWith('route53')));
  expect(grants.filter(({ isReadOnly, sid }) => !(isReadOnly && sid.startsWith('Look')))).toEqual([]);
});

test('an application changes from manual to record, keeps its history, and is promoted', async () => {
  const config = parseConfigOrThrow(EXAMPLE);
  const [artifacts, manualArtifacts] = [
    await loadArtifacts(config, 'direct'),
    await loadArtifacts(MANUAL_CONFIG, 'direct'),
  ];
  const start_ms = Date.parse('2026-11-20T02:00:00Z');
  await playWorld(
    { config, artifacts: { ...artifacts, next: { config, artifacts } }, start_ms, isWatched: true },
    async (world) => {
      const sleep = (seconds: number) => world.clock.sleep(seconds * 1000);
      const script = { pause: sleep, commandGiven: () => undefined, leave: () => undefined };
      const request = { application: 'store', region: STANDBY, reason: 'a test' };
      // The zone exists from the start, and the first deployment does not know it.
      world.deployment.define(MANUAL_CONFIG, manualArtifacts, () => true);
      await sleep(130);
      await teamOf(config).drill(world, script, { ...request, command: 'drill' });
      await sleep(200);
      const drill = lastOf(world, 'drill', 'store');
      expect(drill?.ended?.outcome).toBe('succeeded');
      expect(JSON.stringify(world.slack.workspace.messages.ever(config.slack.channel))).toContain(
        'the strategy manual changes no record',
      );
      expect(await world.updates.deploy()).toEqual({ ok: true });
      const mia = world.person('U01MIA');
      await mia.type('/dr status store details');
      await sleep(15);
      expect(mia.screen()).toMatch(/Drills?:.* passed on/);
      await teamOf(config).move(world, script, { ...request, command: 'promote' });
      await sleep(300);
      expect(lastOf(world, 'promote', 'store')?.ended?.outcome).toBe('succeeded');
      expect(world.applications.map((app) => readTruth(world, app))).toMatchObject([
        { failingShare: 0, committedIn: [STANDBY, STANDBY] },
      ]);
    },
  );
});
