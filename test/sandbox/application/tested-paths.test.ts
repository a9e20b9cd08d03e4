import { expect, test } from 'vitest';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { createBareWorld } from '../world/bare-world.ts';

const front = { kind: 'http', name: 'front', within_ms: 5_000 } as const;
const smokeTests = [
  { ...front, url: 'https://shop.example.com/basket', status: 200, contains: 'Basket' },
  { ...front, name: 'old', url: 'https://shop.example.com/old', status: 410 },
];
const healthUrl = 'https://status.example.org:8443/up?deep=1';
const writeUrl = 'https://orders.example.com/test';

async function worldOf(changes: Parameters<typeof createBareWorld>[0] = {}) {
  const world = createBareWorld(changes, (config) =>
    changeShop(config, (shop) => ({
      ...shop,
      verify: { ...shop.verify, healthUrl, writeUrl },
      drill: { smokeTests, tables: [], buckets: [] },
    })),
  );
  await world.pass(120);
  return world;
}

test('a simulated application responds at its configured URLs, even on another host', async () => {
  const { get } = await worldOf();
  expect(await get(healthUrl)).toMatchObject({ status: 200 });
  expect(await get(writeUrl, { method: 'POST' })).toMatchObject({ status: 200 });
  expect(await get('https://shop.example.com/old')).toMatchObject({ status: 410 });
  expect(await get('https://shop.example.com/healthz')).toMatchObject({ status: 404 });
});

test('a simulated application returns the texts that the smoke tests expect, unless the scenario overrides them', async () => {
  const sound = await worldOf();
  expect((await sound.get('https://shop.example.com/basket')).text).toContain('Basket');
  const lacking = await worldOf({ lacksTexts: true });
  expect((await lacking.get('https://shop.example.com/basket')).text).not.toContain('Basket');
});
