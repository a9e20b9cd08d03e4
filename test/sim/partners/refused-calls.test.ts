import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { findSeparation } from '../../../core/operation/groups/partner-wait.ts';
import { DENIED_CALLS, denyCalls } from '../../../sandbox/explorer/faults/denied-calls.ts';
import type { Trouble } from '../../../sandbox/explorer/stage.ts';
import { findCounter, startCounter } from '../../../sandbox/explorer/truth/counter.ts';
import { hasField } from '../../../sandbox/rehearsal/seen.ts';
import type { ShapeWord } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { HOME, type Partners, playPartners, STANDBY } from './partners.ts';
import { buildSharedTable } from './shared-table.ts';

const RECORD: readonly ShapeWord[] = ['no-db', 'lambda', 'record'];
const DATABASE: readonly ShapeWord[] = ['aurora-cluster', 'ecs', 'stop'];
const DNS_CHANGE = 'shop us-east-1 route-53:ChangeResourceRecordSets';
const WAY = 'To lose nothing, bring blog back first: `/dr failback blog`.';
const LOSS = `An abort loses updates: blog shares a table and has left for ${STANDBY}, and these users would write in ${HOME}.`;

/** The group is promoted while AWS denies one call, which is named or chosen by a trouble. */
function play(
  config: Config,
  call: string | Trouble | undefined,
  tell: (partners: Partners, story: Story, heal: () => void) => Promise<void>,
) {
  return playPartners({ config, changes: {} }, async (partners, story) => {
    startCounter(story.world, story.app);
    await story.wait(3);
    const heal = await story.begin('denial', typeof call === 'string' ? denyCalls(call) : call);
    await partners.promoteAll();
    await tell(partners, story, heal);
  });
}

const countLost = (story: Story): number | undefined =>
  findCounter(story.app)
    ?.listMissing(HOME)
    .filter(({ at_ms }) => at_ms < story.now_ms() - 5_000).length;

async function expectBothAtHome(partners: Partners): Promise<void> {
  const { story } = partners;
  await partners.waitUntil(() => ['shop', 'blog'].every((name) => partners.getMove(name).ended));
  await story.wait(3);
  for (const app of story.world.applications) expect(story.readUsers(app)).toEqual([`${HOME} ok>${HOME}`]);
  expect(countLost(story)).toBe(0);
  expect(story.pages.join()).not.toContain('may have lost');
}

async function awaitSeparation(partners: Partners, name: string): Promise<void> {
  await partners.waitUntil(() => findSeparation(partners.getMove(name))?.isAhead);
  await partners.story.wait(0.2);
}

async function failBack(partners: Partners, name: string): Promise<void> {
  await partners.story.ask(`failback ${name}`);
  await partners.approve(name);
  await partners.approve(name);
}

test('if AWS refuses the stop of one partner, both stay at home', { tags: ['core'] }, () =>
  play(buildSharedTable(), `blog ${HOME} lambda:PutFunctionConcurrency`, async (partners) => {
    await expectBothAtHome(partners);
    expect(partners.getMove('shop').ended?.why).toContain(`blog shares a table and stays in ${HOME}`);
  }),
);

test('a partner whose database has moved waits for the one that stays, and can move back', () =>
  play(buildSharedTable(DATABASE, RECORD), `blog ${HOME} lambda:PutFunctionConcurrency`, async (partners, story) => {
    expect(await partners.awaitPause('shop')).toContain('so this move would lose updates');
    await story.wait(0.2);
    expect(story.readSlack()).toContain(`Move back* to ${HOME} needs approvals: \`/dr failback shop\``);

    await story.ask('failback shop');
    await story.people.attend('approve', 15);
    await expectBothAtHome(partners);
  }));

test('the pause of a partner that cannot follow names the way back, and both return without a loss', () =>
  play(buildSharedTable(RECORD, RECORD), DNS_CHANGE, async (partners, story) => {
    await awaitSeparation(partners, 'shop');
    expect(story.readSlack()).toContain(WAY);

    await partners.waitUntil(() => partners.getMove('blog').ended);
    await failBack(partners, 'blog');
    await expectBothAtHome(partners);
  }));

test('a Retry that succeeds does not move users while their partner returns', () =>
  play(buildSharedTable(RECORD, RECORD), DNS_CHANGE, async (partners, _, heal) => {
    await partners.waitUntil(() => partners.getMove('blog').ended);
    await failBack(partners, 'blog');
    await partners.waitUntil(() => partners.getMove('blog').steps.get('stop-writes')?.acts.length);
    heal();
    await partners.decide('retry shop');
    await expectBothAtHome(partners);
  }));

// Either may make its call first. If that one is refused, the other never leaves.
test('the way back works if AWS refuses the second of two switchovers', () =>
  play(buildSharedTable(DATABASE, DATABASE), DENIED_CALLS['call-denied:database-2'], async (partners, story) => {
    const isLeftBehind = (name: string) => findSeparation(partners.getMove(name))?.isAhead;
    await partners.waitUntil(() => isLeftBehind('shop') || isLeftBehind('blog'));
    const [first, second] = isLeftBehind('blog') ? ['shop', 'blog'] : ['blog', 'shop'];
    await story.wait(0.2);
    expect(story.readSlack()).toContain(WAY.replaceAll('blog', first));

    await partners.awaitPause(first);
    await failBack(partners, first);
    await partners.waitUntil(() => partners.getMove(first).ended);
    // The second has stopped nothing, and its abort no longer needs a second approver.
    await story.look(`abort ${second}`);
    await expectBothAtHome(partners);
  }));

test('an abort that parts them states the loss, needs a second approver, and pages', { tags: ['core'] }, () =>
  play(buildSharedTable(RECORD, RECORD), DNS_CHANGE, async (partners, story) => {
    await partners.waitUntil(() => partners.getMove('blog').ended);
    for (const line of ['abort shop', 'abort all', 'abort shop without blog'])
      expect(await story.look(line)).toContain(`${LOSS} ${WAY} To abort and lose them, ask an approver who has not`);
    expect(await story.look('abort shop too slow', { account: 'U0BO' })).toContain('`/dr abort shop without blog`');
    expect(partners.getMove('shop').abort).toBeUndefined();
    expect(countLost(story)).toBe(0);

    const since_ms = story.now_ms();
    await story.look('abort shop without blog', { account: 'U0BO' });
    const advice = 'To end that, run `/dr failback blog` or `/dr promote shop`.';
    expect(story.readSlack(since_ms)).toContain(advice);
    expect(story.readSlack(since_ms)).not.toContain('Most writes lost:* none');
    await story.wait(4);
    expect(story.pages.filter((page) => page.includes(advice.replaceAll('`', '')))).toHaveLength(1);
  }),
);

test('the dialog of Abort states the loss, and counts as its acceptance', () =>
  play(buildSharedTable(RECORD, RECORD), DNS_CHANGE, async (partners, story) => {
    await partners.waitUntil(() => partners.getMove('blog').ended);
    const { id } = partners.getMove('shop');
    const bo = story.world.person('U0BO');
    await bo.click('modal:abort', { in: ({ blocks }) => JSON.stringify(blocks).includes(`"operation\\":\\"${id}`) });
    expect(bo.read(await bo.waitForModal(hasField('reason')))).toContain(LOSS);

    await story.submit({ account: 'U0BO' });
    expect(partners.getMove('shop').abort?.departedPartner).toBe('blog');
  }));

test('a rescue advises no return to the lost home, and its abort states the loss too', () =>
  playPartners({ config: buildSharedTable(), changes: {} }, async (partners, story) => {
    await story.begin('denial', denyCalls(DNS_CHANGE));
    story.setHomeServes(false);
    await story.wait(2);
    await partners.promoteAll();
    await awaitSeparation(partners, 'shop');
    expect(await story.look('abort shop', { account: 'U0BO' })).toContain(`${LOSS} To keep them together, let this`);
    expect(story.readSlack()).not.toContain(WAY);
  }));

test('an abort still states the loss while the partner returns and has not stopped yet', () =>
  play(buildSharedTable(RECORD, RECORD), DNS_CHANGE, async (partners, story) => {
    await partners.waitUntil(() => partners.getMove('blog').ended);
    await story.begin('second denial', denyCalls(`blog ${STANDBY} lambda:PutFunctionConcurrency`));
    await failBack(partners, 'blog');
    await partners.waitUntil(() => partners.getMove('blog').steps.get('stop-writes')?.acts.length);
    expect(await story.look('abort shop')).toContain(LOSS);
  }));
