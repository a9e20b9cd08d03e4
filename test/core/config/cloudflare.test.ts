import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/config/parse.ts';
import { getDnsPropagationTime_s } from '../../../core/operation/dns-caches.ts';
import { parseConfigOrThrow } from '../../sim/small-file.ts';

const EXAMPLE = readFileSync('examples/configs/cloudflare.yaml', 'utf8');

test('a stopped region waits for the TTL of the records at Cloudflare', () => {
  const { applications } = parseConfigOrThrow(EXAMPLE.replace('      record:', '      ttl_s: 300\n$&'));
  expect(Object.values(applications).map((app) => getDnsPropagationTime_s(app))).toEqual([480]);
});

test.each([
  ['023e105f4ecef8ad9ca31a8372d0c353', 'example.com', 'as its overview in Cloudflare shows it'],
  ['tokenSecret: dns/cloudflare', 'tokenSecret: cfat_0123456789', 'name with a slash'],
  ['tokenSecret: dns/cloudflare', 'apiToken: cfat_0123456789', 'tokenSecret'],
  ['tokenSecret: dns/cloudflare', 'tokenSecret: muster/slack-bot-token', 'a secret of its own'],
  ['    verify:', '    verify:\n      headers: { secret: dns/cloudflare }', 'a secret of its own'],
  ['    database:', "    account: { id: '444455556666', externalId: muster }\n    database:", 'works only there'],
])('the example is refused with %s replaced by %s', (from, to, fix) => {
  const result = parseConfig(EXAMPLE.replace(from, to));
  expect([result.ok, JSON.stringify(result)]).toEqual([false, expect.stringContaining(fix)]);
  expect(JSON.stringify(result)).not.toContain('cfat_');
});
