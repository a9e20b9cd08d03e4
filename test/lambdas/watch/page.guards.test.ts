import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { buildAvailabilityChange } from '../../../core/watch/availability.ts';
import type { Maintenance } from '../../../core/watch/muted-outage.ts';
import type { AvailabilityChange } from '../../../core/watch/notifications.ts';
import { loadMaintenance } from '../../../lambdas/watch/maintenance.ts';
import { pageOutage } from '../../../lambdas/watch/page.ts';
import type { WatchTarget } from '../../../lambdas/watch/watch-target.ts';
import { buildTestConfig, getShop, timeAt } from '../../core/fixture.ts';
import { buildPlacement, HOME, STANDBY } from '../../core/placements.ts';
import { fakeAws } from '../aws.ts';
import { createMemoryLedger, type MemoryLedger } from '../memory-ledger.ts';
import { APP, silentCheck } from './armed/fixture.ts';

const buildChange = (service: AvailabilityChange['service'], placement = buildPlacement()): AvailabilityChange =>
  buildAvailabilityChange(getShop(), HOME, { was: service === 'served' ? 'at-risk' : 'served', service }, [
    { placement, lostSince: {} },
  ]);

const OUTAGE = { ...buildChange('not-served', buildPlacement({ home: 'lost' })), needsPage: true } as const;
const FAILING_WRITES = {
  ...buildChange('at-risk', { ...buildPlacement(), writeWarning: 'HTTP 500' }),
  isLasting: true,
  needsPage: true,
} as const;

let ledger: MemoryLedger;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(timeAt(180)) });
  ledger = createMemoryLedger({ now: () => new Date().toISOString() });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Records the changes of an application in a group, and returns the incident name of each page that follows. */
async function pageAfter(
  changes: readonly AvailabilityChange[],
  mute?: Maintenance['mute'],
): Promise<readonly string[]> {
  const calls = fakeAws({ Publish: {} });
  const stream = ledger.watch('shop');
  for (const data of changes) ledger.put(stream, { type: 'service-changed', by: 'muster', data });

  const target: Partial<WatchTarget> = {
    config: { ...buildTestConfig(), groups: { all: [['shop', 'blog']] } },
    ledger,
    name: 'shop',
    app: getShop(),
    lastPageAttemptByGroup: new Map(),
  };
  await pageOutage(target as WatchTarget, toEvents(await ledger.read(stream)), { mute, hasLostRegion: false });
  return calls.map(({ input }) => JSON.parse(JSON.parse(String(input['Message'])).https).AlarmName);
}

test.each([
  ['the page of an outage repeats', OUTAGE, 1],
  ['failing test writes page only once', FAILING_WRITES, 0],
])('%s', async (_, change, repeatCount) => {
  expect(await pageAfter([change])).toHaveLength(1);

  vi.setSystemTime(timeAt(7_200));
  expect(await pageAfter([])).toHaveLength(repeatCount);
});

test('an outage right after a page about test writes opens an incident of its own', async () => {
  const incidents = [...(await pageAfter([FAILING_WRITES])), ...(await pageAfter([OUTAGE]))];
  expect(new Set(incidents).size).toBe(2);
});

test('a page that is still due is dropped once writes pass again', async () => {
  expect(await pageAfter([FAILING_WRITES, buildChange('served')])).toEqual([]);
});

test('a page that is still due waits for the end of a mute', async () => {
  expect(
    await pageAfter([FAILING_WRITES], { by: 'ana', at: timeAt(180), until: timeAt(900), reason: 'a migration' }),
  ).toEqual([]);
  expect(await pageAfter([])).toHaveLength(1);
});

test('a page does not wait for its armed facts, and names the blocked members of its group', async () => {
  const calls = fakeAws({ Publish: {} });
  ledger.put(ledger.watch('shop'), { type: 'service-changed', by: 'muster', data: OUTAGE });
  const unchecked = { readiness: EMPTY_READINESS, readinessCheckedAt: undefined, lastDecision: undefined };
  const blog = { ...unchecked, app: APP, now: timeAt(180), placements: [silentCheck(175)], operations: [], locks: [] };
  const target: Partial<WatchTarget> = {
    config: { ...buildTestConfig(), applications: { shop: APP, blog: APP }, groups: { all: [['shop', 'blog']] } },
    ledger,
    name: 'shop',
    app: APP,
    lastPageAttemptByGroup: new Map(),
    armedFactsByApp: new Map([['blog', blog]]),
  };

  await pageOutage(target as WatchTarget, toEvents(await ledger.read(ledger.watch('shop'))), { hasLostRegion: false });

  expect(calls[0]?.input['Message']).toMatch(/People must act: Muster could not check.*automatic failover of blog\./);
});

describe('the subject of an outage', () => {
  const LOST = buildPlacement({ home: 'lost' });

  async function pageSubjects({ placement = LOST, intendedRegion = HOME, name = 'shop', group = '' }) {
    const calls = fakeAws({ Publish: {} });
    const stream = ledger.watch(name);
    ledger.put(stream, { type: 'service-changed', by: 'muster', data: OUTAGE });
    const config = { ...buildTestConfig(), groups: group ? { [group]: [[name, 'blog']] } : {} };
    const target = {
      config,
      ledger,
      name,
      app: getShop(),
      lastPageAttemptByGroup: new Map(),
    } as Partial<WatchTarget> as WatchTarget;
    const history = toEvents(await ledger.read(stream));
    for (const at_s of [180, 1_200]) {
      vi.setSystemTime(timeAt(at_s));
      await pageOutage(target, history, await loadMaintenance(target, placement, intendedRegion));
    }
    return calls.map(({ input }) => input['Subject']);
  }

  const [LONG, LONGEST] = ['a'.repeat(20), 'a'.repeat(31)];
  test.each([
    ['names a lost home', {}, `shop are not served: ${HOME} does not answer`],
    ['names it after the group', { group: 'all' }, `shop are not served (group all): ${HOME} does not answer`],
    ['names it after the longest name', { name: LONGEST }, `${LONGEST} are not served: ${HOME} does not answer`],
    [
      'is shorter if it must be',
      { name: LONG, group: 'store' },
      `${LONG} are not served (group store): ${HOME} is lost`,
    ],
    [
      'gives up the group for the region',
      { name: LONGEST, group: 'back-office' },
      `${LONGEST} are not served: ${HOME} does not answer`,
    ],
    [
      'keeps a long group if no region is lost',
      { name: LONGEST, group: 'back-office', placement: buildPlacement({ home: 'failing' }) },
      `${LONGEST} are not served (group back-office)`,
    ],
    [
      'names no idle standby',
      { placement: buildPlacement({ home: 'failing', standby: 'lost' }) },
      'shop are not served',
    ],
    ['names no region that was not checked', { placement: { ...LOST, regions: {} } }, 'shop are not served'],
    [
      'names no home that users have left',
      { placement: buildPlacement({ home: 'lost', standby: 'failing', dns: [STANDBY] }), intendedRegion: STANDBY },
      'shop are not served',
    ],
    [
      'names a lost standby that has the users',
      { placement: buildPlacement({ standby: 'lost', dns: [STANDBY] }), intendedRegion: STANDBY },
      `shop are not served: ${STANDBY} does not answer`,
    ],
  ])('%s, also in the repeat', async (_, situation, end) => {
    const subject = `ALARM: Muster: users of ${end}`;
    expect(await pageSubjects(situation)).toEqual([subject, subject]);
  });
});
