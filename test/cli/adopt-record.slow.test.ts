import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { type CliWorld, openCliWorld } from './world.ts';

let cli: CliWorld;
beforeAll(async () => {
  cli = await openCliWorld();
  await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
  // The zone has no pair for this name yet.
  const more = cli.yaml.replace('record: shop.example.com', 'record: shop.example.com\n      names: [www.example.com]');
  await writeFile(join(cli.folder, 'more.yaml'), more);
  const file = parseDocument(cli.yaml);
  file.setIn(['applications', 'shop', 'mode'], 'observe');
  file.setIn(['applications', 'shop', 'traffic', 'recordsInStack'], false);
  await writeFile(join(cli.folder, 'observe.yaml'), String(file));
}, 300_000);
afterAll(() => cli.close());

test.each([
  [[], 'name one application'],
  [['shp'], "did you mean 'shop'?"],
  [['blog'], 'has the strategy record'],
  [['shop', '--yes', '--config', 'observe.yaml'], 'has mode: observe'],
])('adopt-record rejects the arguments %j as a usage error', async (args, says) => {
  expect(await cli.muster(['adopt-record', ...args])).toMatchObject({ status: 2, err: expect.stringContaining(says) });
});

test('adopt-record names the missing permissions and changes nothing', async () => {
  cli.deny = ({ service }) => service === 'route-53';
  const { status, err } = await cli.muster(['adopt-record', 'shop']);
  cli.deny = () => false;
  expect([status, err]).toEqual([1, expect.stringMatching(/route53:GetHealthCheckStatus.*\nNothing was changed/)]);
});

test('adopt-record sends the change batch only after confirmation, and a second run changes nothing', async () => {
  const faster = setInterval(() => {
    cli.ahead_ms += 10_000;
  }, 500);
  const adopt = (...more: string[]) => cli.muster(['adopt-record', 'shop', '--config', 'more.yaml', ...more]);
  try {
    const unanswered = await adopt();
    expect(unanswered).toMatchObject({
      status: 1,
      out: expect.stringContaining('CREATE www.example.com A failover PRIMARY'),
    });
    expect(await adopt('--yes')).toMatchObject({ status: 0, out: expect.stringContaining('"Action":"DELETE"') });
    expect(await adopt()).toMatchObject({ status: 0, out: expect.stringContaining('is there already') });
  } finally {
    clearInterval(faster);
  }
}, 120_000);
