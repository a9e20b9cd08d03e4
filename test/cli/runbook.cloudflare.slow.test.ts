import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { play, shop } from './runbook-answers.ts';

const { regionHeader: _, ...verify } = shop.verify;
const toTarget = (region: string) => ({ target: `api-1.${region}.elb.amazonaws.com`, zoneId: 'Z1' });
const API = {
  record: 'api.example.com',
  names: [],
  ipv6: false,
  home: toTarget(shop.home),
  standby: toTarget(shop.standby),
};
const { record, home, standby } = shop.traffic;
const ZONE = { strategy: 'cloudflare', zoneId: 'a'.repeat(32), tokenSecret: 'dns/token', ttl_s: 60 } as const;
const traffic = { ...ZONE, record, names: [], home, standby, entrances: [API] };
const APP: ApplicationConfig = { ...shop, database: { kind: 'none' }, verify, traffic };

test.each([
  ['promote-dr.sh', ['switchover'], 'shop', 'standby'],
  ['force-home.sh', ['failover'], 'us-east-1', 'home'],
] as const)('%s asks for the change of each entrance at Cloudflare', (script, args, word, to) => {
  const targets = [traffic, API]
    .flatMap((one) => [one.home, one.standby])
    .map(({ target }, n) => [`dig.${target}`, `198.51.100.${n}`]);
  const answers = { curl: '200', dig: '192.0.2.1', ...Object.fromEntries(targets) };
  const { code, said } = play(script, args, `ready\n${word}\nchanged\nchanged`, answers, APP);
  expect(said).toContain(`point ${record} at ${traffic[to].target} now`);
  expect(said).toContain(`point ${API.record} at ${API[to].target} now`);
  expect([code, said]).toEqual([0, expect.stringContaining('== NOT CONFIRMED')]);
});
