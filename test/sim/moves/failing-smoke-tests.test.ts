import { describe, expect, test } from 'vitest';
import { NOTHING_NEEDED_TEXT } from '../../../core/slack/messages/left-to-do.ts';
import { failApi } from '../../../sandbox/explorer/faults/faults.ts';
import { ELSEWHERE, inAnotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { approve, approveEach, measureWrites, press, waitForEndOrQuestion } from '../exits/steps.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { breakPages, findPauseReason, move, play, readMessage } from './smoke-tests.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const AURORA = buildShape(['aurora', 'ecs', 'record']);
const GROUP = buildShape(['aurora', 'ecs', 'record'], ['aurora', 'ecs', 'record']);
const OBJECTION = `The smoke test front fails only in ${STANDBY}`;
const TASK = `yourself: the smoke test front failed in ${STANDBY}.`;

const type = ({ world }: Story, line: string, json = false) =>
  new TerminalUser(world, 'arn:aws:iam::111122223333:user/bo').type(line, { json });

async function expectQuestion(story: Story, line = 'promote shop'): Promise<void> {
  expect(findPauseReason(await move(story, line))).toContain(OBJECTION);
  expect(readMessage(story, /^# .*DECISION NEEDED/)).toContain(OBJECTION);
  expect(story.readUsers()).toEqual([`${HOME} ok>${HOME}`]);
  expect(measureWrites(story).failed_min).toBe(0);
}

async function loseHome(story: Story): Promise<void> {
  await story.begin('home-lost');
  await story.wait(2);
}

describe('a planned move asks before it takes users to a broken page', () => {
  test.each([
    ['replica', 500],
    ['no-db', 'hang'],
  ] as const)('with %s, if the page’s answer is %s', (database, how) =>
    play(
      buildShape([database, 'ecs', 'record']),
      async (story) => {
        await breakPages(story, 'standby', () => how);
        await expectQuestion(story);
      },
      { setup: database === 'replica' ? { replica: 'postgres' } : {} },
    ),
  );

  test('in a live drill, which opens a finding after Skip', () =>
    play(AURORA, async (story) => {
      await breakPages(story, 'standby');
      await expectQuestion(story, 'drill shop live');

      await story.people.attend('approve', 30);
      await story.wait(1);
      expect(story.readSlack()).toContain('Served and verified from outside missed: no: the smoke test front failed');
    }));

  test('in another account', () =>
    play(inAnotherAccount(AURORA), async (story) => {
      expect(story.app.config.account).toMatchObject({ id: ELSEWHERE.id });
      await breakPages(story, 'standby');
      await expectQuestion(story);
    }));

  test('once a cold standby has started', () =>
    play(buildShape(['aurora', 'ecs', 'record', 'cold']), async (story) => {
      await breakPages(story, 'standby');
      await expectQuestion(story);
    }));

  test('in a group’s later wave, after the first has moved', () =>
    play(GROUP, async (story) => {
      const blog = story.world.applications[1] ?? expect.unreachable();
      await breakPages(story, 'standby', () => 500, blog);
      await move(story, 'promote all');
      await story.wait(5);

      expect(findPauseReason(story.findOpenOperation(blog) ?? expect.unreachable())).toContain(OBJECTION);
      expect([story.readUsers(), story.readUsers(blog)]).toEqual([
        [`${STANDBY} ok>${STANDBY}`],
        [`${HOME} ok>${HOME}`],
      ]);
    }));

  test('in a failback', () =>
    play(AURORA, async (story) => {
      await move(story, 'promote shop');
      await breakPages(story, 'home');
      expect(findPauseReason(await move(story, 'failback shop'))).toContain(`front fails only in ${HOME}`);
      expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
    }));

  test('and sends the page at most 100 times until then', () =>
    play(AURORA, async (story) => {
      await breakPages(story, 'standby');
      await expectQuestion(story);
      await story.wait(2);
      const requestCount = story.app.application.pageFaults.countRequests(STANDBY);
      expect(requestCount).toBeGreaterThan(2);
      expect(requestCount).toBeLessThanOrEqual(100);
    }));
});

describe('a move that waits for a page goes on by itself', () => {
  test.each([
    ['once the page is repaired', (story: Story) => story.app.application.pageFaults.set(STANDBY, undefined)],
    ['once users fail at home', (story: Story) => story.app.fail(HOME, { status: 500 })],
  ])('%s', (_, change) =>
    play(AURORA, async (story) => {
      await breakPages(story, 'standby');
      await story.ask('promote shop');
      await approve(story);
      await story.wait(1);
      expect(story.readSlack()).toContain(OBJECTION);

      change(story);
      await waitForEndOrQuestion(story, 10);
      expect(story.listOperations()[0]?.ended?.outcome).toBe('succeeded');
    }),
  );
});

test('a page that needs the writer costs a Skip, and leaves no task', () =>
  play(AURORA, async (story) => {
    await breakPages(story, 'standby', () => (story.app.writerRegion() === STANDBY ? undefined : 500));
    await expectQuestion(story);

    await press(story, 'Skip ...', 'U0BO');
    await story.submit({ account: 'U0BO' });
    await story.wait(1);
    await approveEach(story, 0, 10);
    await story.wait(0.3);
    expect(readMessage(story, /^# .*DONE/)).toContain(`shop serves users from ${STANDBY}`);
  }));

describe('a rescue to a broken page', () => {
  test('is as quick as one to a working page, unless the page hangs after users have arrived', async () => {
    const measure = async (how?: 500 | 'hang') => {
      const times = { verified_ms: 0, ended_ms: 0 };
      await play(AURORA, async (story) => {
        if (how) await breakPages(story, 'standby', () => how);
        await loseHome(story);
        const { steps } = await move(story, 'promote shop');
        times.verified_ms = Date.parse(steps.get('verify')?.startedAt ?? '');
        times.ended_ms = Date.parse(steps.get('verify')?.endedAt ?? '');
      });
      return times;
    };
    const [working, broken, hanging] = [await measure(), await measure(500), await measure('hang')];

    expect([broken.verified_ms, hanging.verified_ms]).toEqual([working.verified_ms, working.verified_ms]);
    expect(broken.ended_ms - working.ended_ms).toBeLessThan(1_000);
    expect(hanging.ended_ms - working.ended_ms).toBeLessThan(11_000);
  });

  test('is not held while only some of home’s users fail', () =>
    play(AURORA, async (story) => {
      await breakPages(story, 'standby');
      story.app.fail(HOME, { status: 500, share: 0.5 });
      await story.wait(2);
      expect((await move(story, 'promote shop')).ended?.outcome).toBe('succeeded');
      expect(story.readSlack()).not.toContain(OBJECTION);
    }));

  test('is not held by an earlier wave that works at home', () =>
    play(GROUP, async (story) => {
      const blog = story.world.applications[1] ?? expect.unreachable();
      await breakPages(story, 'standby');
      await story.begin('blog-fails', {
        begin: () => {
          blog.fail(HOME, { status: 500 });
          return () => blog.fail(HOME, undefined);
        },
      });
      await story.wait(2);
      await move(story, 'promote all');
      await story.wait(5);

      expect(story.readSlack()).not.toContain(OBJECTION);
      expect(story.readUsers(blog)).toEqual([`${STANDBY} ok>${STANDBY}`]);
    }));

  test('names the smoke test in every view, until a person dismisses it', () =>
    play(AURORA, async (story) => {
      await breakPages(story, 'standby');
      await loseHome(story);
      const { ended, id } = await move(story, 'promote shop');
      expect(ended?.outcome).toBe('succeeded');

      const done = readMessage(story, /^# .*DONE/);
      const views = [done, await story.look('status shop'), await story.look('status shop details')];
      for (const text of [...views, (await type(story, 'status shop')).out]) {
        expect(text).toContain(TASK);
        expect(text).not.toMatch(/serves users/);
      }
      expect(story.readSlack()).not.toContain(NOTHING_NEEDED_TEXT);
      expect(await story.look('report shop')).toContain('the smoke test front failed');
      expect(JSON.parse((await type(story, `report ${id}`, true)).out).criteria).toContainEqual(
        expect.objectContaining({ measured: 'no: the smoke test front failed', verdict: 'missed' }),
      );
      const statusJson = (await type(story, 'status shop', true)).out;
      expect(statusJson).toMatch(/"canWrite": ?"all"/);
      expect(statusJson).toMatch(/"says": ?"[^"]*smoke test front failed/);

      await story.look('dismiss shop smoke-test');
      expect(await story.look('status shop')).toContain(`shop serves users from ${STANDBY}`);
    }));

  test('does not hold a later wave, and is named in the group’s message and in the list', () =>
    play(GROUP, async (story) => {
      await breakPages(story, 'standby');
      await loseHome(story);
      await move(story, 'promote all');
      await story.wait(5);

      const done = readMessage(story, /^# .*DONE.*all/);
      expect(done).toMatch(/Moved, but a smoke test FAILED: 1\*? \(shop\)/);
      expect(done).toMatch(/Moved and verified: 1\*? \(blog\)/);
      expect(done).toContain(TASK);
      const list = await story.look('status');
      expect(list).toContain(`blog*\nServed from ${STANDBY}`);
      expect(list).toMatch(/Needs attention: shop\*\nLooks healthy in us-west-2\n.*\n.*front/);
    }));
});

test('a drill finds a broken page', () =>
  play(AURORA, async (story) => {
    await breakPages(story, 'standby');
    await story.run('drill shop');
    await story.wait(0.3);
    expect(await story.look('status shop')).toMatch(/NOT ready.*front.* failed in the drill/s);
  }));

test('the advice to stay defers to the team’s monitoring while AWS’s APIs and home’s pages fail', () =>
  play(AURORA, async (story) => {
    await breakPages(story, 'home');
    for (const service of ['ecs', 'rds']) await story.begin(service, failApi({ service, how: '503' }, [], 'home'));
    await story.wait(3);

    expect(await story.look('status shop')).toContain('do not move unless your own monitoring shows that users fail');
    const dialog = await story.look('promote shop');
    expect(dialog).toContain('move only if your own monitoring shows that they fail');
    expect(dialog).toContain('Do not move (recommended)');
  }));
