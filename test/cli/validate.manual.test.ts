import { expect, test } from 'vitest';
import { parseConfig } from '../../core/config/parse.ts';
import { writeManualShop } from './manual-shop.ts';

function listProblems(changes: Parameters<typeof writeManualShop>[0]): string {
  const result = parseConfig(writeManualShop(changes));
  return (result.ok ? [] : result.failure).map(({ key, fix }) => `${key}: ${fix}`).join('\n');
}

test.each(['observe', 'drill'])('the strategy manual is valid with the mode %s', (mode) => {
  expect(listProblems({ app: { mode }, traffic: { names: ['www.example.com'] } })).toBe('');
});

test.each([
  [
    { app: { mode: 'move' } },
    /strategy: write `mode: observe` or `mode: drill`.*is move\. .*zoneRole.*strategy: cloudflare/,
  ],
  [{ app: { mode: undefined } }, /strategy: write `mode: observe`.*is move by default/],
  [{ app: { mode: undefined }, top: { mode: 'observe' } }, /^mode: .*application/],
  [{ app: { armed: { veto_s: 60, maxLoss_s: 60 } } }, /^[\w.]+armed: remove it: .*the strategy manual.*$/],
  [{ app: { drill: { record: 'test.example.com' } } }, /drill.record: remove it: the strategy manual/],
  [{ app: { serves: 'both' } }, /strategy: .*remove 'serves: both'/],
  [{ traffic: { entrances: [] } }, /entrances: remove this key: `strategy: manual` does not have it/],
  [{ traffic: { hostedZoneId: 'Z0SHOP' } }, /hostedZoneId: remove this key: `strategy: manual`/],
  [{ traffic: { ttl_s: 60 } }, /ttl_s: remove this key: `strategy: manual`/],
  [{ traffic: { home: { target: 'a.example.com', zoneId: 'Z0SHOP' } } }, /home.zoneId: remove this key/],
])('the strategy manual is refused with %j', (changes, problem) => {
  expect(listProblems(changes)).toMatch(problem);
});
