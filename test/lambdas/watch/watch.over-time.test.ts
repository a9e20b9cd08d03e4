import { beforeEach, describe, expect, test, vi } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { listAvailabilityChanges } from '../../../core/steps/report/detected-outage.ts';
import { areUsersAffected } from '../../../core/watch/notifications.ts';
import { seeded } from '../../../simulator/random.ts';
import { timeAt } from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { fakeNetwork } from '../web.ts';
import { ledger, STANDBY, slack, useLedger, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

const random = seeded('failures');
/** Returns the number of pages, and of new messages in the channel. */
const runAt = async (minute: number, status: number, failing_percent = 100) => {
  vi.setSystemTime(timeAt(minute * 60));
  fakeNetwork.ask = ({ host }) => ({
    status: (host !== STANDBY || failing_percent === 100) && random.next() * 100 < failing_percent ? status : 200,
  });
  slack.posted.length = 0;
  const { run, pages } = await watched();
  expect(run.failure).toBeUndefined();
  const posts = slack.posted.map((body) => new URLSearchParams(body));
  const alerts = posts.filter((post) => !post.has('ts') && !post.has('thread_ts') && post.has('text'));
  return [pages.length, alerts.length];
};

describe('availability monitoring over many runs', () => {
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    useLedger(createMemoryLedger({ now: () => new Date().toISOString() }));
  });
  const listChanges = () =>
    listAvailabilityChanges(toEvents(ledger.streams.get(ledger.watch('shop')) ?? [])).map(({ data }) => data);
  async function listPagedMinutes(from: number, to: number, failing_percent: number) {
    const minutes: number[] = [];
    for (let minute = from; minute < to; minute += 1)
      if ((await runAt(minute, 503, failing_percent))[0]) minutes.push(minute);
    return minutes;
  }

  test('a standby that fails every third request is reported, although no two fail in a row', async () => {
    await runAt(0, 200);
    let count = 0;
    fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY && count++ % 3 === 0 ? 404 : 200 });
    for (let minute = 1; minute <= 4; minute += 1) {
      vi.setSystemTime(timeAt(minute * 60));
      await watched();
    }
    expect(toEvents(ledger.streams.get(ledger.watch('shop/standby')) ?? [])).toMatchObject([
      { data: { isOver: false } },
    ]);
  });

  test.each([20, 50, 90])(
    'an error rate of %i percent pages and is cleared only after the errors stop',
    async (percent) => {
      expect((await listPagedMinutes(0, 20, percent))[0]).toBeLessThan(15);
      expect(listChanges().filter((change) => !areUsersAffected(change))).toEqual([]);
      expect(listChanges().length).toBeLessThanOrEqual(2);
      expect(listChanges()[0]?.fails.join()).toContain('HTTP 503');
      await listPagedMinutes(20, 27, 0);
      expect(listChanges().at(-1)?.service).toBe('served');
    },
  );

  test('failures of one in 100 requests are not reported', async () => {
    expect([await listPagedMinutes(0, 40, 1), listChanges()]).toEqual([[], []]);
  });

  test('an outage is not cleared while 30 percent of requests still fail', async () => {
    await runAt(0, 503);
    await listPagedMinutes(1, 6, 30);
    expect(listChanges().map(({ service }) => service)).toEqual(['not-served']);
  });

  const mute = (untilMinute: number) =>
    ledger.put(ledger.lock('shop'), {
      type: 'mute-set',
      by: 'ana',
      data: { until: timeAt(untilMinute * 60), reason: 'upgrade', command: 'c' },
    });

  test('a mute during an outage edits the alert, and its end pages before the repeat is due', async () => {
    await runAt(0, 503);
    mute(4);
    expect(await runAt(2, 503)).toEqual([0, 0]);
    expect(slack.posted).toEqual([expect.stringContaining('Muted')]);
    expect([...(await runAt(4, 503)), ...(await runAt(5, 503))]).toEqual([1, 1, 0, 0]);
  });

  test('a muted outage that has ended pages no one, and does not damp the next', async () => {
    mute(3);
    expect([...(await runAt(0, 503)), ...(await runAt(2, 200)), ...(await runAt(4, 200))]).toEqual([0, 1, 0, 0, 0, 0]);
    expect(await runAt(5, 503)).toEqual([1, 1]);
  });

  test('a mute that cannot be read stops no page', async () => {
    mute(60);
    const read = ledger.readNewest.bind(ledger);
    vi.spyOn(ledger, 'readNewest').mockImplementation((stream, ...rest) =>
      stream === ledger.lock('shop') ? Promise.reject(new Error('denied')) : read(stream, ...rest),
    );
    expect(await runAt(0, 503)).toEqual([1, 1]);
  });

  test('the page is repeated every 15 minutes, until a person locks the application', async () => {
    const countPages = async (minute: number) => (await runAt(minute, 503))[0];
    expect([
      await countPages(0),
      await countPages(10),
      await countPages(15),
      await countPages(16),
      await countPages(30),
    ]).toEqual([1, 0, 1, 0, 1]);
    ledger.put(ledger.lock('shop'), {
      type: 'lock-set',
      by: 'ana',
      data: { reason: 'we wait', command: 'c' },
    });
    expect(await countPages(45)).toBe(0);
  });
});

test.each([
  ['CERT_HAS_EXPIRED', 'TLS fails, the certificate has expired'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'untrusted certificate: use a public one'],
  ['ECONNREFUSED', 'connection refused'],
])('a page names the error %s', async (code, text) => {
  fakeNetwork.ask = () => Object.assign(new Error('failed'), { code });
  expect(JSON.stringify((await watched()).pages)).toContain(text);
});

describe('an outage soon after a recovery', () => {
  beforeEach(async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    useLedger(createMemoryLedger({ now: () => new Date().toISOString() }));
    expect([...(await runAt(0, 503)), ...(await runAt(2, 200))]).toEqual([1, 1, 0, 0]);
  });

  test('an outage soon after a recovery pages again once it has lasted 3 minutes', async () => {
    expect([...(await runAt(4, 503)), ...(await runAt(6, 503))]).toEqual([0, 0, 0, 0]);
    expect(await runAt(7.1, 503)).toEqual([1, 1]);
    expect(slack.posted.map((body) => new URLSearchParams(body).get('text'))).toEqual([
      expect.stringContaining('shop is down'),
      expect.stringContaining('Open the newer alert'),
    ]);
    expect([...(await runAt(8, 503)), ...(await runAt(20, 503))]).toEqual([0, 0, 0, 0]);
  });

  test('a flapping outage causes no new page or channel alert', async () => {
    for (const minute of [4, 8, 12])
      expect([...(await runAt(minute, 503)), ...(await runAt(minute + 3, 200))]).toEqual([0, 0, 0, 0]);
  });
});
