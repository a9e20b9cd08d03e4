import { expect, test } from 'vitest';
import { fakeNetwork } from '../web.ts';
import { STANDBY, slack, types, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

test('an alert that timed out is resent with the same `client_msg_id`', async () => {
  fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY ? 200 : 503 });
  const accepted = slack.answer;
  slack.answer = { ok: false, error: 'request_timeout' };
  await watched();
  slack.answer = accepted;
  await watched();
  const [first, ...others] = slack.posted.map((body) => new URLSearchParams(body).get('client_msg_id'));
  expect(types()).toContain('watch-told');
  expect([first, others]).toEqual([expect.any(String), [first]]);
});
