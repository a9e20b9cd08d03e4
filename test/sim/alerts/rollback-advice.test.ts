import { expect, test } from 'vitest';
import { listCurrentRollbackAdvice } from '../../../core/slack/messages/partial-outage.ts';
import { PAST_OUTAGES } from '../../../sandbox/world/past-outages.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const ADVICE = 'If you just deployed, roll back first. If not, suspect AWS';
const AURORA: ShapeWord[] = ['aurora', 'ecs', 'record'];
const LAMBDA: ShapeWord[] = ['no-db', 'no-compute', 'record', 'table'];

/** Begins the troubles, and returns the text of each view once Muster has paged. */
async function readViews(story: Story, troubles: readonly string[]) {
  for (const trouble of troubles) await story.begin(trouble);
  for (let minute = 0; minute < 8 && story.pages.length === 0; minute += 1) await story.wait(1);
  await story.wait(0.2);

  const terminal = new TerminalUser(story.world, 'arn:aws:iam::111122223333:user/ana');
  return {
    alert: story.readSlack(story.startedAt_ms),
    page: story.pages.join('\n'),
    status: await story.look('status shop'),
    plan: await story.look('plan shop'),
    statusJson: (await terminal.type('status shop', { json: true })).out,
    planJson: (await terminal.type('plan shop', { json: true })).out,
  };
}

test.each<[string, ShapeWord[], string, offer: RegExp]>([
  ['Aurora', AURORA, 'broken-release', /Open promote/],
  ['a read replica in the mode drill', ['replica', 'ecs', 'record', 'drill'], 'broken-release', /dr plan shop/],
  ['the mode observe', [...AURORA, 'observe'], 'broken-release', /dr plan shop/],
  ['Lambda without a database', LAMBDA, 'broken-release', /Open promote/],
  ['a share of the requests', AURORA, 'home-answers-500-60-percent', /Open promote/],
])('every view advises a rollback before the move: %s', async (_, words, trouble, offer) => {
  const broken = await tellStory(buildShape(words), async (story) => {
    const views = await readViews(story, [trouble]);
    for (const [view, text] of Object.entries(views)) expect(text, view).toContain(ADVICE);
    expect(views.alert.split(ADVICE)[1]).toMatch(offer);
    expect(views.status).not.toContain('Parts of');
  });
  expect(broken).toEqual([]);
});

test('a release to both regions gets the advice, although no move is offered', async () => {
  const broken = await tellStory(buildShape(LAMBDA), async (story) => {
    const views = await readViews(story, ['broken-release', 'standby-answers-500-100-percent']);
    for (const [view, text] of Object.entries(views)) expect(text, view).toContain(ADVICE);
    expect(views.alert).toContain('Do not move');
  });
  expect(broken).toEqual([]);
});

test.each<[string, ShapeWord[], string[]]>([
  ['ECS fails too', AURORA, ['broken-release', 'home-ecs-fails']],
  ['the database is down', AURORA, ['broken-release', 'home-upgrade-fails']],
  ['the region of an application on Lambda is lost', LAMBDA, ['home-lost']],
])('no view advises a rollback if %s', async (_, words, troubles) => {
  const broken = await tellStory(buildShape(words), async (story) => {
    const views = await readViews(story, troubles);
    expect(views.page).toContain('shop is down');
    for (const [view, text] of Object.entries(views)) expect(text, view).not.toContain('roll back');
  });
  expect(broken).toEqual([]);
});

test.each<[string, ShapeWord[][], name: string]>([
  ['a read replica', [['replica', 'ecs', 'record', 'fence']], 'shop'],
  ['a group', [AURORA, AURORA], 'all'],
])('every view names the database’s upgrade instead of advising a rollback: %s', async (_, shapes, name) => {
  const broken = await tellStory(buildShape(...shapes), async (story) => {
    const views = await readViews(story, ['home-database-upgrades', 'home-answers-503']);
    const board = await story.look('status');
    const dialog = await story.look(`promote ${name}`);
    for (const [view, text] of Object.entries({ ...views, board, dialog })) {
      expect(text, view).toMatch(/RDS shows the database as `?upgrading/);
      expect(text, view).not.toMatch(/roll back first|Works:[^\n]*database shop/);
    }
  });
  expect(broken).toEqual([]);
});

test('no view advises a rollback while the writer is in the standby, whose new tasks may be locked out', async () => {
  const broken = await tellStory(buildShape(AURORA), async (story) => {
    const views = await readViews(story, ['hand:switchover', 'broken-release']);
    const home = (await story.world.person('U0ANA').openHome()).text;
    expect(views.page).toContain('shop is down');
    for (const [view, text] of Object.entries({ ...views, home })) expect(text, view).not.toContain('roll back');
  });
  expect(broken).toEqual([]);
});

test('the alert and the status advise a rollback until the move is approved', async () => {
  const broken = await tellStory(buildShape(AURORA), async (story) => {
    await story.begin('broken-release');
    await story.wait(2);
    expect(await story.ask('promote shop')).toContain(ADVICE);
    const terminal = new TerminalUser(story.world, 'arn:aws:iam::111122223333:user/ana');
    expect((await terminal.type('status shop')).out).toMatch(/roll\s+back/);
    await story.wait(1);
    expect(story.readSlack()).toMatch(/has requested the move.*\n.*roll back first/);

    await story.attendUntil(({ steps }) => steps.has('preflight'));
    expect((await terminal.type('status shop')).out).toMatch(/^(?!.*roll\s+back).*under\s+way/s);
  });
  expect(broken).toEqual([]);
});

/** Returns the text of Bo's Approve dialog above its field, and what `muster approve` shows him. */
async function readApproval(story: Story, name: string): Promise<readonly string[]> {
  const [aboveField = ''] = (await story.look(`approve ${name}`, { account: 'U0BO' })).split('To confirm');
  const { out, err } = await new TerminalUser(story.world, 'arn:aws:iam::111122223333:user/bo').type(`approve ${name}`);
  return [aboveField, `${out} ${err}`.replaceAll(/\s+/g, ' ')];
}

test.each<[string, ShapeWord[][], name: string]>([
  ['Aurora', [AURORA], 'shop'],
  ['a read replica', [['replica', 'ecs', 'record', 'fence']], 'shop'],
  ['a group', [AURORA, AURORA], 'all'],
])('the second approver reads the advice among the facts, until home has recovered: %s', async (_, shapes, name) => {
  const broken = await tellStory(buildShape(...shapes), async (story) => {
    const rollBack = await story.begin('broken-release');
    await story.wait(2);
    expect(await story.ask(`promote ${name}`)).toContain(ADVICE);
    for (const text of await readApproval(story, name)) {
      expect(text.split(ADVICE)).toHaveLength(2);
      expect(text.split(ADVICE)[1]).toMatch(/(Data|Worst) loss/);
      expect(text).not.toMatch(/blog[^.]*Muster sees only/);
    }

    rollBack();
    await story.wait(3);
    for (const text of await readApproval(story, name)) expect(text).toMatch(/^(?!.*roll back first).*users again/s);
  });
  expect(broken).toEqual([]);
});

test('the second approver reads the advice after the loss if the standby is not ready', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await story.begin('broken-release');
    await story.wait(2);
    await story.ask('promote shop');
    for (const text of await readApproval(story, 'shop')) {
      expect(text.split(ADVICE)).toHaveLength(2);
      expect(text).toMatch(/NOT ready.*Data loss.*roll back first.*Method:/s);
    }
  });
  expect(broken).toEqual([]);
});

test('the second approver is not advised to roll back once the whole region is lost', async () => {
  const broken = await tellStory(buildShape(AURORA), async (story) => {
    await story.begin('broken-release');
    await story.wait(2);
    await story.ask('promote shop');
    story.setHomeServes(false);
    await story.wait(3);
    for (const text of await readApproval(story, 'shop')) expect(text).toMatch(/^(?!.*roll back first).*Data loss/s);
  });
  expect(broken).toEqual([]);
});

test('a later approval has no advice to roll back once the move has begun to stop home', async () => {
  const broken = await tellStory(buildShape(AURORA), async (story) => {
    await story.begin('broken-release');
    await story.wait(2);
    await story.ask('promote shop');

    const adviceCounts: number[] = [];
    await story.attendUntil((operation) => {
      adviceCounts.push(listCurrentRollbackAdvice(operation).length);
      return operation.steps.has('verify');
    });
    expect(adviceCounts.join('')).toMatch(/^1+0+$/);
  });
  expect(broken).toEqual([]);
});

test.each(PAST_OUTAGES.map(({ name }) => name))('no view blames the team for AWS’s outage of %s', async (name) => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    const { alert, page, status, plan } = await readViews(story, [`home:${name}`]);
    expect(page).toMatch(/shop (is down|fails for some users)/);
    for (const text of [alert, page, status, plan])
      expect(text.replaceAll(ADVICE, '')).not.toMatch(/roll ?back|deployed|your (release|deployment)/i);
  });
  expect(broken).toEqual([]);
});
