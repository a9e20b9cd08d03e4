import { beforeEach, expect, test, vi } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { listEntranceHealth } from '../../../core/evidence/watch-findings.ts';
import { checkEntrance } from '../../../lambdas/watch/check-entrance.ts';
import { getShop } from '../../core/fixture.ts';
import { clientError } from '../aws.ts';
import { API, withApiEntrance } from '../entrances-fixture.ts';
import { fakeNetwork, type Net } from '../web.ts';
import { CONFIG, ledger, slack, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

const app = withApiEntrance(getShop());
const UNSENT = Object.assign(new Error('EMFILE'), { code: 'EMFILE' });

/** The accepted pages, each as its state and its incident. */
let pages: string[];
let isSnsRefusing: boolean;

function publish({ Message }: { readonly Message: string }): object {
  if (isSnsRefusing) return clientError('AuthorizationError');
  const { AlarmName, NewStateValue } = JSON.parse(JSON.parse(Message).https);
  if (AlarmName.startsWith('entrance-')) pages.push(`${NewStateValue} ${AlarmName}`);
  return {};
}

/** Runs the watch a minute later. Returns the public name's state, and how many requests it got. */
async function run(reply: (nth: number) => ReturnType<Net['ask']>, mainStatus = 200): Promise<string> {
  let count = 0;
  fakeNetwork.ask = ({ host, servername }) =>
    host === '192.0.2.9' ? reply(count++) : { status: servername === API ? 200 : mainStatus };
  vi.setSystemTime(Date.now() + 60_000);
  const { failure } = (await watched({ Publish: publish }, undefined, { ...CONFIG, applications: { shop: app } })).run;
  if (!isSnsRefusing) expect(failure).toBeUndefined();
  const events = toEvents(ledger.streams.get(ledger.watch('shop/entrances')) ?? []);
  return `${listEntranceHealth(app, events)[0]?.state} ${count}`;
}
const countPosts = (): number => slack.posted.filter((text) => text.includes(API)).length;
const pass = () => ({ status: 200 });
const fail = () => ({ status: 503 });

async function repeat(count: number, ...args: Parameters<typeof run>): Promise<void> {
  for (let runs = 0; runs < count; runs += 1) await run(...args);
}

beforeEach(async () => {
  [pages, isSnsRefusing] = [[], false];
  const { resolve } = fakeNetwork;
  fakeNetwork.resolve = (resolver, name, type) => (name === API ? ['192.0.2.9'] : resolve(resolver, name, type));
  await run(pass);
});

test('only a change gets a batch and a record', async () => {
  expect([await run(pass), await run(fail), await run(fail), await run(pass)]).toEqual([
    'passes 1',
    'fails 11',
    'fails 1',
    'passes 11',
  ]);
  expect(await run((nth) => (nth === 0 ? fail() : pass()))).toBe('passes 11');
  expect(ledger.streams.get(ledger.watch('shop/entrances'))).toHaveLength(3);
});

test.each([0, 1, 2])('a failure neither begins nor ends if Muster can send only %i requests', async (count) => {
  expect(await run((nth) => (nth < count ? fail() : UNSENT))).toMatch(/^passes/);
  await run(fail);
  for (let runs = 0; runs < 4; runs += 1) expect(await run((nth) => (nth < count ? pass() : UNSENT))).toMatch(/^fails/);
  expect(countPosts()).toBe(0);
});

test('a rate limit on the batch does not hide a failure', async () => {
  expect(await run((nth) => (nth < 5 ? fail() : { status: 429 }))).toBe('fails 11');
});

test('a passing entrance gets no request during an outage', async () => {
  expect([await run(fail, 503), await run(fail, 503)]).toEqual(['passes 0', 'passes 0']);
});

test('a message that Slack rejects is posted by the next run, once', async () => {
  const { answer } = slack;
  slack.answer = { ok: false, error: 'internal_error' };
  for (let runs = 0; runs < 4; runs += 1) await run(fail);
  slack.answer = answer;
  slack.posted.length = 0;
  await run(fail);
  await run(fail);
  expect([countPosts(), pages.length]).toEqual([1, 1]);
});

test('a page that SNS refuses is named in the message, and is sent by a later run, once', async () => {
  isSnsRefusing = true;
  await repeat(6, fail);
  expect(slack.posted.filter((text) => /No.one.has.been.paged.yet/.test(decodeURIComponent(text)))).toHaveLength(1);

  isSnsRefusing = false;
  await repeat(2, fail);
  expect([countPosts(), pages.length]).toEqual([1, 1]);
});

test('an entrance that comes and goes has one incident, and a new one after it has recovered', async () => {
  for (const reply of [fail, pass, fail]) await repeat(4, reply);
  await repeat(8, pass);
  expect(pages).toEqual([expect.stringMatching(/^ALARM /)]);

  await repeat(3, pass);
  await repeat(4, fail);
  expect(pages.slice(1)).toEqual([pages[0]?.replace('ALARM', 'OK'), expect.stringMatching(/^ALARM /)]);
  expect(pages[2]).not.toBe(pages[0]);
});

test('an entrance that turns Muster away has not recovered, so its incident stays open', async () => {
  await repeat(4, fail);
  await repeat(11, () => ({ status: 403 }));
  expect(pages).toEqual([expect.stringMatching(/^ALARM /)]);
});

test('an entrance has no page beside that of an outage, and gets one if it outlasts the outage', async () => {
  await run(fail);
  await repeat(4, fail, 503);
  expect(pages).toEqual([]);

  await repeat(2, fail);
  expect(pages).toHaveLength(1);
});

test('hanging batches are sent whole, and none starts after the deadline', async () => {
  fakeNetwork.ask = () => 'silence';
  fakeNetwork.sent.length = 0;
  const answers = Promise.all(Array.from({ length: 200 }, () => checkEntrance(app, 'users', 10, Date.now() + 1_000)));
  await vi.runAllTimersAsync();
  expect([(await answers).filter(Boolean).length, fakeNetwork.sent.length]).toEqual([30, 300]);
});
