import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../../cli/artifacts.ts';
import { LOSSES } from '../../../sandbox/watch/losses.ts';
import { playBlips, playLoss } from '../../../sandbox/watch/play.ts';

/** The built function, as its schedule calls it. `npm run rehearse -- detect` plays more seeds and days. */
let options: Omit<Parameters<typeof playLoss>[0], 'seed'>;

beforeAll(async () => {
  const config = await loadConfigOrExample();
  options = { config, application: 'shop', artifacts: await loadArtifacts(config, 'direct') };
});

const shopOf = ({ applications: { shop } }: typeof options.config) => {
  if (shop === undefined) throw new Error('the example has the application shop');
  return shop;
};

/** A minute until the next run, another that Scheduler may be late, and the looks themselves. */
const LATEST_S = 170;

describe('outage detection', () => {
  test.each([
    ['region-lost', /shop is down\. us-east-1 has not served users/],
    ['front-door-503', /shop is down.*HTTP 503/],
    ['database-stopped', /shop is down.*database shop-use1: stopped/],
  ])('monitoring reports the outage `%s` in Slack within three minutes', async (name, says) => {
    const loss = LOSSES.find((one) => one.name === name);
    if (loss === undefined) throw new Error(`there is no loss ${name}`);
    const detection = await playLoss({ ...options, seed: '1' }, loss);
    expect(detection.told_s).toBeLessThanOrEqual(LATEST_S);
    expect(detection.says).toMatch(says);
  });
});

test('monitoring reports a standby that stops replicating within 15 minutes', async () => {
  const config = {
    ...options.config,
    applications: {
      ...options.config.applications,
      shop: { ...shopOf(options.config), data: [{ kind: 'dynamodb-table' as const, name: 'carts' }] },
    },
  };
  const changed = { config, application: 'shop', artifacts: await loadArtifacts(config, 'direct'), seed: '1' };
  for (const name of ['database-behind', 'database-detached', 'table-behind']) {
    const loss = LOSSES.find((one) => one.name === name);
    if (loss === undefined) throw new Error(`there is no loss ${name}`);
    const { told_s } = await playLoss(changed, loss);
    expect(told_s, name).toBeLessThanOrEqual(900);
  }
});

test('three days of brief failures raise no alert', { tags: 'core' }, async () => {
  const played = await playBlips({ ...options, seed: '1' }, 3);
  expect(played.blips).toBe(45);
  expect(played.falseAlarms).toEqual([]);
});
