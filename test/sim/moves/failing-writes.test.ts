import { expect, test } from 'vitest';
import type { ApplicationFault } from '../../../sandbox/application/fault.ts';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { waitForEndOrQuestion } from '../exits/steps.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHAPE: readonly ShapeWord[] = ['aurora', 'ecs', 'stop'];
const DOUBT = 'the health check passes, but a test write gets HTTP 500';
const SERVED = /Users are served|shop serves users (from|again)|serves users, but|[Hh]ealthy again/;

async function play(words: readonly ShapeWord[], tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(buildShape(words), tell)).toEqual([]);
}

const failWrites = (
  story: Story,
  side: 'home' | 'standby',
  fault: ApplicationFault = { status: 500 },
): Promise<() => void> => story.begin(`${side}-writes-fail`, failApplication(side, { ...fault, onlyWrites: true }));

/** Returns the upper bound of the reported downtime. */
function readMaxDowntime_s(story: Story): number {
  const [, minutes, seconds = 0] =
    /Downtime:\W*(?:at most|[\w ]+? to) (\d+) min\b(?: (\d+) s)?/.exec(story.readSlack()) ?? [];
  return Number(minutes) * 60 + Number(seconds);
}

test('no view says "served" while only writes fail, and the downtime includes that time', { tags: 'core' }, () =>
  play(SHAPE, async (story) => {
    await failWrites(story, 'home');
    const failedAt_ms = story.now_ms();
    await story.wait(3);
    expect(story.readSlack()).toMatch(/cannot tell whether users can write.*read the application’s log/s);
    expect(story.readSlack()).not.toMatch(/Open promote|@/);
    expect(await story.look('status shop')).toContain(DOUBT);
    expect((await story.world.person('U0ANA').openHome()).text).toContain(DOUBT);
    expect(story.pages).toEqual([]);
    expect(await story.ask('promote shop')).toContain('A test write gets HTTP 500, and the move may not cure that');
    await story.attendUntil(({ steps }) => steps.get('promote-database')?.status === 'done');
    const minDowntime_s = (story.now_ms() - failedAt_ms) / 1000;
    expect(story.readSlack()).not.toMatch(SERVED);
    await story.people.attend('approve', 10);
    expect(await story.look('status shop')).toContain('shop serves users from us-west-2');
    expect(readMaxDowntime_s(story)).toBeGreaterThan(minDowntime_s);
  }),
);

test('a standby that cannot write is not called served in the question, or after Skip', () =>
  play(SHAPE, async (story) => {
    const repair = await failWrites(story, 'standby');
    story.setHomeServes(false);
    await story.wait(2);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('failed');
    await story.wait(3);
    expect(story.readSlack()).toContain('The health check passes in us-west-2, but the move is not verified.');
    expect(story.readSlack()).toContain('shop had a fault, and then failed its test writes');
    expect(await story.look('status shop')).toContain(DOUBT);
    await story.wait(3);
    expect(story.pages.join()).toContain('test writes of shop fail');
    expect(story.readSlack()).not.toMatch(SERVED);
    repair();
    await story.wait(2);
    expect(story.readSlack()).toContain('healthy again');
  }));

test('the downtime lasts until the standby can write', () =>
  play(SHAPE, async (story) => {
    const repair = await failWrites(story, 'standby');
    story.setHomeServes(false);
    const lostAt_ms = story.now_ms();
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('verify'));
    await waitForEndOrQuestion(story, 10);
    repair();
    const downtime_s = (story.now_ms() - lostAt_ms) / 1000;
    await story.people.attend('approve', 10);
    await story.wait(0.5);
    expect(readMaxDowntime_s(story)).toBeGreaterThanOrEqual(downtime_s);
  }));

test('5 % failing writes, or all for 30 seconds, cause no alert', () =>
  play(SHAPE, async (story) => {
    const endShare = await failWrites(story, 'home', { status: 500, share: 0.05 });
    await story.wait(30);
    endShare();
    // Each round begins 15 s later in the watch's minute.
    for (let round = 0; round < 4; round += 1) {
      const end = await failWrites(story, 'home');
      await story.wait(0.5);
      end();
      await story.wait(1.75);
    }
    expect(story.readSlack()).not.toMatch(/test write|cannot tell/);
    expect(story.pages).toEqual([]);
  }));

test('an open alert about an API follows the test writes, both ways', () =>
  play(SHAPE, async (story) => {
    failCalls(story.world, { region: story.app.config.home, service: 'ecs', how: '503' });
    await story.wait(2);
    expect(story.readSlack()).toContain('shop serves users, but part of us-east-2 fails');
    const repair = await failWrites(story, 'home');
    await story.wait(2);
    expect(story.readSlack()).toContain(DOUBT);
    expect(await story.look('promote shop')).not.toMatch(SERVED);
    repair();
    await story.wait(2);
    expect(story.readSlack()).toContain('shop serves users again');
  }));

test('an armed application is not called served in a standby that has its users and cannot write', () =>
  play(['no-db', 'ecs', 'stop', 'armed'], async (story) => {
    const repair = await failWrites(story, 'standby');
    await story.wait(2);
    story.setHomeServes(false);
    for (let count = 0; count < 36; count += 1) {
      await story.wait(1 / 12);
      expect(story.readSlack()).not.toMatch(SERVED);
    }
    expect(story.listOperations()).toHaveLength(1);
    expect(await story.look('status shop')).toContain(DOUBT);
    repair();
    await story.people.attend('approve', 10);
  }));

test.each<ShapeWord>(['aurora', 'no-db'])('hanging writes do not delay an armed promote: %s', async (database) => {
  const delays_ms: number[] = [];
  for (const more of [['no-write-url'], []] as const) {
    const failures = await tellStory(buildShape([database, 'ecs', 'stop', 'armed', ...more]), async (story) => {
      // The control sends no test write, so it could not notice the fault.
      if (more.length === 0) {
        await failWrites(story, 'home', { how: 'hang' });
        await failWrites(story, 'standby', { how: 'hang' });
      }
      await story.wait(2);
      story.setHomeServes(false);
      await story.wait(5);
      expect(story.listOperations()).toHaveLength(1);
      const request = story.world.calls.find(
        ({ action, caller }) => action === 'Invoke' && caller.name === 'muster-watch',
      );
      delays_ms.push((request?.at_ms ?? Number.NaN) - story.startedAt_ms);
    });
    expect(failures).toEqual([]);
  }
  const [withoutWrites_ms = 0, withWrites_ms] = delays_ms;
  // Each call's latency is drawn anew, which shifts the request by a fraction of a second.
  expect(withWrites_ms).toBeLessThan(withoutWrites_ms + 1000);
});

test.each([
  [['rds', 'ecs'], true],
  [['ecs'], false],
])('while only the APIs of %j fail, the alert and the dialog agree on staying (%s)', (services, shouldStay) =>
  play(SHAPE, async (story) => {
    for (const service of services) failCalls(story.world, { region: story.app.config.home, service, how: '503' });
    await story.wait(2);

    const alert = story.readSlack();
    expect(alert).toContain('shop serves users, but part of us-east-2 fails');
    expect(alert.includes('Open promote'), alert).toBe(!shouldStay);
    for (const text of [alert, await story.look('promote shop')])
      expect(text.includes('AWS APIs fail in us-east-2, but the application answers Muster'), text).toBe(shouldStay);
  }),
);
