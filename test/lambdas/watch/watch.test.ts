import { beforeEach, describe, expect, test, vi } from 'vitest';
import { buildPlanAndFacts, eventAt, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { timeoutError } from '../aws.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { approvedAt, fenceStepDone, noReturnAt, operationEnded } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';
import { fakeNetwork } from '../web.ts';
import {
  CONFIG,
  clusters,
  HOME,
  ledger,
  STANDBY,
  slack,
  types,
  USERS,
  useLedger,
  useWatchedShop,
  watched,
  writerIn,
} from './watched-shop.ts';

useWatchedShop();

test('a healthy application causes no page or Slack message', async () => {
  const { run, pages } = await watched();
  expect([run.failure, pages, slack.posted, types()]).toEqual([undefined, [], [], []]);
});

test('an outage causes one page and one message', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  expect((await watched()).pages).toHaveLength(1);
  expect([slack.posted.length, types()]).toEqual([1, ['service-changed', 'watch-told']]);
  expect((await watched()).pages).toEqual([]);
  expect(slack.posted).toHaveLength(1);
});

test('a page that SNS refuses is sent by a later run, once', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  await watched({ Publish: new Error('refused') });
  expect(String((await watched({ Publish: new Error('refused') })).run.failure)).toContain('refused');
  expect((await watched()).pages).toHaveLength(1);
  // One post, and the two edits that add and drop the line about the failed page.
  expect([(await watched()).pages, slack.posted.length]).toEqual([[], 3]);
});

test('a page that SNS refused is not sent after the outage', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  await watched({ Publish: new Error('refused') });
  fakeNetwork.ask = () => ({ status: 200 });
  expect([(await watched()).pages, (await watched()).pages]).toEqual([[], []]);
});

describe('applications of a group that fail together', () => {
  const NAMES = ['shop', 'blog', 'wiki'];
  beforeEach(() => {
    useLedger(createMemoryLedger({ now: () => new Date().toISOString() }));
  });
  const listPosts = () => slack.posted.map((body) => new URLSearchParams(body)).filter((call) => !call.has('ts'));
  const failTogether = (names: readonly string[], answers = {}) => {
    fakeNetwork.ask = () => ({ status: 503 });
    const applications = Object.fromEntries(
      names.map((name) => [name, CONFIG.applications['shop'] ?? expect.unreachable()]),
    );
    return watched(answers, undefined, { ...CONFIG, applications, groups: { two: [['blog', 'wiki']], all: [NAMES] } });
  };

  test('applications that fail together cause one page for their largest group', async () => {
    const { run, pages } = await failTogether([...NAMES, 'admin']);
    expect([run.failure, pages.length]).toEqual([undefined, 2]);
    expect(JSON.stringify(pages)).toContain('ALARM: Muster: users of admin are not served"');
    expect(JSON.stringify(pages)).toMatch(/are not served \(group all\).*To move all: \/dr promote all/);
    expect(listPosts()).toHaveLength(1);
    expect(decodeURIComponent(slack.posted.at(-1) ?? '')).toMatch(
      /admin, blog, shop, wiki.*group all.*group two.*promote of admin/s,
    );
  });

  test.each([
    [120, '1.2', 'true'],
    [901, null, null],
  ])(
    'a group member that fails %i s later is announced in the channel (thread: %s)',
    async (after_s, thread, broadcast) => {
      useLedger(createMemoryLedger({ now: () => new Date(Date.now() - after_s * 1000).toISOString() }));
      await failTogether(['shop']);
      await failTogether(['shop', 'wiki']);
      expect(['thread_ts', 'reply_broadcast', 'text'].map((key) => listPosts()[1]?.get(key))).toEqual([
        thread,
        broadcast,
        expect.stringMatching(/<@U0ANA>.*wiki/),
      ]);
    },
  );

  test('a member gets a new alert if the shared one was deleted', async () => {
    await failTogether(['shop']);
    vi.mocked(fetch).mockResolvedValueOnce(Response.json({ ok: false, error: 'message_not_found' }));
    await failTogether(['shop', 'wiki']);
    expect(listPosts()[1]?.get('text')).toContain('wiki is down');
  });

  test.each([
    [120, 0],
    [301, 1],
  ])('a group member that fails %i s later causes %i more pages', async (after_s, count) => {
    useLedger(createMemoryLedger({ now: () => new Date(Date.now() - after_s * 1000).toISOString() }));
    await failTogether(['shop', 'blog']);
    expect((await failTogether(NAMES)).pages).toHaveLength(count);
  });

  test('a group outage is paged again if SNS rejects the first page', async () => {
    let tries = 0;
    const { run, pages } = await failTogether(NAMES, { Publish: () => (++tries === 1 ? new Error('refused') : {}) });
    expect([String(run.failure), pages.length]).toEqual([expect.stringContaining('refused'), 2]);
  });
});

test('a monitoring run waits for its page and fails if the page fails', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  let answer: (given: object | Error) => void = () => undefined;
  const Publish = () =>
    new Promise<object | Error>((resolve) => {
      answer = resolve;
    });
  let turns = 0;
  const isTold = (): boolean => {
    turns += types().includes('watch-told') ? 1 : 0;
    return turns > 50;
  };
  const { run, isDone } = await watched({ Publish }, isTold);
  expect(run.isOver).toBe(false);
  answer(new Error('SNS does not take it'));
  await isDone;
  expect(String(run.failure)).toContain('SNS does not take it');
});

test('a partial outage causes a page', async () => {
  let nth = 0;
  fakeNetwork.ask = ({ host }) => {
    if (host !== USERS) return { status: 200 };
    nth += 1;
    return { status: nth === 3 ? 200 : 503 };
  };
  expect((await watched()).pages).toHaveLength(1);
  expect(ledger.streams.get(ledger.watch('shop'))?.[0]?.event.data).toMatchObject({
    service: 'at-risk',
    isPartial: true,
  });
});

test('a failing part of home causes a message but no page while users are served', async () => {
  expect((await watched({ DescribeServices: timeoutError() })).pages).toEqual([]);
  expect(types()).toEqual(['service-changed', 'watch-told']);
});

test('a message that Slack refuses is sent by the next run, without a second page', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  slack.answer = { ok: false, error: 'channel_not_found' };
  const { pages, run } = await watched();
  expect([pages.length, run.failure, types()]).toEqual([1, undefined, ['service-changed']]);
  slack.answer = { ok: true, channel: 'C0INCIDENT', ts: '1.2' };
  vi.setSystemTime(Date.parse(timeAt(60)));
  vi.spyOn(Date, 'now').mockReturnValue(Date.parse(timeAt(60)));
  expect((await watched()).pages).toEqual([]);
  expect(types()).toEqual(['service-changed', 'watch-told']);
});

test('a stopped database is an outage even if the health endpoint passes', async () => {
  expect((await watched({ DescribeDBClusters: clusters('stopped') })).pages).toHaveLength(1);
});

test('a DNS resolver timeout is not reported as an outage', async () => {
  fakeNetwork.resolve = () => new Error('ETIMEOUT');
  expect([(await watched()).pages, slack.posted, types()]).toEqual([[], [], []]);
});

test('an outage stays open when Route 53 fails over to a read-only standby', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  await watched();
  fakeNetwork.resolve = (_, name) => [name.includes('use1') ? HOME : STANDBY];
  fakeNetwork.ask = ({ host }) => (host === HOME ? new Error('ECONNRESET') : { status: 200 });
  await watched({ DescribeDBClusters: clusters('stopped') });
  expect(types()).toEqual(['service-changed', 'watch-told']);
});

test('outage alerts are suppressed during a move and resume afterwards', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  const begun = [...approvedAt(60), fenceStepDone('fenced', 70), noReturnAt(80)];
  useLedger((await setUpReconciler(begun, 600)).ledger);
  expect([(await watched()).pages, slack.posted, types()]).toEqual([[], [], []]);
  expect(ledger.streams.get(ledger.placement('shop'))).toHaveLength(1);
  useLedger((await setUpReconciler([...begun, operationEnded('succeeded', 400)], 600)).ledger);
  fakeNetwork.resolve = (_, name) => [name.includes('use1') ? HOME : STANDBY];
  expect((await watched()).pages).toHaveLength(1);
  expect(decodeURIComponent(slack.posted.join())).toContain('failback');
  expect(slack.posted.join()).not.toContain('open-promote');
});

test('each approver gets the alert if the channel is archived', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  slack.answer = { ok: false, error: 'is_archived' };
  await watched();
  expect(slack.posted.flatMap((one) => new URLSearchParams(one).getAll('channel'))).toEqual([
    'C0INCIDENT',
    'U0ANA',
    'U0BO',
    'U0CHEN',
  ]);
});

test('a pending request suppresses outage alerts only if it was made for that outage', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  useLedger((await setUpReconciler([], 60, [], buildPlanAndFacts('lost'))).ledger);
  expect((await watched()).pages).toEqual([]);
  useLedger((await setUpReconciler([], 60, [], buildPlanAndFacts('healthy'))).ledger);
  expect((await watched()).pages).toHaveLength(1);
  expect(types()).toEqual(['service-changed', 'watch-told']);
  const { plan, facts } = buildPlanAndFacts('healthy');
  const expired = { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } } as const;
  const asked = { round: 2, planHash: 'x', deadline: timeAt(1_800), why: 'it expired', nonce: 'n', plan, facts };
  const again = [
    eventAt({ type: 'approval-decided', by: 'muster', data: expired }, 900),
    eventAt({ type: 'approval-asked', by: 'step:read-approval', data: asked }, 901),
  ];
  useLedger((await setUpReconciler(again, 960, [], { plan, facts })).ledger);
  expect((await watched()).pages).toHaveLength(1);
});

test('after a failover, the outage alert says where the application now runs', async () => {
  useLedger(
    (
      await setUpReconciler(
        [...approvedAt(60), fenceStepDone('fenced', 70), noReturnAt(80), operationEnded('succeeded', 400)],
        30,
      )
    ).ledger,
  );
  const evidence = { fails: ['users: 503'], works: [], looked: '5 of 5 checks in 42 s' };
  const down = { service: 'not-served', was: 'served', since: timeAt(0), ...evidence } as const;
  const told = { channel: 'C0INCIDENT', ts: '1.2', service: 'not-served' } as const;
  await ledger.append(ledger.watch('shop'), () => ({ type: 'service-changed', by: 'muster', data: down }));
  await ledger.append(ledger.watch('shop'), () => ({ type: 'watch-told', by: 'muster', data: told }));
  vi.spyOn(Date, 'now').mockReturnValue(Date.parse(timeAt(3_600)));
  expect((await watched()).pages).toEqual([]);
  expect(slack.posted).toHaveLength(1);
  expect(decodeURIComponent(slack.posted[0] ?? '')).toMatch(/us-west-2 now/);
  expect(slack.posted[0]).not.toContain('open-promote');
  await watched();
  expect(slack.posted).toHaveLength(1);
});

const FIVE_MINUTES_MS = 300_000;
const DETACHED = {
  DescribeGlobalClusters: writerIn('us-east-1', ['us-east-1']),
};

test('broken replication is reported, but not during the outage that causes it', async () => {
  useLedger(createMemoryLedger({ now: () => new Date(Date.now()).toISOString() }));
  const first_ms = Math.ceil(Date.parse(timeAt(0)) / FIVE_MINUTES_MS) * FIVE_MINUTES_MS;
  const read = async (nth: number) => {
    const at_ms = first_ms + nth * FIVE_MINUTES_MS;
    vi.spyOn(Date, 'now').mockReturnValue(at_ms);
    vi.setSystemTime(at_ms);
    await watched(DETACHED);
  };
  const posted = () => slack.posted.filter((one) => decodeURIComponent(one).includes('does not follow')).length;
  fakeNetwork.ask = () => ({ status: 503 });
  for (const nth of [0, 1, 2]) await read(nth);
  expect([types()[0], posted()]).toEqual(['service-changed', 0]);
  fakeNetwork.ask = () => ({ status: 200 });
  for (const nth of [3, 4, 5]) await read(nth);
  expect(posted()).toBe(1);
});

test('recovery from a long outage posts a new message and removes the alert’s promote button', async () => {
  const evidence = { fails: ['users: 503'], works: [], looked: '5 of 5 checks in 42 s' };
  const down = { service: 'not-served', was: 'served', since: timeAt(0), ...evidence } as const;
  const told = { channel: 'C0INCIDENT', ts: '0.9', service: 'not-served' } as const;
  await ledger.append(ledger.watch('shop'), () => ({ type: 'service-changed', by: 'muster', data: down }));
  await ledger.append(ledger.watch('shop'), () => ({ type: 'watch-told', by: 'muster', data: told }));
  vi.spyOn(Date, 'now').mockReturnValue(Date.parse(timeAt(3_660)));
  await watched();
  const texts = slack.posted.map((one) => decodeURIComponent(one)).filter((one) => one.includes('healthy again'));
  expect(texts).toHaveLength(2);
  expect(texts.filter((one) => one.includes('0.9'))).toHaveLength(1);
  expect(texts.join()).not.toContain('open-promote');
});

test('nothing is reported if a move begins during the checks', async () => {
  useLedger((await setUpReconciler(approvedAt(60), 61, undefined, buildPlanAndFacts('healthy'))).ledger);
  let probeCount = 0;
  fakeNetwork.ask = ({ host }) => {
    const data = { step: 'preflight', outcome: 'done', detail: '' } as const;
    if (host === USERS && ++probeCount === 3)
      ledger.put(ledger.op(OPERATION_ID), { type: 'step-done', by: 'muster', data });
    return { status: 503 };
  };
  const { run, pages } = await watched();
  expect([run.failure, pages, slack.posted, types(), probeCount > 3]).toEqual([undefined, [], [], [], true]);
});
