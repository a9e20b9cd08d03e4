import { expect, test } from 'vitest';
import { SIDES } from '../../../core/base/side.ts';
import { findPlannedStop } from '../../../core/operation/planned-stop.ts';
import { WEB_DEPLOYMENTS } from '../../../sandbox/explorer/settings/restart-settings.ts';
import { readDeregistrationDelays } from '../../../sandbox/explorer/truth/deregistration-delays.ts';
import { measureUserDowntime } from '../../../sandbox/rehearsal/user-downtime.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { AT_HOME, getMove, IN_STANDBY, waitForOutcome, waitUntil } from '../exits/failing-call.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { buildShape, formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const TABLE: readonly ShapeWord[] = ['no-db', 'table', 'one-region'];
const REPLICA = buildShape(['replica', 'ecs']);
const DRAINS = { changes: { drains: true } };

const readDelays = ({ app, world }: Story): readonly number[] =>
  SIDES.flatMap((side) => [...readDeregistrationDelays(world, app, side).values()]);

const listDrainCalls = ({ world }: Story) =>
  world.calls.filter(({ action }) => action === 'ModifyTargetGroupAttributes');

const measureWorst_s = (story: Story, app = story.app): number =>
  measureUserDowntime(story.world, app, { after_ms: story.startedAt_ms, until_ms: story.now_ms() }).worst_s;

/** Returns how long the tasks of the last move took to stop. */
function measureStop_s(story: Story): number {
  const move = getMove(story);
  const { at = '', step = 'fence' } = findPlannedStop(move) ?? {};
  return (Date.parse(move.steps.get(step)?.endedAt ?? '') - Date.parse(at)) / 1000;
}

/** Requests a promote, and returns once home's delay is short. No one attends the move from then on. */
async function beginStop(story: Story): Promise<void> {
  await story.ask('promote shop');
  await story.attendUntil(({ rounds }) => rounds[0]?.decision !== undefined);
  for (let tries = 0; tries < 1200 && readDelays(story)[0] !== 10; tries += 1) await story.world.clock.sleep(500);
  expect(readDelays(story)).toEqual([10, 300]);
}

test.each<ShapeWord>(['ecs', 'asg'])('a promote and a failback right after it skip the drain (%s)', async (kind) => {
  const tell = async (story: Story): Promise<void> => {
    for (const command of ['promote shop', 'failback shop']) {
      expect((await story.run(command))?.ended?.outcome).toBe('succeeded');
      expect(measureStop_s(story)).toBeLessThan(150);
    }
    await story.wait(1.1);
    expect([readDelays(story), story.readUsers(), story.pages]).toEqual([[300, 300], ['us-east-2 ok>us-east-2'], []]);
    expect(story.readSlack()).toContain('shorten the deregistration delay of shop in us-west-2 from 300 s to 10 s');
  };
  expect(await tellStory(buildShape([...TABLE, kind]), tell, DRAINS)).toEqual([]);
});

test.each<[string, readonly ShapeWord[], number]>([
  ['a delay that the team has chosen', [...TABLE, 'ecs'], 60],
  ['pods, which do not wait for the delay', [...TABLE, 'eks'], 300],
  ['a stop that does not wait for the drain', ['no-db', 'table', 'ecs'], 300],
])('Muster leaves the target group alone with %s', async (_, words, deregistrationDelay_s) => {
  const tell = async (story: Story): Promise<void> => {
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(listDrainCalls(story)).toEqual([]);
  };
  expect(await tellStory(buildShape(words), tell, { changes: { drains: true, deregistrationDelay_s } })).toEqual([]);
});

test.each([
  [300, true],
  [600, true],
  [30, false],
])(
  'with blue/green and a delay of %i s, Muster leaves the empty group alone, and warns: %s',
  async (delay_s, isWarned) => {
    const tell = async (story: Story): Promise<void> => {
      sampleLoad(story.world);
      await story.wait(1);
      const readiness = await story.look('readiness shop');
      expect(readiness.includes(`are in shop-green, users of a planned move wait ${delay_s} s`)).toBe(isWarned);
      if (delay_s !== 300) return;

      expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
      expect(listDrainCalls(story)).toEqual([]);
      expect(story.readSlack()).not.toContain('shorten the deregistration delay');
    };
    const changes = { ...WEB_DEPLOYMENTS['blue-green'], drains: true, deregistrationDelay_s: delay_s };
    expect(await tellStory(REPLICA, tell, { changes })).toEqual([]);
  },
);

test('an abort during the stop restores the delay', async () => {
  const tell = async (story: Story): Promise<void> => {
    await beginStop(story);
    await story.people.abort(getMove(story));
    expect(await waitForOutcome(story, 3)).toBe('aborted');
    await story.wait(3);
    expect([readDelays(story), story.readUsers()]).toEqual([[300, 300], AT_HOME]);
  };
  expect(await tellStory(REPLICA, tell, DRAINS)).toEqual([]);
});

test('if home is lost during the stop, its delay is restored when it returns', async () => {
  const tell = async (story: Story): Promise<void> => {
    await beginStop(story);
    story.setHomeServes(false);
    await story.people.attend('approve', 60);
    expect([getMove(story).ended?.outcome, story.readUsers()]).toEqual(['succeeded', IN_STANDBY]);

    story.setHomeServes(true);
    await waitUntil(story, () => readDelays(story)[0] === 300, 5);
    expect(readDelays(story)).toEqual([300, 300]);
  };
  expect(await tellStory(REPLICA, tell, DRAINS)).toEqual([]);
});

test('if Muster stands still during the stop, the move that people continue restores the delay', async () => {
  const tell = async (story: Story): Promise<void> => {
    await beginStop(story);
    const end = await story.begin('ledger-fails');
    await story.wait(3);
    end();
    await story.people.attend('approve', 60);
    expect(getMove(story).ended?.outcome).toBe('succeeded');
    expect([readDelays(story), story.readUsers()]).toEqual([[300, 300], IN_STANDBY]);
  };
  expect(await tellStory(REPLICA, tell, DRAINS)).toEqual([]);
});

test('a call that is recorded and then hangs until a crash is repeated, and no person is needed', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { deployment, lambda, rules } = story.world;
    let hasCrashed = false;
    rules.push(({ action }) => {
      if (action !== 'ModifyTargetGroupAttributes' || hasCrashed) return undefined;
      hasCrashed = true;
      story.world.clock.after(0, () => lambda.find(deployment.region, 'muster-step-fence')?.crash());
      return { kind: 'hang', latency_ms: 0 };
    });
    await story.ask('promote shop');
    await story.attendUntil(({ rounds }) => rounds[0]?.decision !== undefined);

    expect(await waitForOutcome(story, 25)).toBe('succeeded');
    expect(measureStop_s(story)).toBeLessThan(150);
    expect([readDelays(story), story.readUsers(), story.pages]).toEqual([[300, 300], IN_STANDBY, []]);
  };
  expect(await tellStory(REPLICA, tell, DRAINS)).toEqual([]);
});

test('if the shortening is denied, the move only takes longer, and leaves no task', async () => {
  const tell = async (story: Story): Promise<void> => {
    await story.begin('drain-call-denied');
    await story.ask('promote shop');
    await story.attendUntil(({ rounds }) => rounds[0]?.decision !== undefined);
    expect(await waitForOutcome(story, 25)).toBe('succeeded');

    expect(measureStop_s(story)).toBeGreaterThan(300);
    expect(measureWorst_s(story)).toBeLessThan(getMove(story).facts.expectedDowntime_s[1]);
    expect([readDelays(story), story.pages]).toEqual([[300, 300], []]);
    expect(story.readSlack()).not.toContain('modify-target-group-attributes');
  };
  expect(await tellStory(REPLICA, tell, DRAINS)).toEqual([]);
});

test('a restore that keeps failing is an open task with its command, also after a failback', async () => {
  const tell = async (story: Story): Promise<void> => {
    const command = `aws elbv2 modify-target-group-attributes --region us-east-2 --target-group-arn '${story.app.config.services[0]?.home.targetGroupArn}' --attributes Key=deregistration_delay.timeout_seconds,Value=300`;
    await beginStop(story);
    const end = await story.begin('drain-call-denied');
    await story.wait(8);
    expect(story.readSlack()).toContain(command);
    expect(await story.look('status shop')).toMatch(/restore a (shortened )?deregistration delay in us-east-2/i);

    await story.run('failback shop');
    await story.wait(0.5);
    expect(await story.look('status shop details')).toContain(command);

    end();
    await waitUntil(story, () => readDelays(story)[0] === 300, 3);
    await story.wait(0.1);
    expect(await story.look('status shop')).not.toContain('deregistration delay');
  };
  expect(await tellStory(buildShape([...TABLE, 'ecs']), tell, DRAINS)).toEqual([]);
});

test('the members of a group each skip the drain, and a target group that they share is restored', async () => {
  const file = JSON.parse(formatShape([...TABLE, 'ecs', 'worker'], [...TABLE, 'ecs', 'worker']));
  for (const { services } of [file.applications.shop, file.applications.blog])
    services[1].home.targetGroupArn = services[0].home.targetGroupArn.replace(/shop|blog/, 'shared');
  file.groups.all = [['shop', 'blog']];

  const tell = async (story: Story): Promise<void> => {
    await story.run('promote all');
    await story.wait(2);
    for (const app of story.world.applications) {
      expect(story.readUsers(app)).toEqual(IN_STANDBY);
      expect(measureWorst_s(story, app)).toBeLessThan(240);
      expect([...readDeregistrationDelays(story.world, app, 'home').values()]).toEqual([300, 300]);
    }
  };
  expect(await tellStory(parseConfigOrThrow(JSON.stringify(file)), tell, DRAINS)).toEqual([]);
});
