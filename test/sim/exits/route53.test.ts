import { describe, expect, test } from 'vitest';
import { replaceRecordsByHand } from '../../../sandbox/explorer/faults/route53-stalls.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { breakRoute53, refuseRecordChanges, startWithOwnAddress } from './faults.ts';
import { approve, approveEach, measureWrites, press, waitForEndOrQuestion, waitUntilMinute } from './steps.ts';

const AURORA: readonly ShapeWord[] = ['aurora-cluster', 'ecs', 'record', 'home=us-east-1'];
const REPLICA: readonly ShapeWord[] = ['replica', 'ecs', 'record', 'home=us-east-1'];
const WAIT_TEXT =
  'Users cannot move until Route 53’s API answers. Muster promotes the database then. If us-east-1 returns first, nothing is lost.';

async function play(words: readonly ShapeWord[], tell: (story: Story) => Promise<void>, setup = {}): Promise<void> {
  expect(await tellStory(buildShape(words), tell, { setup })).toEqual([]);
}

/** Loses home, and approves a promote. Returns its dialog once a step asks people, and has paged them. */
async function promoteUntilStall(story: Story, step: string): Promise<string> {
  story.setHomeServes(false);
  await story.wait(2);
  const dialog = await story.ask('promote shop');
  await approve(story);
  await expectStall(story, step);
  return dialog;
}

async function expectStall(story: Story, step: string): Promise<void> {
  const pageCount = story.pages.length;
  await waitForEndOrQuestion(story, 15);
  await story.wait(1.5);
  const steps = [...(story.findOpenOperation()?.steps.values() ?? [])];
  expect(steps.filter(({ pause }) => pause?.cause === 'stalled').map((state) => state.step)).toEqual([step]);
  expect(story.pages.slice(pageCount).join()).toContain('Route 53');
}

async function skip(story: Story): Promise<void> {
  await story.ask('skip shop', { account: 'U0BO' });
  await story.wait(0.5);
}

/** Lets the operation notice what has changed, and approves its questions until it ends. */
async function finish(story: Story): Promise<void> {
  await story.wait(1.5);
  await approveEach(story, 0, 20);
  await story.wait(0.3);
}

describe('a promote waits while users could not follow it', () => {
  test('api-first: it goes on when the API answers', () =>
    play(AURORA, async (story) => {
      const repair = await breakRoute53(story);
      expect(await promoteUntilStall(story, 'preflight')).toContain(WAIT_TEXT);
      expect(story.readSlack()).toContain(
        'now and starts the workers. Choose it if your zone has accelerated recovery.',
      );
      expect(story.findOpenOperation()?.noReturn).toBeUndefined();
      repair();
      await finish(story);
      expect(story.listOperations()).toMatchObject([{ ended: { outcome: 'succeeded' }, rounds: { length: 1 } }]);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    }));

  test('api-late: people approve again before anything changes', () =>
    play([...REPLICA, 'worker'], async (story) => {
      const repair = await breakRoute53(story);
      await promoteUntilStall(story, 'preflight');
      await waitUntilMinute(story, 35);
      repair();
      await finish(story);
      expect(story.listOperations()).toMatchObject([
        { ended: { outcome: 'succeeded' }, rounds: [{}, { askedBy: 'step:preflight', isRenewal: true }] },
      ]);
    }));

  test.each([
    ['home-first', REPLICA, false],
    ['no-way-back', AURORA, false],
    ['the API returns too', AURORA, true],
  ])('%s: it ends without loss when home returns', (_, words, isRepaired) =>
    play(words, async (story) => {
      const repair = await breakRoute53(story);
      await promoteUntilStall(story, 'preflight');
      story.setHomeServes(true);
      const returned_ms = story.now_ms();
      if (isRepaired) repair();
      await story.wait(2);
      expect(story.readSlack()).toMatch(/users could not have left it\. Muster moved nothing/);
      expect(story.readSlack()).not.toMatch(/then `\/dr promote shop`|Users are not served\.\* Muster moved/);
      expect(story.readSlack(returned_ms)).not.toContain('Open promote');
      expect(story.findOpenOperation()).toBeUndefined();
      expect(story.readUsers()).toEqual(['us-east-1 ok>us-east-1']);
      expect(measureWrites(story).lost_min).toBe(0);
    }),
  );

  test('skip-wait: Skip promotes the database, and the report still bounds the loss', () =>
    play(AURORA, async (story) => {
      const repair = await breakRoute53(story);
      await promoteUntilStall(story, 'preflight');
      await skip(story);
      await expectStall(story, 'switch-traffic');
      expect(story.app.writerRegion()).toBe('us-west-2');
      repair();
      await finish(story);
      const { outcome, report } = story.listOperations()[0]?.ended ?? {};
      expect(outcome).toBe('succeeded');
      expect(report?.rpo_s).toBeLessThan(180);
      expect(report?.rpo_s).toBeGreaterThanOrEqual(measureWrites(story).lost_min * 60);
    }));

  test('latency: it does not wait if health checks move users', () =>
    play([...AURORA, 'both'], async (story) => {
      await breakRoute53(story);
      story.setHomeServes(false);
      await story.wait(2);
      expect(await story.ask('promote shop')).not.toContain('promotes the database then');
      await approve(story);
      await waitForEndOrQuestion(story, 10);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    }));

  test('multivalue records: the pause names the change by hand, and it goes on after that', () =>
    play(
      ['aurora-cluster', 'ecs', 'record'],
      async (story) => {
        const repair = await breakRoute53(story);
        await promoteUntilStall(story, 'preflight');
        repair();
        await story.wait(1);
        expect(story.readSlack()).toMatch(/replace the record sets of shop\S+ with one alias of \S+us-east-2/);
        expect(story.findOpenOperation()?.noReturn).toBeUndefined();
        await replaceRecordsByHand(story, story.app);
        await finish(story);
        expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
      },
      { traffic: 'multivalue' },
    ));
});

describe('after the point of no return, a wait for Route 53 is a stall with a way out', () => {
  test('writes-refused: Move back serves users at home', () =>
    play(['aurora-cluster', 'ecs', 'record'], async (story) => {
      await refuseRecordChanges(story);
      await promoteUntilStall(story, 'switch-traffic');
      story.setHomeServes(true);
      await story.wait(2);
      await press(story, 'modal:move-back');
      await story.submit();
      await finish(story);
      expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
    }));

  test('no-way-back after a Skip: Move back needs no Route 53', () =>
    play(AURORA, async (story) => {
      await breakRoute53(story);
      await promoteUntilStall(story, 'preflight');
      await skip(story);
      await expectStall(story, 'switch-traffic');
      const returned_ms = story.now_ms();
      story.setHomeServes(true);
      await story.wait(2);
      const askedAt = story.findOpenOperation()?.steps.get('switch-traffic')?.pause?.at ?? '';
      expect(Date.parse(askedAt)).toBeGreaterThan(returned_ms);
      expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
      expect(story.readUsers()).toEqual(['us-east-1 ok>us-east-1']);
    }));

  test('replica-stranded: people keep the database that users never left', () =>
    play(['replica', 'ecs', 'record'], async (story) => {
      const repair = await refuseRecordChanges(story);
      await promoteUntilStall(story, 'switch-traffic');
      story.setHomeServes(true);
      await story.wait(2);
      expect(story.readSlack()).toContain('APIs answer: `/dr failback shop keep shop-a`.');
      expect(await story.look('failback shop')).toContain('keep shop-a');
      await story.run('failback shop keep shop-a');
      expect(story.pages.join()).not.toContain('two writers');
      repair();
      await story.wait(3);
      expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
      expect(measureWrites(story).lost_min).toBe(0);
    }));

  test.each([
    ['abort', 'failback shop keep shop-a', 'us-east-2 ok>us-east-2'],
    ['decline', 'promote shop keep shop-b', 'us-west-2 ok>us-west-2'],
    ['expiry', 'failback shop keep shop-a', 'us-east-2 ok>us-east-2'],
  ])(
    'users stay served on the kept database after the failback’s %s, and `%s` ends the dispute',
    (ending, command, users) =>
      play(['replica', 'ecs', 'record', 'worker'], async (story) => {
        const repair = await refuseRecordChanges(story);
        await promoteUntilStall(story, 'switch-traffic');
        story.setHomeServes(true);
        await story.wait(2);
        expect(await story.ask('failback shop keep shop-a')).toContain('does not fence us-east-2, even if you abort');
        expect(story.readSlack()).toContain('Stage 1 of 2: opens us-east-2.');
        await approve(story);
        await waitForEndOrQuestion(story, 10);
        if (ending === 'expiry') {
          await story.wait(50);
          expect(story.pages.join()).toContain('The move that ends this waits for approval: `/dr approve shop`');
        } else await story.look(`${ending} shop`, { account: 'U0BO' });
        const ended_ms = story.now_ms();
        repair();
        await story.wait(8);
        expect(story.findOpenOperation()).toBeUndefined();
        expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
        expect(story.pages.at(-1)).toMatch(/two writers.*keep shop-a.*keep shop-b/s);
        expect(story.readSlack()).toMatch(/Run `\/dr failback shop keep shop-a`/);
        expect(story.readSlack(ended_ms)).not.toContain('Type `/dr promote shop`');
        expect(story.readSlack(ended_ms - 25_000)).not.toContain('Open promote');
        expect(await story.look('may-deploy shop')).toContain('choose a database first');
        expect(await story.look('failback shop')).toContain('cannot tell which database');
        expect((await story.run(command))?.ended?.outcome).toBe('succeeded');
        await story.wait(3);
        expect(story.readUsers()).toEqual([users]);
      }),
  );

  test('records that a promote left for later do not move users off the kept database', () =>
    play(['replica', 'ecs', 'record', 'failover'], async (story) => {
      const repair = await refuseRecordChanges(story);
      story.setHomeServes(false);
      await story.wait(2);
      await story.run('promote shop');
      story.setHomeServes(true);
      await story.wait(4);
      await story.run('unfence shop');
      await story.wait(6);
      await story.ask('failback shop keep shop-a');
      await approve(story);
      await waitForEndOrQuestion(story, 10);
      repair();
      await story.wait(5);
      expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
      await finish(story);
      expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    }));

  test.each([
    ['finish', 'us-east-2 ok>us-east-2'],
    ['abort', 'us-west-2 ok>us-west-2'],
  ])('home stays closed while the database’s name leads elsewhere, and people %s the failback', (ending, users) =>
    play(['replica', 'ecs', 'record', 'name'], async (story) => {
      story.setHomeServes(false);
      await story.wait(2);
      await story.ask('promote shop');
      await approve(story);
      while (story.findOpenOperation()?.steps.get('set-switches')?.status !== 'done') await story.wait(0.02);
      const repair = await refuseRecordChanges(story);
      await expectStall(story, 'switch-traffic');
      story.setHomeServes(true);
      await story.wait(2);
      await story.ask('failback shop keep shop-a');
      await approve(story);
      await story.wait(5);
      expect(story.readUsers()).toEqual(['us-east-2 no-tasks']);
      repair();
      if (ending === 'abort') {
        await story.look('abort shop', { account: 'U0BO' });
        await story.wait(3);
        expect(await story.look('status shop')).toMatch(/does not serve users.*promote shop keep shop-b/s);
        await story.run('promote shop keep shop-b');
      } else await finish(story);
      expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
      expect(story.readUsers()).toEqual([users]);
      expect(measureWrites(story).lost_min).toBeLessThan(0.5);
    }),
  );

  test('name-stuck: people give the tasks the new address, and Skip moves users', () =>
    play(['replica', 'ecs', 'arc', 'name', 'home=us-east-1'], async (story) => {
      await promoteUntilStall(story, 'set-switches');
      expect(story.readSlack()).toContain('own address, and start them by hand. Then press Skip.');
      await startWithOwnAddress(story);
      await story.wait(1);
      await skip(story);
      await finish(story);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    }));
});

test('a take-out that waits for Route 53 pages, and resolves that incident when it ends', () =>
  play(['aurora', 'ecs', 'record', 'both'], async (story) => {
    await story.ask('take-out shop us-west-2');
    const repair = await breakRoute53(story);
    await approve(story);
    await waitForEndOrQuestion(story, 15);
    await story.wait(2.5);
    expect(story.pages.join()).toMatch(/needs your decision.*take-out.*Route 53/s);
    repair();
    await finish(story);
    await story.wait(2);
    expect(story.pages.at(-1)).toContain('no longer needs your decision');
  }));
