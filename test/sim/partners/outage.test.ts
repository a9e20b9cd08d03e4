import { expect, test } from 'vitest';
import { findSeparation } from '../../../core/operation/groups/partner-wait.ts';
import { breakRoute53 } from '../exits/faults.ts';
import { buildTwoDatabases, buildTwoUsers, HOME, playPartners, STANDBY } from './partners.ts';

const QUESTION = `Users fail while shop waits for blog, which shares a database and is not ready. Without it, writes may fail in ${STANDBY} too`;

test('an outage during the wait pages people, and its question ends once the partner is ready', () =>
  playPartners(buildTwoUsers(), async (partners, story) => {
    const heal = await partners.promoteStalled('blog');
    await partners.awaitReady('shop');
    await partners.fail('shop', HOME);
    expect(await partners.awaitPause('shop')).toBe(QUESTION);
    await partners.waitUntil(() => story.pages.some((page) => page.includes('shop waits for blog')), 4);
    expect(story.readSlack()).toContain(`*Skip* moves to ${STANDBY} without blog. Writes may then fail.`);
    heal();
    await partners.expectArrival(STANDBY);
  }));

test('writes that begin to fail during the wait are noticed, and Skip moves the application alone', () =>
  playPartners(buildTwoUsers(), async (partners) => {
    await partners.promoteStalled('blog');
    await partners.awaitReady('shop');
    await partners.fail('shop', HOME, { status: 500, onlyWrites: true });
    expect(await partners.awaitPause('shop')).toContain('Users fail while shop waits for blog');
    expect(partners.failed_min).toBeLessThan(3);
    await partners.decide('skip shop');
    await partners.waitUntil(() => partners.getMove('shop').noReturn, 1);
  }));

test('a move that was planned in an outage does not wait', () =>
  playPartners(buildTwoUsers(), async (partners, story) => {
    await partners.fail('shop', HOME);
    await story.wait(1);
    await partners.promoteStalled('blog');
    await partners.waitUntil(() => story.readUsers().join() === `${STANDBY} ok>${STANDBY}`, 4);
    expect(partners.getMove('blog').noReturn).toBeUndefined();
  }));

test('an application that recovers unseen still moves with a partner that is down', () =>
  playPartners(buildTwoUsers(), async (partners, story) => {
    const rollBack = await partners.fail('shop', HOME);
    await partners.fail('blog', HOME);
    await story.wait(1);
    await story.ask('promote all');
    await story.look('approve all', { account: 'U0BO' });
    rollBack();
    await story.submit({ account: 'U0BO' });
    await partners.waitUntil(() => partners.getMove('shop').noReturn, 3);
    expect(partners.getMove('shop').steps.get('preflight')?.progress).toBeUndefined();
  }));

test('both partners ask for a forced move if home is lost during the wait', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    const heal = await partners.promoteStalled('shop');
    await partners.awaitReady('blog');
    story.setHomeServes(false);
    heal();
    await partners.waitUntil(() => partners.isAsking('shop') && partners.isAsking('blog'), 4);
    await story.people.attend('approve', 12);
    await partners.expectArrival(STANDBY);
  }));

test('the question about an aborted partner gives way to a forced move if home is lost', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    await partners.promoteStalled('shop');
    await story.look('abort shop');
    expect(await partners.awaitPause('blog')).toContain(`shop shares a database and stays in ${HOME}`);
    expect(partners.failed_min).toBe(0);
    story.setHomeServes(false);
    await partners.waitUntil(() => partners.isAsking('blog'), 4);
    expect(partners.getMove('blog').rounds.at(-1)?.plan.forced).toBe(true);
  }));

test('after a refused switchover, the pause, the page and the status name the partner', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    await partners.refuseMove('blog');
    await partners.promoteAll();
    await partners.waitUntil(() => story.pages.some((page) => /the move of shop.*blog.* is still in/s.test(page)), 8);
    expect(await story.look('status shop')).toContain(`blog shares a database and is still in ${HOME}`);
    expect(story.readSlack()).toContain(`shop shares a database and has left for ${STANDBY}`);
  }));

test('after a refused failover, the alert names the partner until it follows', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    const heal = await partners.refuseMove('blog');
    story.setHomeServes(false);
    await story.wait(1);
    await partners.promoteAll();
    await story.wait(1.5);
    expect(story.readSlack()).toContain(
      `*Moving to ${STANDBY}.* Writes may fail: blog shares a database and is still in ${HOME}.`,
    );
    heal();
    await story.wait(1.5);
    expect(findSeparation(partners.getMove('shop'))).toBeUndefined();
  }));

test('a rescue that waits for Route 53 does not promise that nothing is lost, because its partner may move', () =>
  playPartners(buildTwoDatabases(['aurora-cluster', 'ecs', 'record']), async (partners, story) => {
    const warning = `blog shares a database and may move at once, so writes may be lost or fail even if ${HOME} returns`;
    await breakRoute53(story);
    story.setHomeServes(false);
    await story.wait(2);
    expect(await story.ask('promote shop')).toContain(warning);
    await partners.approve('shop');
    expect(await partners.awaitPause('shop')).toContain(warning);
    expect(story.readSlack()).not.toContain('nothing is lost');
  }));
