import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAddress } from '../../../cli/lost-rows/address.ts';
import { createFolder, expectRefusal, runLostRows } from './fixture.ts';

/** Every case is refused before a connection. */
const URL = 'postgresql://me:s3cret@%2Fno-such-folder/shop';
const URLS = { old: URL, base: URL, live: URL };

test.each([
  [['--old', 'mysql://me:s3cret@db.invalid/shop'], '--old is no PostgreSQL URL'],
  [['--base', 'host=db.invalid password=s3cret'], '--base is no PostgreSQL URL'],
  [['--live', 'postgres://me.invalid:12/s3cret@db.invalid/shop'], '--live is no PostgreSQL URL'],
  [['--live', 'postgres://me:s3cret%@db.invalid/shop'], '--live is no PostgreSQL URL'],
  [['--old', `${URL}?password=a&s3cret`], '--old has an unknown parameter'],
  [['--old', `${URL}?port=70000`], '--old needs a port'],
  [['--old', 'postgres://db.invalid/shop?sslmode=on'], '--old has an unknown sslmode'],
  [['--old', 'postgres://db.invalid/shop?sslmode=verify-ca'], 'needs sslrootcert'],
  [['--old', 'postgres://db.invalid/shop?sslrootcert=none.pem'], '--old: its sslrootcert none.pem cannot be read'],
  [['s3cret'], 'belongs to no option'],
  [[`--old ${URL}`], 'Unknown option'],
  [['--out', URL], '--out is a URL'],
  [['--out', '/no-such-folder/list'], 'there is no folder'],
  [['--max-rows', '1.5'], '--max-rows needs a whole number'],
])('lost-rows refuses %j, and prints no password', async (args, text) => {
  const run = await runLostRows(URLS, ...args);
  expectRefusal(run, 2, text);
  expect(run.stderr).not.toContain('s3cret');
});

test('lost-rows names a missing option', async () => {
  expectRefusal(await runLostRows({ old: URL, live: URL }), 2, '--base is missing');
});

test('lost-rows does not overwrite an existing output file', async () => {
  const file = join(createFolder(), 'list');
  writeFileSync(file, 'mine');
  expectRefusal(await runLostRows(URLS, '--out', file), 2, `--out ${file} exists already`);
  expect(readFileSync(file, 'utf8')).toBe('mine');
});

test('parseAddress accepts a PostgreSQL URL with an IPv6 host and special characters', () => {
  expect(parseAddress('--old', 'postgres://a%40b:p#?:@%2F+@[::1]:6432/my%20shop')).toMatchObject({
    password: 'p#?:@/+',
    config: { user: 'a@b', host: '::1', port: 6432, database: 'my shop' },
  });
});
