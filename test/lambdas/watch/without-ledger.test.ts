import { beforeEach, expect, test, vi } from 'vitest';
import { fakeNetwork } from '../web.ts';
import { clusters, HOME, ledger, STANDBY, slack, useLedger, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

const passMinutes = (minutes: number): void => void vi.setSystemTime(Date.now() + minutes * 60_000);
let testCount = 0;
let workingLedger: typeof ledger;

beforeEach(() => {
  // The module remembers its last alert, so each test has an hour of its own.
  testCount += 1;
  passMinutes(testCount * 60);
  workingLedger = ledger;
  useLedger({ ...ledger, append: () => Promise.reject(new Error('DynamoDB fails')) });
});

test('a healthy application pages no one', async () => {
  expect([(await watched()).pages, slack.posted]).toEqual([[], []]);
});

test('a blip pages no one', async () => {
  const end_ms = Date.now() + 15_000;
  fakeNetwork.ask = () => ({ status: Date.now() < end_ms ? 503 : 200 });
  expect((await watched()).pages).toEqual([]);
});

test('a ledger that fails for seconds of an outage sends no one to the scripts', async () => {
  const end_ms = Date.now() + 5_000;
  const failingLedger = ledger;
  useLedger({ ...ledger, append: (...args) => (Date.now() < end_ms ? failingLedger : workingLedger).append(...args) });
  fakeNetwork.ask = () => ({ status: 503 });
  expect([(await watched()).pages, slack.posted]).toEqual([[], []]);
});

test('an outage pages as soon as SNS accepts it, and then every 15 minutes', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  await watched({ Publish: new Error('refused') });
  expect((await watched()).pages).toMatchObject([{ Message: expect.stringContaining('docs/on-call/no-muster.md') }]);
  // One post, and the two edits that add and drop the line about the failed page.
  expect([(await watched()).pages, slack.posted.length]).toEqual([[], 3]);
  passMinutes(15);
  expect((await watched()).pages).toHaveLength(1);
});

test('a standby that answers in place of home, and reaches no writer, does not hide the outage', async () => {
  fakeNetwork.resolve = (_, name) => (name.includes('use1') ? [HOME] : [STANDBY]);
  expect((await watched({ DescribeDBClusters: clusters('stopped') })).pages).toHaveLength(1);
});
