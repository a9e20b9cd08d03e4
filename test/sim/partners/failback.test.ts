import { expect, test } from 'vitest';
import { findPartnerWait } from '../../../core/operation/groups/partner-wait.ts';
import { buildTwoDatabases, buildTwoUsers, HOME, OWNER, playPartners, STANDBY } from './partners.ts';

test('failbacks that are requested one after the other move together', () =>
  playPartners(buildTwoDatabases([...OWNER, 'worker']), async (partners, story) => {
    await partners.promoteAll();
    await partners.expectArrival(STANDBY);
    partners.failed_min = 0;
    await story.ask('failback shop');
    await partners.approve('shop');
    await partners.approve('shop');
    expect(await partners.awaitPause('shop')).toContain('Request /dr failback blog');
    await story.ask('failback blog');
    await partners.approve('blog');
    await partners.waitUntil(() => partners.isAsking('blog'));
    expect(partners.getMove('shop').steps.has('fence')).toBe(false);
    await partners.approve('blog');
    await partners.expectArrival(HOME);
    expect(partners.measureGap_s()).toBeLessThan(6);
    expect(partners.failed_min).toBeLessThan(4);
  }));

test('a failback asks its second question only after its partner’s rebuild', () =>
  playPartners(buildTwoUsers(['replica', 'ecs', 'stop']), async (partners, story) => {
    await partners.promoteAll();
    await partners.expectArrival(STANDBY);
    await story.wait(3);
    partners.failed_min = 0;
    await story.ask('failback shop');
    await story.ask('failback blog');
    await story.attendUntil(({ steps }) => steps.has('await-sync'));
    expect(findPartnerWait(partners.getMove('blog'))?.step).toBe('preflight');
    expect(partners.getMove('blog').rounds).toHaveLength(1);
    await story.attendUntil(({ steps }) => steps.has('preflight'));
    await partners.approve('blog');
    await story.wait(1);
    expect(partners.failed_min).toBe(0);
    await partners.approve('shop');
    await partners.expectArrival(HOME);
  }));
