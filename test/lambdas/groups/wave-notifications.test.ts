import { afterEach, describe, expect, test, vi } from 'vitest';
import { GROUP_PAGE_FORMATTERS } from '../../../core/groups/page.ts';
import { canFailbackWait } from '../../../core/steps/diagnosis/waiting-failback.ts';
import type { Message } from '../../../core/wording/block-kit.ts';
import { publishGroup } from '../../../lambdas/groups/publish.ts';
import { pageIfDue } from '../../../lambdas/runner/paging.ts';
import { endedPromote } from '../../core/messages-world.ts';
import { fakeAws } from '../aws.ts';
import { prepareWave, splitStages, type WaveWorld } from '../wave-world.ts';

afterEach(() => vi.restoreAllMocks());

const READY = { kind: 'wave-awaited' } as const;

/** Draws the wave's message. Returns the new posts in the channel, which notify people, and the edits. */
async function draw(wave: WaveWorld) {
  const [posts, edits]: [string[], string[]] = [[], []];
  const toText = ({ blocks, text }: Message): string => (blocks.length === 0 ? text : JSON.stringify(blocks));
  const slack = {
    postMessage: async (channel: string, message: Message, { threadTs = '', isBroadcast = false }) => {
      if (threadTs === '' || isBroadcast) posts.push(toText(message));
      return { ok: true, value: { channel, ts: `${Date.now()}.${threadTs === '' ? 0 : 1}` } };
    },
    updateMessage: async (value: object, message: Message) => {
      edits.push(toText(message));
      return { ok: true, value };
    },
  };
  const deps = { ...wave.context, slack, getNow_ms: Date.now, sleep: async () => undefined, publishedCache: new Map() };
  await publishGroup(deps as never, wave.group);
  return { posts, edits };
}

async function drawn(wave: WaveWorld): Promise<WaveWorld> {
  await draw(wave);
  return wave;
}

describe('the posts of a wave', () => {
  test('the question about the move is one post, which waits for the members that are about to ask', async () => {
    const wave = await drawn(prepareWave().note('blog', READY).note('wiki', READY));
    expect((await draw(wave.askToMove('shop'))).posts).toEqual([]);
    expect((await draw(wave.pass(4).askToMove('blog'))).posts).toEqual([]);
    expect((await draw(wave.pass(4).askToMove('wiki'))).posts).toEqual([
      expect.stringMatching(/<@U0BO>.*Stage 2 of 2.*3 applications/),
    ]);
    expect((await draw(wave.pass(30))).posts).toEqual([]);
  });

  test('the post waits at most 15 seconds for a ready member that does not ask', async () => {
    const wave = await drawn(prepareWave().note('blog', READY));
    expect((await draw(wave.askToMove('shop').pass(15))).posts).toHaveLength(1);
  });

  async function addLatecomer() {
    const wave = await drawn(prepareWave());
    await draw(wave.askToMove('shop').askToMove('blog'));
    return { wave, ...(await draw(wave.pass(300).askToMove('wiki'))) };
  }

  test('a latecomer gets a new post, and the earlier question stays open', async () => {
    const { wave, posts, edits } = await addLatecomer();
    expect(posts).toEqual([expect.stringMatching(/<@U0BO>.*Stage 2 of 2.*wiki.*Approve/)]);
    expect(edits.join()).not.toContain('This question is closed');
    expect((await draw(wave.pass(30))).posts).toEqual([]);
  });

  test('a request that expires is repeated in one new post, also while a latecomer’s is open', async () => {
    const { wave } = await addLatecomer();
    expect((await draw(wave.pass(600).repeat('shop').repeat('blog'))).posts).toHaveLength(1);
    expect((await draw(wave.pass(300).repeat('wiki'))).posts).toHaveLength(1);
  });

  test('the end is a new post with the to-dos of each member', async () => {
    const wave = await drawn(prepareWave({ shop: {}, blog: {} }));
    const report = endedPromote().operation().ended?.report ?? expect.unreachable();
    for (const name of wave.names) {
      const own = { ...report, drift: [], noStandbySince: null, toDo: [`Start the jobs of ${name} again.`] };
      wave.put(name, 'operation-ended', { outcome: 'succeeded', why: 'it is home', report: own });
    }
    expect((await draw(wave)).posts).toEqual([
      expect.stringMatching(
        /<@U0ANA>.*DONE: failback of wave 1.*For shop: Start the jobs of shop.*For blog: Start the/s,
      ),
    ]);
  });
});

describe('the pages of a wave', () => {
  /** Each member looks for a due page every minute. Returns the pages' incidents and texts. */
  async function listPages(wave: WaveWorld, span_min: number): Promise<readonly string[]> {
    await draw(wave);
    const calls = fakeAws({ Publish: {} });
    const deps = { ...wave.context, getNow_ms: Date.now, pageFormatter: GROUP_PAGE_FORMATTERS };
    for (let minute = 0; minute < span_min; minute += 1)
      for (const member of wave.pass(60).members) await pageIfDue(member, deps as never, canFailbackWait);
    return calls.map(({ input }) => {
      const { AlarmName, NewStateReason } = JSON.parse(JSON.parse((input as { Message: string }).Message).http);
      return `${AlarmName.split('-')[1]}: ${NewStateReason}`;
    });
  }

  const askAll = (): WaveWorld => prepareWave().askToMove('shop').askToMove('blog').askToMove('wiki');

  test('the page that closes an expired request does not speak for the members of another team', () => {
    const wave = askAll();
    const votes = { seq: 0, mac: '' };
    wave.put('shop', 'approval-decided', { round: 2, decision: 'expired', by: [], votes });

    const { text } = GROUP_PAGE_FORMATTERS.formatResolvedPage(wave.get('shop'), wave.config);
    expect(text).toMatch(/^failback-all-\S+ was not answered in time\. To follow it/);
  });

  test('the move pages only once if every member can wait, also if the request is repeated', async () => {
    const wave = askAll();
    expect(await listPages(wave, 15)).toEqual([expect.stringMatching(/^shop: .*3 applications.*pages only once/s)]);
    for (const name of wave.names) wave.repeat(name).observeUsers(name, 'all');
    expect(await listPages(wave, 10)).toEqual([]);
  });

  test('the move pages at each step of the escalation if the users of its last member fail', async () => {
    const pages = await listPages(askAll().observeUsers('wiki', 'none'), 10);
    expect(pages).toEqual(Array(2).fill(expect.stringMatching(/^shop: (?!.*(only once|To postpone))/s)));
  });

  test('a latecomer has its own page', async () => {
    const wave = prepareWave().askToMove('shop').askToMove('blog');
    expect(await listPages(wave, 5)).toEqual([expect.stringMatching(/^shop: .*2 applications/s)]);
    expect(await listPages(wave.askToMove('wiki'), 5)).toEqual([expect.stringMatching(/^wiki: .*1 application /s)]);
  });

  test('two teams at different stages are each paged about their own', async () => {
    expect(await listPages(splitStages(), 3)).toEqual([
      expect.stringMatching(/^wiki: (?!.*(Stage 2|shop)).*Stage 1 of 2.*Can approve: chen, eli, fay\./s),
      expect.stringMatching(/^shop: (?!.*(Stage 1|wiki)).*Stage 2 of 2.*Can approve: ana, bo, chen\./s),
    ]);
  });
});
