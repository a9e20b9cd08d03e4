import { expect, test } from 'vitest';
import type { FailbackEntry } from '../../../core/groups/failback-list.ts';
import { findWaveOffer } from '../../../core/groups/wave-offer.ts';
import { buildTestConfig, getShop } from '../fixture.ts';

const CONFIG = buildTestConfig();
const SHOP = getShop(CONFIG);

interface Member {
  readonly entry?: Partial<FailbackEntry>;
  /** The list offers no move for it. */
  readonly isSettled?: true;
  readonly app?: object;
  readonly overview?: object;
}

/** Returns the offer as `wave: names`. Each member is in wave 1 and away, and has its own load balancer by default. */
function findOffer(members: Record<string, Member>): string | undefined {
  const all = Object.entries(members).map(([application, { entry, app, overview, isSettled }]) => {
    const traffic = { ...SHOP.traffic, home: { ...SHOP.traffic.home, target: application } };
    const offer = isSettled ? {} : ({ move: 'failback' } as const);
    return {
      entry: { application, wave: 1, state: 'away', ...offer, says: '', ...entry } as const,
      overview: { application, app: { ...SHOP, traffic, ...app }, followUps: [], locks: [], ...overview },
    };
  });
  const applications = Object.fromEntries(all.map(({ overview }) => [overview.application, overview.app]));
  const config = { ...CONFIG, applications, groups: { all: [Object.keys(members)] } };
  const offer = findWaveOffer(
    config as never,
    all.map(({ entry }) => entry),
    all.map(({ overview }) => overview) as never,
  );
  return offer && `${offer.wave}: ${offer.applications}`;
}

const HOME: Member = { entry: { state: 'home' }, isSettled: true };
const LOCKED = { overview: { locks: [{ by: 'bo' }] } };

test.each<[string, Member]>([
  ['is home', HOME],
  ['is busy', { entry: { state: 'busy' } }],
  ['could not be read', { entry: { state: 'unknown' } }],
  ['needs a promote', { entry: { move: 'promote' } }],
  ['is locked', LOCKED],
  ['does not serve all users', { overview: { users: { canWrite: 'some' } } }],
  ['needs a rebuild', { overview: { followUps: [{ kind: 'standby', reprotectCommand: '/dr reprotect wiki' }] } }],
  ['may only be drilled', { app: { mode: 'drill' } }],
  ['has another home', { app: { home: 'eu-west-1' } }],
])('a member that %s is not offered, and the one that is left gets no button', (_, wiki) => {
  expect(findOffer({ wiki, shop: {}, blog: {} })).toBe('1: shop,blog');
  expect(findOffer({ wiki, shop: {} })).toBeUndefined();
});

test('a member that is back by hand joins its wave’s failback', () => {
  expect(findOffer({ wiki: { entry: { state: 'home' } }, shop: {} })).toBe('1: wiki,shop');
});

test('the partner of a member that stays is not offered', () => {
  const traffic = { ...SHOP.traffic, home: { ...SHOP.traffic.home, target: 'desk' } };
  const database = { app: { services: [], traffic } };
  expect(findOffer({ shop: {}, blog: {}, desk: {}, wiki: database })).toBe('1: shop,blog,desk,wiki');
  expect(findOffer({ shop: {}, blog: {}, desk: {}, wiki: { ...database, ...LOCKED } })).toBe('1: shop,blog');
});

test('a wave is offered only once all earlier waves are home', () => {
  const later = { shop: { entry: { wave: 2 } }, blog: { entry: { wave: 2 } } };
  expect(findOffer({ wiki: HOME, ...later })).toBe('2: shop,blog');
  expect(findOffer({ wiki: { entry: { state: 'busy' } }, ...later })).toBeUndefined();
  expect(findOffer({ wiki: {}, ...later })).toBeUndefined();
});
