import { expect, test } from 'vitest';
import { findPartnerWait } from '../../../core/operation/groups/partner-wait.ts';
import { STORES } from '../../../sandbox/explorer/settings/setting-values.ts';
import { Stage } from '../../../sandbox/explorer/stage.ts';
import { TROUBLES } from '../../../sandbox/explorer/troubles.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import {
  buildThreeDatabases,
  buildTwoDatabases,
  buildTwoUsers,
  changeApp,
  HOME,
  OWNER,
  playPartners,
  STANDBY,
  USER,
  withPromoteRule,
} from './partners.ts';

test('a second database waits for its application’s tasks, and every view shows the wait', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    expect(await partners.awaitReady('blog')).toBe('blog waits for shop, which shares a database and is not ready');
    expect(await story.look('status')).toContain('blog waits for shop');
    await story.wait(1);
    expect(story.readSlack()).toContain('*Waiting for shop, which shares a database: 1* (blog)');
    expect(partners.failed_min).toBe(0);
    heal();
    await partners.expectArrival(STANDBY);
    expect(partners.measureGap_s()).toBeLessThan(6);
  }));

test.each([
  ['late', buildTwoDatabases, 'shop', 'blog'],
  ['early', buildTwoUsers, 'blog', 'shop'],
])('nothing moves if the standby of the %s partner breaks during the wait', (_, build, late, early) =>
  playPartners(build(), async (partners, story) => {
    const heal = await partners.promoteStalled(late);
    await partners.awaitReady(early);
    await partners.fail('shop', STANDBY);
    heal();
    expect(await partners.awaitPause('shop')).toContain(STANDBY);
    await story.wait(0.5);
    expect(findPartnerWait(partners.getMove('blog'))?.lacks).toBe('decision');
    expect(partners.failed_min).toBe(0);
  }),
);

test('a partner without a database keeps its users and its switches at home until the owner is ready', () =>
  playPartners(buildTwoUsers(OWNER, [...USER, 'switch']), async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    await partners.awaitReady('blog');
    await story.wait(0.5);
    expect(partners.getMove('blog').steps.get('set-switches')?.acts).toEqual([]);
    expect(partners.failed_min).toBe(0);
    heal();
    await partners.expectArrival(STANDBY);
  }));

test('a replica’s users are served while it waits for a partner, and while people renew its approval', () =>
  playPartners(
    withPromoteRule(buildTwoUsers(['replica', 'ecs', 'stop']), { valid_minutes: 5 }),
    async (partners, story) => {
      const heal = await partners.promoteStalled('blog');
      await story.wait(5);
      heal();
      await partners.waitUntil(() => partners.isAsking('shop'));
      await story.wait(0.5);
      expect(partners.failed_min).toBe(0);
      await partners.approve('shop');
      await partners.expectArrival(STANDBY);
    },
  ));

test('partners whose approvals have aged ask again at once', () =>
  playPartners(withPromoteRule(buildTwoDatabases(), { valid_minutes: 5 }), async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    await story.wait(5);
    heal();
    await partners.waitUntil(() => partners.isAsking('shop') && partners.isAsking('blog'));
    await partners.approve('blog');
    await story.wait(0.5);
    expect(partners.failed_min).toBe(0);
    await partners.approve('shop');
    await partners.expectArrival(STANDBY);
    expect(partners.measureGap_s()).toBeLessThan(6);
  }));

test('a move waits for the approval of its partner’s partner', () =>
  playPartners(
    changeApp(buildThreeDatabases(), 'wiki', () => ({ approvers: ['ana', 'chen', 'eli'] })),
    async (partners, story) => {
      await partners.promoteAll();
      await story.wait(0.5);
      expect(findPartnerWait(partners.getMove('blog'))).toMatchObject({
        partner: 'wiki',
        lacks: 'approval',
        step: 'preflight',
      });
      await story.ask('approve all', { account: 'U0CHEN' });
      await partners.expectArrival(STANDBY);
      expect(partners.measureGap_s()).toBeLessThan(6);
    },
  ));

test('a partner’s expired request pauses the move, and Skip moves it alone', () =>
  playPartners(
    changeApp(withPromoteRule(buildTwoUsers(), { expires_minutes: 1, page_minutes: [] }), 'blog', () => ({
      approvers: ['ana', 'chen', 'eli'],
    })),
    async (partners, story) => {
      await partners.promoteAll();
      expect(await partners.awaitPause('shop')).toBe(
        `blog shares a database and stays in ${HOME}, so this move may break writes. Abort keeps them together`,
      );
      expect(partners.getMove('blog').rounds[0]?.decision?.outcome).toBe('expired');
      await partners.decide('skip shop');
      await partners.waitUntil(() => partners.getMove('shop').noReturn, 3);
      expect(story.readSlack()).not.toContain('no longer blocks');
    },
  ));

test('a skipped scale-out releases the partner', () =>
  playPartners(buildTwoDatabases(), async (partners) => {
    await partners.promoteStalled('shop');
    await partners.awaitPause('shop');
    expect(partners.failed_min).toBe(0);
    await partners.decide('skip shop');
    await partners.waitUntil(() => partners.measureGap_s() < 6, 2);
  }));

test('no move waits for a later wave', () => {
  const { changes, config } = buildTwoUsers();
  return playPartners({ changes, config: { ...config, groups: { all: [['shop'], ['blog']] } } }, async (partners) => {
    await partners.promoteAll();
    await partners.expectArrival(STANDBY);
  });
});

test('neither a maintenance page nor a table with one writing region stops users during the wait', () => {
  const { changes, config } = changeApp(buildTwoUsers(), 'blog', () => ({ data: [...STORES['one-region']] }));
  return playPartners({ changes, config: pageWhileMoving.config?.(config) ?? config }, async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    await partners.awaitReady('blog');
    await story.wait(1);
    expect(findPartnerWait(partners.getMove('blog'))?.step).toBe('stop-writes');
    expect(partners.failed_min).toBe(0);
    heal();
    await partners.expectArrival(STANDBY);
  });
});

test('neither partner begins if the early one’s database reboots during the wait', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    await story.wait(1);
    const blog = new Stage(story.world, story.world.applications[1] ?? story.app);
    await TROUBLES['follower-reboots']?.begin(blog, story.people);
    heal();
    await story.wait(4);
    expect([partners.getMove('shop').noReturn, partners.getMove('blog').noReturn]).toEqual([undefined, undefined]);
    expect(JSON.stringify(partners.getMove('blog').notes)).toContain('rebooting');
  }));
