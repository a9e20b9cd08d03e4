import { expect, test } from 'vitest';
import { type AlertProgress, raiseAlert } from '../../../lambdas/watch/raise-alert.ts';
import type { WatchTarget } from '../../../lambdas/watch/watch-target.ts';
import { fakeAws } from '../aws.ts';
import { ENVIRONMENT } from '../memory-ledger.ts';
import { fakeNetwork } from '../web.ts';
import { CONFIG, ledger, slack, useLedger, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

const REFUSED = { Publish: new Error('refused') };
const LINE = 'No one was paged: SNS failed (refused). Phone the approvers.';
const listWarned = (): readonly boolean[] =>
  slack.posted.map((body) => String(new URLSearchParams(body).get('blocks')).includes(LINE));

function failAppends(streamPart: string): void {
  const { append } = ledger;
  useLedger({
    ...ledger,
    append: (...args) => (args[0].includes(streamPart) ? Promise.reject(new Error('refused')) : append(...args)),
  });
}

test('an outage’s alert is edited once when its page fails, and once when SNS accepts it', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  for (const answers of [REFUSED, REFUSED, {}]) await watched(answers);
  expect(listWarned()).toEqual([false, true, false]);
});

test('a page that was sent, but not recorded, has not failed', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  failAppends('outage-pages');
  expect((await watched()).pages).toHaveLength(1);
  expect(listWarned()).toEqual([false]);
});

test('the alert without a ledger names its failed page', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  failAppends('shop');
  for (const answers of [REFUSED, {}]) await watched(answers);
  expect(listWarned()).toEqual([false, true, false]);
});

test('an alert such as that of two writers names its failed page', async () => {
  const target = {
    config: CONFIG,
    environment: ENVIRONMENT,
    ledger,
    name: 'shop',
    app: CONFIG.applications['shop'],
  } as unknown as WatchTarget;
  let progress: AlertProgress = { since: 'now', isPosted: false, isPaged: false };
  const raise = () =>
    raiseAlert(target, { name: 'a', headline: 'b', body: 'c' }, progress, async (next) => {
      progress = next;
    });
  const token = { GetSecretValue: { SecretString: 'xoxb-1' } };
  fakeAws({ ...token, ...REFUSED });
  await expect(raise()).rejects.toThrow('refused');
  fakeAws({ ...token, Publish: {} });
  await raise();
  expect(listWarned()).toEqual([false, true, false]);
});
