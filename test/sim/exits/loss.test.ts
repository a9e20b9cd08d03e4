import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { failApi } from '../../../sandbox/explorer/faults/faults.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { breakRoute53, flapHome, refuseRecordChanges, setDatabaseStatus } from './faults.ts';
import { approve, approveEach, measureWrites, press, schedule, waitForEndOrQuestion } from './steps.ts';

async function play(
  words: readonly ShapeWord[],
  tell: (story: Story) => Promise<void>,
  brokenRules: readonly string[] = [],
): Promise<void> {
  const setup = words.includes('replica') ? { replica: 'postgres' } : {};
  const failures = await tellStory(buildShape([...words, 'ecs', 'record']), tell, { setup });
  expect(failures).toMatchObject(brokenRules.map((rule) => ({ rule })));
}

/** After an alert, Slack leaves the loss to the promote's dialog. A terminal waits for the status's second check. */
async function readFinalStatus({ world }: Story): Promise<string> {
  const { out } = await new TerminalUser(world, 'arn:aws:iam::111122223333:user/ana').type('status shop');
  return out.replaceAll(/\s+/g, ' ');
}

/** Expects that the promote has succeeded, and has lost no more than people approved and than it reports. */
function expectBoundedLoss(story: Story): Operation | undefined {
  const [promote] = story.listOperations();
  const lost_s = measureWrites(story).lost_min * 60;
  expect(promote?.ended?.outcome).toBe('succeeded');
  expect(promote?.plan.maxLoss_s).toBeGreaterThanOrEqual(lost_s);
  expect(promote?.ended?.report?.rpo_s ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(lost_s);
  return promote;
}

/** Expects that the end of the promote names a span that covers the lost writes, and is at most `slack_min` longer. */
function expectTrueSpan(story: Story, slack_min: number): void {
  const { lost_min } = measureWrites(story);
  const [span = 'no span', minutes] =
    /the writes to us-east-2 from .{14} UTC \(about (\d+) min\)/.exec(story.readSlack()) ?? [];
  expect(story.readSlack()).toContain(
    `${span}. The total is unknown. To list them: \`npx --no-install muster lost-rows\``,
  );
  expect(story.listOperations()[0]?.ended?.report?.rpoHow).toContain(span);
  expect(Number(minutes)).toBeGreaterThan(lost_min - 1);
  expect(Number(minutes)).toBeLessThan(lost_min + slack_min);
}

async function askWhileUnreplicatedWriterReboots(story: Story): Promise<void> {
  await story.begin('replica-breaks');
  setDatabaseStatus(story, 'home', 'rebooting');
  await story.wait(2);
  await story.ask('promote shop');
}

async function askBesideUnstoppableHome(story: Story): Promise<void> {
  story.app.fail(story.app.config.home, { status: 503 });
  await story.begin('home-apis-silent');
  await story.wait(3);
  expect(await story.ask('promote shop')).toContain('Muster cannot stop us-east-2.');
}

test('records-turned: users stay at home when Route 53’s API returns after a failback', () =>
  play(['aurora-cluster', 'failover', 'home=us-east-1'], async (story) => {
    const repair = await breakRoute53(story);
    story.setHomeServes(false);
    await story.wait(2);
    await story.run('promote shop');
    story.setHomeServes(true);
    await story.wait(5);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    repair();
    await story.wait(6);
    expect(story.readUsers()).toEqual(['us-east-1 ok>us-east-1']);
  }));

test('grey: Muster proposes the failover if nearly all users fail, and a planned move needs failing APIs', () =>
  play(['replica'], async (story) => {
    await story.begin('home-fails-90-percent');
    await story.begin('home-apis-half-fail');
    await story.wait(5);
    expect(await story.ask('promote shop')).toContain('Promote the replica by force (recommended)');
    await approveEach(story, 0, 20);
    expectBoundedLoss(story);
  }));

describe('the approved loss', () => {
  test('unfenced: covers what users write to a home that Muster cannot stop', () =>
    play(['replica'], async (story) => {
      await askBesideUnstoppableHome(story);
      await story.attendUntil(({ steps }) => steps.has('fence'));
      story.app.fail(story.app.config.home, undefined);
      await waitForEndOrQuestion(story, 15);
      expect(measureWrites(story).lost_min).toBeGreaterThan(2);
      expectBoundedLoss(story);
    }));

  test('is approved again if the call is delayed beside a home that Muster cannot stop', () =>
    play(['replica'], async (story) => {
      await story.begin('replica-breaks');
      await askBesideUnstoppableHome(story);
      const repair = await story.begin(
        'promotion-fails',
        failApi({ service: 'rds', action: 'PromoteReadReplica', how: '503' }, ['database']),
      );
      await story.attendUntil(({ steps }) => steps.has('fence'));
      story.app.fail(story.app.config.home, undefined);
      await story.wait(9);
      repair();
      await story.wait(1);
      expect(story.findOpenOperation()?.noReturn).toBeUndefined();
      expect(story.findOpenOperation()?.rounds.at(-1)?.why).toContain('that was approved');
      await approveEach(story, 0, 15);
      expectBoundedLoss(story);
    }));

  test('is said to be exceeded if users stay in such a home after the call', { tags: 'core' }, () =>
    play(
      ['replica'],
      async (story) => {
        await askBesideUnstoppableHome(story);
        const repair = await refuseRecordChanges(story);
        await story.attendUntil(({ steps }) => steps.has('fence'));
        story.app.fail(story.app.config.home, undefined);
        await story.wait(5);
        expect(story.readSlack()).not.toContain('than you approved');
        await story.wait(20);
        expect(story.readSlack()).toContain('shop may lose more writes than you approved');
        expect(story.pages.join()).toContain('The loss may exceed what was approved');
        expect(story.pages.find((page) => page.includes('than you approved'))).toContain('failback shop keep shop-a');
        expect(story.pages.find((page) => page.includes('two writers'))).toContain('failback shop keep shop-a');
        expect(story.pages.join()).not.toContain('has the newest data');
        repair();
        await story.wait(4);
        expect(story.listOperations()[0]?.ended?.report?.rpo_s).toBeNull();
        expectTrueSpan(story, 7);
      },
      // No one heeds the warning, so the move does harm.
      ['no-worse-than-waiting'],
    ),
  );

  test(
    'is said to be exceeded if a lost home returns, and users still move as soon as they can',
    { tags: 'core' },
    () =>
      play(['replica'], async (story) => {
        const giveCapacity = await story.begin('tasks-do-not-start');
        story.setHomeServes(false);
        await story.wait(1);
        await story.ask('promote shop');
        await approve(story);
        await story.wait(6);
        expect(story.readSlack()).not.toContain('than you approved');
        await story.begin('home-apis-silent');
        story.setHomeServes(true);
        await story.wait(4);
        expect(story.readSlack()).toMatch(/than you approved.*Muster moves them as soon as it can/);
        expect(story.pages.join()).toContain('than you approved');
        giveCapacity();
        await story.wait(6);
        expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
        expect(story.pages.filter((page) => page.includes('than you approved'))).toHaveLength(1);
        expectTrueSpan(story, 2);
      }),
  );

  test('grows behind a stuck scale-out, and the page of two writers then advises no second promote', () =>
    play(
      ['replica'],
      async (story) => {
        await story.begin('tasks-do-not-start');
        await askBesideUnstoppableHome(story);
        await story.attendUntil(({ steps }) => steps.has('fence'));
        await story.wait(9);
        story.app.fail(story.app.config.home, undefined);
        await story.wait(3);
        expect(story.pages.find((page) => page.includes('two writers'))).toContain('has not moved the users yet');
      },
      // No one skips the stuck step, so the move does harm.
      ['no-worse-than-waiting'],
    ));

  test('is approved again if home’s APIs fall silent while people decide', () =>
    play(['aurora'], async (story) => {
      story.app.fail(story.app.config.home, { status: 503 });
      await story.ask('promote shop', { method: 'failover' });
      await story.begin('home-apis-silent');
      await approve(story);
      await waitForEndOrQuestion(story, 2);
      expect(story.findOpenOperation()?.rounds[1]?.why).toContain('Muster cannot stop us-east-2');
    }));

  test.each([
    ['asked-again', 'replica', 1],
    ['slow-approvers', 'replica', 14],
    ['slow-approvers', 'aurora', 6],
  ] as const)('%s: one round leaves a dead database (%s, %i minutes)', (_, database, after_min) =>
    play([database], async (story) => {
      setDatabaseStatus(story, 'home', 'failed');
      await story.wait(3);
      expect(await readFinalStatus(story)).toContain('if home stays down');
      expect(await story.ask('promote shop')).toContain('if home stays down');
      await approveEach(story, after_min, 30);
      expect(expectBoundedLoss(story)?.rounds).toHaveLength(1);
    }),
  );

  test.each(['writer-flaps', 'stale-status'])('%s: covers a writer that is shown as down, and writes', (name) =>
    play(['replica'], async (story) => {
      await askWhileUnreplicatedWriterReboots(story);
      if (name === 'writer-flaps') {
        setDatabaseStatus(story, 'home', null);
        schedule(story, 7, () => setDatabaseStatus(story, 'home', 'rebooting'));
      } else story.app.services.rds.setStatus('us-east-2', 'shop-a', 'rebooting', { isStale: true });
      await approveEach(story, 8, 25);
      expect(measureWrites(story).lost_min).toBeGreaterThan(6);
      expect(expectBoundedLoss(story)?.rounds).toHaveLength(1);
    }),
  );

  test('late-decision: is known after the recent metrics have ended', () =>
    play(['aurora'], async (story) => {
      story.setHomeServes(false);
      await story.wait(33);
      expect(await readFinalStatus(story)).toMatch(/at most [12] min/);
      await story.run('promote shop');
      expect(expectBoundedLoss(story)?.ended?.report?.rpo_s).toBeLessThan(180);
    }));
});

describe('a home that has recovered', () => {
  async function expectNewQuestion(story: Story, effect: string): Promise<void> {
    await approve(story);
    await story.wait(1);
    const { noReturn, rounds } = story.findOpenOperation() ?? {};
    expect(noReturn).toBeUndefined();
    expect(rounds?.map(({ isRenewal }) => isRenewal)).toEqual([false, true]);
    expect(story.readSlack()).toContain(
      `*What changed:* us-east-2 serves users again. Decline to stay. Approve ${effect}.`,
    );
  }

  test.each([
    ['aurora', 'moves without loss'],
    ['no-db', 'makes a planned move'],
  ] as const)('home-is-back: is left by a planned move, after a new question (%s)', (database, effect) =>
    play([database], async (story) => {
      story.setHomeServes(false);
      await story.wait(2);
      await story.ask('promote shop');
      story.setHomeServes(true);
      await story.wait(5);
      await expectNewQuestion(story, effect);
      await approveEach(story, 0, 10);
      expect(story.listOperations()).toMatchObject([{ plan: { forced: false }, ended: { outcome: 'succeeded' } }]);
    }),
  );

  test('is one question, also if some of its APIs still fail', () =>
    play(['aurora'], async (story) => {
      await story.begin('home-rds-silent');
      setDatabaseStatus(story, 'home', 'failed');
      await story.wait(2);
      await story.ask('promote shop');
      setDatabaseStatus(story, 'home', null);
      await approveEach(story, 1, 15);
      expect(expectBoundedLoss(story)?.rounds.map(({ isRenewal }) => isRenewal)).toEqual([false, true]);
    }));

  test('old-dialog: is not left by force from a dialog of the outage', () =>
    play(['aurora'], async (story) => {
      story.setHomeServes(false);
      await story.wait(2);
      await press(story, 'Open promote ...');
      story.setHomeServes(true);
      await story.wait(4);
      const requested_ms = story.now_ms();
      await story.submit();
      await expectNewQuestion(story, 'moves without loss');
      expect(story.readSlack(requested_ms)).not.toMatch(/Users are not served|has not answered since/);
    }));

  test('writer-back: keeps its unreplicated writes until people answer again', () =>
    play(['replica'], async (story) => {
      await askWhileUnreplicatedWriterReboots(story);
      setDatabaseStatus(story, 'home', null);
      await story.wait(8);
      await expectNewQuestion(story, 'moves by force');
    }));

  test.each([
    ['flap', 'aurora-cluster'],
    ['flap-replica', 'replica'],
  ] as const)('%s: can be left if it comes and goes', (_, database) =>
    play([database], async (story) => {
      flapHome(story, 3);
      await story.wait(1.7);
      await story.ask('promote shop');
      await approveEach(story, 2.3, 25);
      expect(expectBoundedLoss(story)?.rounds.length).toBeLessThanOrEqual(3);
    }),
  );
});
