import { expect, test } from 'vitest';
import { HOME, OWNER, playPartners, STANDBY, USER } from '../partners/partners.ts';
import { awaitMoveQuestion, buildWave, leaveHome, listChannelPosts, press, requestWave, WAVE_BUTTON } from './waves.ts';

test('a wave comes home with one request, and two people approve each stage of each member', { tags: 'core' }, () =>
  playPartners(buildWave(OWNER, USER), async (partners, story) => {
    const { views } = story.world.slack.workspace;
    const approve = async (account: string): Promise<string> => {
      views.clear(account);
      const dialog = await press(story, account, 'Approve ...');
      await story.submit({ account });
      return dialog;
    };
    await leaveHome(partners);

    const start_ms = story.now_ms();
    await requestWave(partners);
    expect(await approve('U0BO')).toMatch(/Stage 1 of 2.*2 applications/s);

    await awaitMoveQuestion(partners, 'shop', 'blog');
    await story.wait(0.3);
    expect(await approve('U0BO')).toMatch(/Stage 2 of 2.*After yours, 1 more.*2 applications/s);
    await story.wait(0.5);
    expect(story.world.applications.map((app) => story.readUsers(app).join())).toEqual(
      Array(2).fill(`${STANDBY} ok>${STANDBY}`),
    );
    await approve('U0CHEN');
    await partners.expectArrival(HOME);
    await story.wait(0.3);

    for (const name of ['shop', 'blog']) {
      const { rounds } = partners.getMove(name);
      expect(rounds.map(({ votes }) => votes.map(({ identity }) => identity))).toEqual([['bo'], ['bo', 'chen']]);
      expect(rounds.map(({ decision }) => decision?.by)).toEqual([
        ['ana', 'bo'],
        ['bo', 'chen'],
      ]);
    }
    expect(listChannelPosts(story, start_ms)).toEqual([
      expect.stringMatching(/APPROVAL NEEDED.*@bo.*Stage 1 of 2.*2 applications/s),
      expect.stringMatching(/APPROVAL NEEDED.*@ana.*Stage 2 of 2.*2 applications/s),
      expect.stringMatching(/@ana.*DONE: failback of wave 1 of the group all.*2 of 2 applications moved/s),
    ]);
    expect(story.pages).toEqual([]);
  }),
);

test('only the list’s button requests a wave, only once, and the group’s name can only abort it', () =>
  playPartners(buildWave(USER, USER), async (partners, story) => {
    const listFailbacks = () => ['shop', 'blog'].map((name) => partners.getMove(name));
    await leaveHome(partners);
    for (const reason of ['wave 1', 'modal:open-wave'])
      expect(await story.look(`failback all ${reason}`)).toMatch(/Failback of a group.*\[Fail back wave 1 \.\.\.]/s);

    expect(await story.look('plan all')).toMatch(/^(?!.*wave 1).*shop is left out.*blog is left out/s);

    const [both, late] = [['U0ANA', 'U0BO'], 'U0CHEN'];
    for (const account of [...both, late]) await story.look('failback all', { account });
    await Promise.all(both.map((account) => press(story, account, WAVE_BUTTON)));
    await Promise.all(both.map((account) => story.submit({ account })));
    await story.wait(0.3);
    const ids = new Set(listFailbacks().map(({ request }) => request.group?.id));
    expect([...ids]).toEqual([expect.stringMatching(/^failback-all-/)]);
    expect(story.world.applications.map((app) => story.listOperations(app).length)).toEqual([2, 2]);
    expect(await press(story, late, WAVE_BUTTON)).toMatch(/Stage 1 of 2.*requested this move.*\[Approve]/s);

    for (const command of ['approve', 'retry', 'skip', 'watch', 'decline'])
      expect(await story.look(`${command} all`, { account: 'U0ELI' }), command).toContain([...ids][0]);
    expect(listFailbacks().flatMap(({ rounds }) => rounds.flatMap(({ votes }) => votes))).toEqual([]);

    await story.submit({ account: late });
    await awaitMoveQuestion(partners, 'shop', 'blog');
    expect(await story.look('abort all')).toContain('aborting 2 operations');
    await partners.waitUntil(() => listFailbacks().every(({ ended }) => ended));
    expect(listFailbacks().map(({ ended }) => ended?.outcome)).toEqual(['aborted', 'aborted']);
    for (const app of story.world.applications) expect(story.readUsers(app)).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }));

test('the end of a wave is a new post, which names the rows that a forced promote lost', () =>
  playPartners(buildWave(OWNER, USER), async (partners, story) => {
    story.setHomeServes(false);
    await story.wait(1);
    await leaveHome(partners);
    story.setHomeServes(true);
    await story.wait(25);

    await requestWave(partners);
    const start_ms = story.now_ms();
    await story.people.attend('approve', 30);
    await partners.expectArrival(HOME);
    await story.wait(0.3);
    expect(listChannelPosts(story, start_ms).at(-1)).toMatch(
      /@ana.*DONE: failback of wave 1.*recover the rows that the promote lost.*applies to shop/s,
    );
  }));
