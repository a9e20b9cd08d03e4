import { expect, test } from 'vitest';
import { changeApp, HOME, OWNER, playPartners, STANDBY, USER } from '../partners/partners.ts';
import { awaitMoveQuestion, buildWave, requestWave } from './waves.ts';

/** Bo, who approves the other members, is no approver of this one. */
const withOtherTeam = (fleet: Parameters<typeof changeApp>[0], name: string) =>
  changeApp(fleet, name, () => ({ approvers: ['ana', 'chen', 'eli'] }));

test('if home is lost halfway, the group’s promote takes over the members that have left the standby', () =>
  playPartners(withOtherTeam(buildWave(OWNER, USER, USER), 'wiki'), async (partners, story) => {
    await story.run('promote all');
    const id = await requestWave(partners);
    await story.ask(`approve ${id}`, { account: 'U0CHEN' });
    await awaitMoveQuestion(partners, 'shop', 'blog', 'wiki');
    await story.wait(0.3);
    for (const account of ['U0ANA', 'U0BO']) await story.ask(`approve ${id}`, { account });

    await partners.waitUntil(() => partners.getMove('shop').noReturn);
    const repair = await partners.fail('shop', HOME);
    await partners.waitUntil(() => partners.getMove('blog').ended);
    await partners.waitUntil(() => partners.getMove('shop').steps.has('verify'));
    await story.wait(1);
    story.setHomeServes(false);
    repair();
    await partners.awaitPause('shop');

    expect(await story.ask('promote all')).toMatch(/2 applications\* to us-west-2.*wiki is left out/s);
    await partners.decide('approve all');
    await partners.waitUntil(() => ['shop', 'blog'].every((name) => partners.getMove(name).ended), 20);

    const listEnds = (name: string) =>
      story.listOperations(partners.getApp(name)).map(({ plan, ended }) => `${plan.kind} ${ended?.outcome}`);
    expect(listEnds('shop').slice(1)).toEqual(['failback failed', 'promote succeeded']);
    expect(listEnds('blog').slice(1)).toEqual(['failback succeeded', 'promote succeeded']);
    expect(partners.getMove('wiki').steps.has('fence')).toBe(false);
    expect(await story.look(`watch ${id}`)).toContain(`${HOME} may not be ready`);
    for (const app of story.world.applications) expect(story.readUsers(app)).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }));

test('a member of another team holds only its partner, and its decline separates no one', () => {
  const fleet = { ...buildWave(USER, USER, OWNER), changes: { usedDatabases: { blog: ['wiki'] } } };
  return playPartners(withOtherTeam(fleet, 'wiki'), async (partners, story) => {
    await story.run('promote all');
    const id = await requestWave(partners);
    await partners.decide(`approve ${id}`);

    await awaitMoveQuestion(partners, 'shop');
    expect(Date.parse(partners.getMove('shop').rounds[1]?.askedAt ?? '')).toBeLessThan(
      Date.parse(partners.getMove('shop').request.requestedAt ?? '') + 8 * 60_000,
    );
    await story.wait(0.3);
    await partners.decide(`approve ${id}`);
    await story.look('decline wiki not today', { account: 'U0ELI' });
    await story.ask(`approve ${id}`);
    await partners.waitUntil(() => partners.getMove('shop').ended);

    expect(partners.getMove('wiki').ended?.outcome).toBe('declined');
    expect(partners.getMove('blog').steps.has('fence')).toBe(false);
    expect(story.world.applications.map((app) => story.readUsers(app).join())).toEqual(
      [HOME, STANDBY, STANDBY].map((region) => `${region} ok>${region}`),
    );
  });
});
