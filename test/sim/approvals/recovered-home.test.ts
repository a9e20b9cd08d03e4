import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { setDatabaseStatus } from '../exits/faults.ts';
import { approveEach, measureWrites, waitForEndOrQuestion } from '../exits/steps.ts';
import { breakPages } from '../moves/smoke-tests.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const HOME = 'us-east-2';
const BO = { account: 'U0BO' };
const ERROR = { status: 500 };
const RECOVERY = /us-east-2 serves users again\*? since .*\. Decline, unless you still want to leave it\./;
const OUTAGE = /Users get errors|Users are not served|database does not work|more minute|roll ?back/;
const OBJECTION = 'Users are served again: us-east-2 has recovered';
/** Without a database, a move out of a failing home is forced, so a recovery leads to a new plan. */
const NEW_QUESTION = 'us-east-2 serves users again. Decline to stay.';

type Database = 'aurora' | 'replica' | 'no-db';
type Tell = (story: Story) => Promise<void>;

async function play(shape: Database | Config, tell: Tell): Promise<void> {
  const config = typeof shape === 'string' ? buildShape([shape, 'ecs', 'record']) : shape;
  expect(await tellStory(config, tell, { setup: shape === 'replica' ? { replica: 'postgres' } : {} })).toEqual([]);
}

function rollBack(story: Story, app = story.app): void {
  app.fail(HOME, undefined);
  story.note(`${app.name} is rolled back`, 'trouble');
}

async function release(story: Story): Promise<void> {
  for (const app of story.world.applications) app.fail(HOME, ERROR);
  story.note('a broken version is released', 'trouble');
  await story.wait(1.5);
}

async function requestInOutage(story: Story, target = 'shop'): Promise<void> {
  await release(story);
  await story.ask(`promote ${target}`);
}

/** Opens the second approver's dialog, which still shows the outage. */
async function readOutage(story: Story, target = 'shop'): Promise<void> {
  expect(await story.look(`approve ${target}`, BO)).not.toContain('users again');
}

function readRequest({ world }: Story): string {
  const messages = world.slack.workspace.messages.in(world.config.slack.channel);
  const texts = messages.map((message) => world.person('U0ANA').read(message));
  return texts.findLast((text) => /^# .*APPROVAL NEEDED/.test(text)) ?? expect.unreachable();
}

/** Returns the open questions about a pause: the operation's message, and its reply in the thread. */
function listQuestions({ world }: Story): readonly string[] {
  const messages = world.slack.workspace.messages.in(world.config.slack.channel);
  return messages
    .map((message) => world.person('U0ANA').read(message))
    .filter((text) => text.includes('DECISION NEEDED'));
}

/** Returns the minutes in which users' writes fail during the next `minutes`. */
async function measureFailed_min(story: Story, minutes: number): Promise<number> {
  const before_min = measureWrites(story).failed_min;
  await story.wait(minutes);
  return measureWrites(story).failed_min - before_min;
}

const isForced = (story: Story): boolean => story.findOpenOperation()?.plan.forced === true;

async function expectHomeKept(story: Story): Promise<void> {
  expect(await measureFailed_min(story, 2.5)).toBe(0);
  expect(story.readSlack()).toContain(isForced(story) ? NEW_QUESTION : OBJECTION);
  expect(story.findOpenOperation()).toMatchObject({ noReturn: undefined });
}

/** Expects that the move reaches its point of no return, and that the gate does not object on the way. */
async function expectHomeLeft(story: Story, application = 'shop'): Promise<void> {
  const hasLeft = (): boolean =>
    story.world
      .operationIds()
      .map(story.world.operation)
      .some((move) => move?.application === application && move.noReturn !== undefined);
  for (let count = 0; count < 50 && !hasLeft(); count += 1) await story.wait(0.2);
  expect(story.readSlack()).not.toContain(OBJECTION);
  expect(hasLeft()).toBe(true);
}

/** Expects that the request, the terminal and the dialog put the recovery first. Leaves the dialog open. */
async function expectRecoveryShown(story: Story): Promise<void> {
  const { err } = await new TerminalUser(story.world, 'arn:aws:iam::111122223333:user/bo').type('approve shop');
  for (const text of [readRequest(story), err, await story.look('approve shop', BO)]) {
    expect(text.split(/Method:|Data loss:/)[0]).toMatch(RECOVERY);
    expect(text).not.toMatch(OUTAGE);
  }
}

const ROLLBACKS: Readonly<Record<string, Tell>> = {
  'before the plan is not called an outage': async (story) => {
    await release(story);
    rollBack(story);
    const texts = [await story.ask('promote shop'), await story.look('approve shop', BO), readRequest(story)];
    expect(texts.join('\n')).not.toMatch(OUTAGE);
  },
  'between the plan and the request keeps home': async (story) => {
    await release(story);
    await story.look('promote shop');
    rollBack(story);
    await story.submit();
    await readOutage(story);
    await story.submit(BO);
    await expectHomeKept(story);
  },
  'while the request is open is shown, and people may still leave': async (story) => {
    await requestInOutage(story);
    rollBack(story);
    await story.wait(1.3);
    await expectRecoveryShown(story);
    await story.submit(BO);
    if (isForced(story)) await approveEach(story, 0, 1);
    await expectHomeLeft(story);
  },
  'just before the approval keeps home': async (story) => {
    await requestInOutage(story);
    await story.wait(1);
    await readOutage(story);
    rollBack(story);
    await story.submit(BO);
    await expectHomeKept(story);
  },
  'behind a dialog that stays open for minutes keeps home': async (story) => {
    await requestInOutage(story);
    await readOutage(story);
    rollBack(story);
    await story.wait(2.5);
    await story.submit(BO);
    await expectHomeKept(story);
  },
  'after the approval keeps home, unless force has already stopped it': async (story) => {
    await requestInOutage(story);
    await readOutage(story);
    await story.submit(BO);
    expect(story.findOpenOperation()?.steps.get('preflight')?.status).toBe('done');
    const isStopped = (story.findOpenOperation()?.steps.get('fence')?.acts.length ?? 0) > 0;
    expect(isStopped).toBe(isForced(story));
    rollBack(story);
    await (isStopped ? expectHomeLeft : expectHomeKept)(story);
  },
};

describe.each(['aurora', 'replica', 'no-db'] as const)('with %s', (database) => {
  test.each(Object.entries(ROLLBACKS))('a rollback %s', (_, tell) => play(database, tell));
});

test.each(['aurora', 'replica'] as const)('a database that has finished its reboot is a recovery (%s)', (database) =>
  play(database, async (story) => {
    setDatabaseStatus(story, 'home', 'rebooting');
    await story.wait(1.5);
    await story.ask('promote shop');
    await story.look('approve shop', { account: 'U0CHEN' });
    setDatabaseStatus(story, 'home', null);
    await story.wait(1.3);
    await expectRecoveryShown(story);

    await story.submit({ account: 'U0CHEN' });
    expect(await measureFailed_min(story, 2)).toBe(0);
    expect(story.findOpenOperation()).toMatchObject({ noReturn: undefined });
  }),
);

describe('a home whose health endpoint recovers while its page still fails', () => {
  const PAGE_FAILURE = 'the smoke test front fails';
  const ANY_RECOVERY = /(users|served|us-east-2 is healthy) again|has recovered|Decline(, unless| to stay| if)/;

  async function repairHealthOnly(story: Story, app = story.app): Promise<void> {
    await breakPages(story, 'home', () => 500, app);
    rollBack(story, app);
  }

  test.each(['aurora', 'no-db'] as const)('is not called recovered, until the page works too (%s)', (database) =>
    play(database, async (story) => {
      await requestInOutage(story);
      await repairHealthOnly(story);
      await story.wait(1.3);
      const { err } = await new TerminalUser(story.world, 'arn:aws:iam::111122223333:user/bo').type('approve shop');
      for (const text of [readRequest(story), err, await story.look('approve shop', BO), story.readSlack()])
        expect(text).not.toMatch(ANY_RECOVERY);
      expect(readRequest(story)).toContain(PAGE_FAILURE);
      // A forced move mutes the watch, whose alert then stays open.
      const headline = isForced(story) ? 'has an open alert' : `passes its health check, but ${PAGE_FAILURE}`;
      expect(await story.look('status shop')).toContain(`shop ${headline}`);

      story.app.application.pageFaults.set(HOME, undefined);
      await story.wait(1.3);
      await expectRecoveryShown(story);
    }),
  );

  test.each(['aurora', 'replica', 'no-db'] as const)('is left without a further question (%s)', (database) =>
    play(database, async (story) => {
      await requestInOutage(story);
      await story.wait(1);
      await readOutage(story);
      await repairHealthOnly(story);
      await story.submit(BO);
      await expectHomeLeft(story);
    }),
  );

  test('is left even if the page fails in the standby too', () =>
    play('aurora', async (story) => {
      await requestInOutage(story);
      await readOutage(story);
      await repairHealthOnly(story);
      await breakPages(story, 'standby');
      await story.submit(BO);
      await expectHomeLeft(story);
    }));

  test('gets no advice to stay in the new plan after it was lost', () =>
    play('aurora', async (story) => {
      const endLoss = await story.begin('home-lost');
      await story.wait(2);
      await story.ask('promote shop');
      await readOutage(story);
      await breakPages(story, 'home');
      endLoss();
      await story.wait(3);
      await story.submit(BO);
      await waitForEndOrQuestion(story, 2);

      expect(story.findOpenOperation()?.rounds).toHaveLength(2);
      expect(readRequest(story)).not.toMatch(/again\. Decline to stay/);
    }));

  test('in a later wave does not wait for a first wave that has recovered', () =>
    play(buildShape(['aurora', 'ecs', 'record'], ['aurora', 'ecs', 'record']), async (story) => {
      await requestInOutage(story, 'all');
      await readOutage(story, 'all');
      rollBack(story);
      await repairHealthOnly(story, story.world.applications[1]);
      await story.wait(1.3);
      expect(readRequest(story)).toMatch(/Serving users again:\*? shop\./);

      await story.submit(BO);
      await expectHomeLeft(story, 'blog');
    }));
});

describe('a home that fails again', () => {
  async function approveAtRollback(story: Story): Promise<void> {
    await requestInOutage(story);
    await story.wait(1);
    await readOutage(story);
    rollBack(story);
    await story.submit(BO);
  }

  /** Breaks home again, and returns the seconds until Muster moves the writer. That wait is the price of the gate. */
  async function measureRelapse_s(story: Story): Promise<number> {
    const relapsed_ms = story.now_ms();
    expect(story.findOpenOperation()).toMatchObject({ noReturn: undefined });
    story.app.fail(HOME, ERROR);
    await story.wait(3);
    return (Date.parse(story.listOperations()[0]?.noReturn?.at ?? '') - relapsed_ms) / 1000;
  }

  test('while the gate waits is left within seconds', () =>
    play('aurora', async (story) => {
      await approveAtRollback(story);
      await story.wait(1);
      expect(await measureRelapse_s(story)).toBeLessThanOrEqual(12);
    }));

  test('after the gate has asked is left without an answer', () =>
    play('aurora', async (story) => {
      await approveAtRollback(story);
      await waitForEndOrQuestion(story, 4);
      expect(story.findOpenOperation()?.steps.get('preflight')?.pause?.why).toContain(OBJECTION);

      await story.wait(2);
      // The reconciler checks once a minute, the pause ends 20 seconds later, and the step then checks again.
      expect(await measureRelapse_s(story)).toBeLessThanOrEqual(60 + 20 + 15);
    }));

  test('while a lock keeps the question open makes the question explain Retry, and not the recovery', () =>
    play('aurora', async (story) => {
      await approveAtRollback(story);
      await waitForEndOrQuestion(story, 4);
      await story.look('lock shop we are investigating');
      await story.wait(0.5);
      expect(listQuestions(story)).toEqual(Array(2).fill(expect.stringContaining(OBJECTION)));

      story.app.fail(HOME, ERROR);
      await story.wait(1.5);
      const relapse = expect.stringMatching(/Cause at .*: The outage has returned\..*\n• \*Retry\* checks again/);
      expect(listQuestions(story)).toEqual([relapse, relapse]);
      expect(listQuestions(story).join()).not.toContain(OBJECTION);
    }));

  test('gets no advice to decline at its next recovery', () =>
    play('no-db', async (story) => {
      await requestInOutage(story);
      for (const fault of [undefined, ERROR, undefined]) {
        story.app.fail(HOME, fault);
        await story.wait(1.3);
      }
      expect(readRequest(story)).toMatch(/serves users again.*It failed again after an earlier recovery\.\n/);
    }));
});

describe('a group', () => {
  const buildGroup = (first: Database): Config => buildShape([first, 'ecs', 'record'], ['aurora', 'ecs', 'record']);
  const rollBackAll = (story: Story): void => {
    for (const app of story.world.applications) rollBack(story, app);
  };

  test.each(['aurora', 'no-db'] as const)(
    'names a recovered member (%s), which does not hold up a later wave',
    (database) =>
      play(buildGroup(database), async (story) => {
        await requestInOutage(story, 'all');
        await readOutage(story, 'all');
        rollBack(story);
        await story.wait(1.3);
        expect(readRequest(story)).toMatch(/Serving users again:\*? shop\.\n.*Users get errors/);

        await story.submit(BO);
        await expectHomeLeft(story, 'blog');
      }),
  );

  test('stays if all its members have recovered unseen', () =>
    play(buildGroup('aurora'), async (story) => {
      await requestInOutage(story, 'all');
      await story.wait(1);
      await readOutage(story, 'all');
      rollBackAll(story);
      await story.submit(BO);
      await story.wait(1.5);
      await expectHomeKept(story);
    }));

  test('moves if its dialog has named the recovered members', () =>
    play(buildGroup('aurora'), async (story) => {
      await requestInOutage(story, 'all');
      rollBackAll(story);
      await story.wait(1.3);
      expect(readRequest(story)).not.toMatch(OUTAGE);
      expect(await story.ask('approve all', BO)).toMatch(/Serving users again:\*? shop, blog\./);
      await expectHomeLeft(story, 'blog');
    }));
});

describe.each([
  ['with', { healthUrl: 'https://api.shop.example.com/healthz' }],
  ['without', {}],
])('a further entrance %s a healthUrl', (_, health) => {
  const config = changeShop(buildShape(['aurora', 'ecs', 'record']), (app) => {
    const traffic = requireZone(app.traffic);
    const home = { ...traffic.home, target: `api-${traffic.home.target}` };
    const standby = { ...traffic.standby, target: `api-${traffic.standby.target}` };
    const entrance = { record: 'api.shop.example.com', names: [], ipv6: false, home, standby, ...health };
    return { ...app, traffic: { ...traffic, entrances: [entrance] } };
  });

  test.each([
    ['that still fails lets the move go on', ERROR, expectHomeLeft],
    ['that has recovered too keeps home', undefined, expectHomeKept],
  ])('%s', (_title, fault, expectOutcome) =>
    play(config, async (story) => {
      await requestInOutage(story);
      await readOutage(story);
      rollBack(story);
      story.app.entrances[1]?.fail(HOME, fault);
      await story.wait(1.3);
      expect(readRequest(story)).toMatch(/The main entrance serves users again.*Decline if the others work too/);

      await story.submit(BO);
      await expectOutcome(story);
    }),
  );
});
