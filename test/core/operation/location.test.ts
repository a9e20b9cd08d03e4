import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { hasYetToComeHome } from '../../../core/evidence/earlier-waves.ts';
import { listBackByHandReasons } from '../../../core/evidence/verdict/back-by-hand.ts';
import { findFenceHolder, findIntendedRegion } from '../../../core/operation/intent.ts';
import { type Location, locateApplication } from '../../../core/operation/location.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { describeExternalMove } from '../../../core/reconciler/divergence.ts';
import { explainStandingHold } from '../../../core/watch/armed/decide.ts';
import { getWatchContext } from '../../../core/watch/watch-context.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';
import { endedPromote } from '../messages-world.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

const SHOP = getShop();
const NO_DATABASE = getShop(buildShape(['no-db', 'ecs', 'stop', `home=${HOME}`]));
const REPORT = { cause: 'moved', command: '/dr failback shop', says: 'shop was moved.' } as const;

const PROMOTES = {
  unreported: endedPromote().operation(),
  refused: endedPromote()
    .op('intent-blocked', { ...REPORT, cause: 'refused' })
    .operation(),
  reported: endedPromote().op('intent-blocked', REPORT).operation(),
  'reported beside a serving standby': endedPromote()
    .op('intent-blocked', { ...REPORT, didTargetServe: true })
    .operation(),
  'met again': endedPromote().op('intent-blocked', REPORT).op('intent-met', {}).operation(),
  restored: endedPromote().op('fence-lifted', { cause: 'home-writes', why: '', restores: true }).operation(),
  unfenced: endedPromote().op('fence-lifted', { cause: 'said-so', why: '', restores: true }).operation(),
} satisfies Record<string, Operation>;

const observe = (scene: PlacementScene) => buildPlacement({ seconds: 3_600, ...scene });

test.each<[string, keyof typeof PROMOTES, PlacementScene | undefined, Location]>([
  ['all is in the standby', 'unreported', { writer: STANDBY, dns: [STANDBY] }, 'standby'],
  ['all is home', 'unreported', {}, 'standby'],
  ['all is home', 'refused', {}, 'standby'],
  ['all is home', 'unfenced', {}, 'standby'],
  ['all is home', 'met again', {}, 'standby'],
  ['all is home', 'reported', {}, 'back-by-hand'],
  ['all is home', 'restored', {}, 'back-by-hand'],
  ['nothing was observed', 'reported', undefined, 'standby'],
  ['nothing was observed', 'restored', undefined, 'back-by-hand'],
  ['only the record was set back', 'reported', { writer: STANDBY }, 'standby'],
  ['Route 53 falls back', 'reported', { writer: STANDBY, standby: 'failing' }, 'standby'],
  ['only the writer is home', 'reported', { dns: [STANDBY] }, 'standby'],
  ['some users are still away', 'reported', { dns: [HOME, STANDBY] }, 'standby'],
  ['the writer is unknown', 'reported', { writer: 'unknown' }, 'standby'],
  ['the writer is unknown', 'restored', { writer: 'unknown' }, 'back-by-hand'],
  ['no resolver answers', 'reported', { dns: 'unknown' }, 'back-by-hand'],
  ['people have moved it away again', 'restored', { writer: STANDBY, dns: [STANDBY] }, 'standby'],
  ['the standby fails', 'reported', { standby: 'failing' }, 'back-by-hand'],
  ['home is lost', 'reported', { home: 'lost' }, 'back-by-hand'],
  ['Route 53 avoids a lost home', 'reported', { home: 'lost', dns: [STANDBY] }, 'back-by-hand'],
])('%s, and the promote is %s', (_, promote, scene, location) => {
  expect(locateApplication(SHOP, [PROMOTES[promote]], scene && observe(scene))).toBe(location);
});

test.each<[string, keyof typeof PROMOTES, PlacementScene, Location]>([
  ['users are home', 'reported', {}, 'back-by-hand'],
  ['no resolver answers', 'reported', { dns: 'unknown' }, 'standby'],
  ['Route 53 falls back', 'reported', { standby: 'failing' }, 'standby'],
  ['Route 53 falls back', 'restored', { standby: 'failing' }, 'standby'],
  ['the fallback is over', 'restored', { dns: [STANDBY] }, 'standby'],
  ['the standby fails later', 'reported beside a serving standby', { standby: 'failing' }, 'back-by-hand'],
])('without a database, %s, and the promote is %s', (_, promote, scene, location) => {
  expect(locateApplication(NO_DATABASE, [PROMOTES[promote]], observe({ writer: 'none', ...scene }))).toBe(location);
});

test.each([
  ['ok', true],
  ['failing', undefined],
] as const)('the reconciler’s report records whether a standby that is %s served', (standby, didTargetServe) => {
  const facts = { app: SHOP, intentHolder: PROMOTES.unreported, otherRunningOperation: undefined };
  const report = describeExternalMove('shop', { ...facts, placement: observe({ standby }) });
  expect([report?.cause, report?.didTargetServe]).toEqual(['moved', didTargetServe]);
});

test('an application that was never moved, or whose standby has become its home, is at home', () => {
  expect(locateApplication(SHOP, [], observe({}))).toBe('home');
  expect(locateApplication({ ...SHOP, home: STANDBY, standby: HOME }, [PROMOTES.unreported])).toBe('home');
});

test('where only people move an application, it is where they put it, and needs no failback', () => {
  const app: ApplicationConfig = { ...SHOP, mode: 'observe' };
  expect(locateApplication(app, [], observe({ writer: STANDBY, dns: [STANDBY] }))).toBe('standby');
  expect(locateApplication(app, [PROMOTES.unreported], observe({}))).toBe('home');
  expect(locateApplication(app, [PROMOTES.restored])).toBe('home');
});

test('a return by hand changes neither the intent, nor the watch’s intended region, nor the fence', () => {
  expect(findIntendedRegion([PROMOTES.reported])).toBe(STANDBY);
  expect(getWatchContext([PROMOTES.reported], SHOP).intendedRegion).toBe(STANDBY);
  expect(findFenceHolder([PROMOTES.reported])).toBe(PROMOTES.reported);
});

test('a later wave waits for an application whose record was set back, but not for one that is back by hand', () => {
  expect(hasYetToComeHome(SHOP, [PROMOTES.reported], observe({ writer: STANDBY }))).toBe(true);
  expect(hasYetToComeHome(SHOP, [PROMOTES.reported], observe({}))).toBe(false);
});

test('the verdict has one reason for a return by hand, which names the failback unless home fails', () => {
  const listFixes = (scene: PlacementScene) =>
    listBackByHandReasons(SHOP, [PROMOTES.reported], observe(scene)).map(({ fix }) => fix);
  expect(listFixes({})).toEqual([expect.stringContaining('/dr failback shop')]);
  expect(listFixes({ home: 'lost' })).toEqual([expect.not.stringContaining('failback')]);
  expect(listFixes({ writer: STANDBY })).toEqual([]);
});

test('an armed application that is back by hand is on hold, because the watch promotes it only after the failback', () => {
  const armed = getShop(buildShape(['aurora', 'ecs', 'armed']));
  expect(explainStandingHold(armed, [])).toBeUndefined();
  expect(explainStandingHold(armed, [], { isBackByHand: true })).toContain('without a failback');
});
