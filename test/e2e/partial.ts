import assert from 'node:assert/strict';
import { checkLoss, checkOneWriter, SERVED } from './claims.ts';
import { countOrders, waitForOrder } from './moves.ts';
import { readText } from './parts/blocks.ts';
import { operate, printExcerpt, readAnswer } from './people.ts';
import { HOME, STANDBY } from './shop.ts';
import { narrate, waitFor } from './support.ts';
import type { World } from './world.ts';

const HANGING_SHARE = 0.6;
const GOOD_NEWS = new RegExp(`${SERVED.source}|(?<![Ww]hen )(us-east-1|Home) is healthy`);
const VIEWS = ['status shop', 'status', 'readiness shop', 'plan shop', 'promote shop'];

async function checkViews(world: World): Promise<void> {
  for (const command of VIEWS) {
    const text = await readAnswer(world, command, /shop/);
    assert.doesNotMatch(text, GOOD_NEWS, `/dr ${command} has good news while the alert is open:\n${text}`);
  }
}

/** Most of home's requests hang, while its APIs and its replication work. */
export async function moveOutOfPartialOutage(world: World): Promise<void> {
  const { faults, ledger, slack, databases } = world;
  const first = await waitForOrder(world, HOME);
  await waitFor('a run of the watch', () => ledger.list('shop', 'placement-observed').length > 0);
  faults.hangingShareAtHome = HANGING_SHARE;
  narrate(`${HANGING_SHARE * 100} % of the requests in ${HOME} hang`);
  const findAlert = () =>
    slack.messages.find((one) => /shop (fails for some|does not serve) users/.test(readText(one)));
  printExcerpt(await waitFor('the alert', findAlert, 600));
  await waitFor('the alert in the ledger', () => ledger.list('shop', 'watch-told').length > 0);
  await checkViews(world);

  // By chance, all of a view's own requests may pass. The view must still go by the alert.
  faults.hangingShareAtHome = 0;
  const status = await readAnswer(world, 'status shop', /shop/);
  faults.hangingShareAtHome = HANGING_SHARE;
  assert.doesNotMatch(status, GOOD_NEWS, `One passed check has cleared the alert:\n${status}`);

  const { root, confirmations } = await operate(world, { command: 'promote shop', isForced: false });
  for (const text of confirmations) assert.doesNotMatch(text, GOOD_NEWS);
  await waitFor('the result in Slack', () => /Writes lost:/.test(readText(root)));
  printExcerpt(root);
  const { orders, missing } = await countOrders(world, first, STANDBY);
  assert.deepEqual(missing, [], 'Confirmed orders are lost.');
  assert.deepEqual([...checkLoss(readText(root), missing), ...checkOneWriter(orders, STANDBY)], []);
  assert.equal(await databases.query(STANDBY, 'select pg_is_in_recovery()'), 'f', 'The standby is no writer.');
}
