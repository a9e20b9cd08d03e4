import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { createNextPlacementRecord, type RecordedPlacement } from '../../../core/evidence/placement-history.ts';
import { findDetectedOutage } from '../../../core/steps/report/detected-outage.ts';
import { parseAlerts } from '../../../core/watch/alerts.ts';
import {
  AVAILABILITIES,
  type Availability,
  collectWatchEvidence,
  evaluateAvailability,
} from '../../../core/watch/availability.ts';
import { debounceAvailability, evaluateSamples, MAX_WATCH_SAMPLES } from '../../../core/watch/debounce.ts';
import {
  chooseWatchMessageDestination,
  findUnpostedWatchEvent,
  getBelievedAvailability,
} from '../../../core/watch/notifications.ts';
import { buildTestConfig, getShop } from '../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

const AWAY = { dns: [STANDBY], writer: STANDBY };

test('a detached standby is reported as broken replication, not as failing writes', () => {
  const listFailures = (scene: PlacementScene) => collectWatchEvidence(buildPlacement(scene), getShop(), HOME).fails;
  expect(listFailures({ writer: STANDBY, oldRegion: HOME })).toEqual([
    `replication in ${HOME}: the database in ${STANDBY} is detached and gets none of the writes`,
  ]);
  expect(listFailures({ writer: STANDBY })).toEqual([`writes in ${HOME}: the database’s writer is in ${STANDBY}`]);
});

describe('inconclusive availability checks', () => {
  const DOWN: PlacementScene = { home: 'lost', dns: [STANDBY] };
  const UNKNOWN: PlacementScene = { ...DOWN, writer: 'unknown' };
  /** The earlier run was a minute before. */
  function evaluateLast(earlier: PlacementScene, run: readonly PlacementScene[]): Availability | undefined {
    const records: RecordedPlacement[] = [];
    const scenes = [{ ...earlier, seconds: 0 }, ...run.map((scene, index) => ({ ...scene, seconds: 60 + 10 * index }))];
    for (const scene of scenes) records.push(createNextPlacementRecord(records.at(-1), buildPlacement(scene)));
    return evaluateSamples(records.slice(1), getShop(), HOME, 'served').at(-1);
  }

  test.each<[string, Availability | undefined, PlacementScene, PlacementScene[]]>([
    ['does not interrupt an outage that two runs have found', 'not-served', DOWN, [DOWN, UNKNOWN]],
    ['does not confirm an outage that has just begun', 'served', {}, [DOWN, UNKNOWN]],
    ['asks for another check if an earlier run found an outage', undefined, DOWN, [UNKNOWN, UNKNOWN]],
    ['may come before the check that confirms the outage', 'not-served', DOWN, [UNKNOWN, DOWN, UNKNOWN]],
    ['does not confirm an outage that only an earlier run found', 'served', DOWN, Array(5).fill(UNKNOWN)],
    ['does not join two failed probes', 'served', { home: 'failing' }, [{ home: 'failing' }, { writer: 'unknown' }]],
    ['does not continue an outage that users have left', 'served', DOWN, [DOWN, { writer: 'unknown' }]],
    ['does not continue an outage after a recovery', 'served', DOWN, [DOWN, {}, UNKNOWN]],
  ])('an inconclusive availability check %s', (_, expected, earlier, run) => {
    expect(evaluateLast(earlier, run)).toBe(expected);
  });
});

describe('evaluateAvailability', () => {
  test.each<[string, Availability | undefined, PlacementScene, string]>([
    ['that all is well', 'served', {}, HOME],
    ['no result when an API is throttled', undefined, { home: 'api-throttled' }, HOME],
    ['that a silent API is a risk', 'at-risk', { home: 'api-silent' }, HOME],
    [
      'that users are served through a CDN that stands before a silent home',
      'at-risk',
      { home: 'silent', users: 'ok' },
      HOME,
    ],
    ['that users are served where only their name is not reached from here', 'at-risk', { users: 'silent' }, HOME],
    ['that users are not served if both ways answer 503', 'not-served', { home: 'failing' }, HOME],
    ['that users are not served if the region is lost', 'not-served', { home: 'lost' }, HOME],
    ['that users whom Route 53 has moved cannot write', 'not-served', { home: 'lost', dns: [STANDBY] }, HOME],
    [
      'only a risk after a DNS failover without a database',
      'at-risk',
      { home: 'lost', dns: [STANDBY], writer: 'none' },
      HOME,
    ],
    ['no outage after a failover from a lost home region', 'served', { ...AWAY, home: 'lost' }, STANDBY],
    ['that the standby fails its users', 'not-served', { ...AWAY, standby: 'failing' }, STANDBY],
    ['nothing if no resolver answers', undefined, { dns: 'unknown' }, HOME],
  ])('a single availability check shows %s', (_, service, scene, region) => {
    expect(evaluateAvailability(buildPlacement(scene), getShop(), region)).toBe(service);
  });
});

test('an incoming alarm or incident matches only the applications that it is configured for', () => {
  const fleet = buildTestConfig();
  const { shop, blog } = fleet.applications;
  if (shop === undefined || blog === undefined) throw new Error('both are there');
  const named = { ...fleet, applications: { shop: { ...shop, alarms: ['shop-5xx'] }, blog } };
  const alarm = (alarmName: string, value = 'ALARM') => ({
    source: 'aws.cloudwatch',
    time: '2026-11-20T23:14:05Z',
    detail: { alarmName, state: { value } },
  });
  const about = (event: unknown) => parseAlerts(event, named).map(({ application }) => application);
  expect(about(alarm('shop-5xx'))).toEqual(['shop']);
  expect([about(alarm('shop-5xx-test')), about(alarm('shop-5xx', 'OK'))]).toEqual([[], []]);
  const incident = { by: 'PagerDuty', says: 'errors', sentAt: '2026-11-20T23:14:05Z' };
  expect([about({ ...incident, application: 'blog' }), about({ ...incident, application: 'gone' })]).toEqual([
    ['blog'],
    [],
  ]);
});

/** As the watch does it: checks until it is sure. */
function judged(
  told: Availability,
  looks: readonly Availability[],
): { readonly said: Availability; readonly after: number } {
  for (let count = 1; count <= looks.length; count += 1) {
    const said = debounceAvailability(told, looks.slice(0, count));
    if (said !== 'again') return { said, after: count };
  }
  throw new Error(`not sure after ${looks.length} looks`);
}

describe('the availability that the watch reports after several checks', () => {
  const [ok, risk, down] = AVAILABILITIES;
  test.each<[string, Availability, readonly Availability[], Availability, number]>([
    ['no change after one healthy check', ok, [ok, ok, ok, ok, ok], ok, 1],
    ['an outage after five failed checks', ok, [down, down, down, down, down], down, 5],
    ['no outage for a short burst of errors', ok, [down, down, ok, ok, ok], ok, 4],
    ['no outage if the last check passes', ok, [down, down, down, down, ok], ok, 5],
    ['an outage despite one passing check', ok, [down, ok, down, down, down], down, 5],
    ['only the severity that four checks agree on', ok, [down, risk, risk, down, down], risk, 5],
    ['nothing worse than the last check', ok, [down, down, down, down, risk], risk, 5],
    ['an escalation from at risk to an outage', risk, [down, down, down, down, down], down, 5],
    ['no recovery for a flapping region', down, [ok, ok, ok, down, ok], down, 4],
    ['a recovery when all five checks pass', down, [ok, ok, ok, ok, ok], ok, 5],
    ['the worst of five improved checks', down, [ok, risk, ok, ok, ok], risk, 5],
  ])('the availability monitor reports %s', (_, told, looks, said, after) => {
    expect(judged(told, looks)).toEqual({ said, after });
  });

  test('the reported availability changes only when at least four of five checks agree', () => {
    const service = fc.constantFrom(...AVAILABILITIES);
    fc.assert(
      fc.property(
        service,
        fc.array(service, { minLength: MAX_WATCH_SAMPLES, maxLength: MAX_WATCH_SAMPLES }),
        (told, looks) => {
          const { said, after } = judged(told, looks);
          if (said === told) return;
          const seen = looks.slice(0, after).map((one) => AVAILABILITIES.indexOf(one));
          const [was, is] = [AVAILABILITIES.indexOf(told), AVAILABILITIES.indexOf(said)];
          const agree = seen.filter((one) => (is > was ? one >= is : one <= is)).length;
          expect(agree).toBeGreaterThanOrEqual(is > was ? 4 : 5);
        },
      ),
    );
  });
});

describe('availability alerts', () => {
  const at = (minute: number): string => new Date(Date.parse('2026-11-20T03:00:00Z') + minute * 60_000).toISOString();
  const evidence = { fails: [], works: [], looked: '' };
  const changed = (minute: number, service: Availability, was: Availability): LedgerEvent =>
    event(minute, 'service-changed', { ...evidence, service, was, since: at(minute - 1) });
  const told = (minute: number, service: Availability): LedgerEvent =>
    event(minute, 'watch-told', { channel: 'C1', ts: '1.1', service });
  const event = (minute: number, type: string, data: object) =>
    ({ at: at(minute), type, data }) as unknown as LedgerEvent;
  const now = (minute: number): number => Date.parse(at(minute));
  const change = (service: Availability) => ({ ...evidence, service, was: 'served' as const, since: at(0) });
  const outage = [changed(0, 'not-served', 'served'), told(0, 'not-served')];

  test('an outage is posted to the channel when no alert was posted in the last 15 minutes', () => {
    expect(chooseWatchMessageDestination(change('not-served'), [], now(0))).toBe('channel');
    expect(chooseWatchMessageDestination(change('not-served'), outage, now(20))).toBe('channel');
  });
  test('availability changes are posted in the thread while the home region is flapping', () => {
    expect(chooseWatchMessageDestination(change('served'), outage, now(5))).toMatchObject({ ts: '1.1' });
    expect(chooseWatchMessageDestination(change('not-served'), outage, now(10))).toMatchObject({ ts: '1.1' });
  });
  test('an availability change is posted to the channel when it is worse than the last alert', () => {
    const risk = [changed(0, 'at-risk', 'served'), told(0, 'at-risk')];
    expect(chooseWatchMessageDestination(change('not-served'), risk, now(5))).toBe('channel');
  });
  test('an unposted outage alert stays pending, while an unposted at-risk alert expires', () => {
    expect(findUnpostedWatchEvent(outage, now(1))).toBeUndefined();
    expect(findUnpostedWatchEvent(outage.slice(0, 1), now(1))).toMatchObject({ service: 'not-served' });
    expect(findUnpostedWatchEvent(outage.slice(0, 1), now(11))).toMatchObject({ service: 'not-served' });
    expect(findUnpostedWatchEvent([changed(0, 'at-risk', 'served')], now(11))).toBeUndefined();
  });
  test('an outage after a successful move is posted to the channel as a new alert', () => {
    expect(getBelievedAvailability(outage, { isDown: false }, 'not-served')).toBe('served');
    expect(getBelievedAvailability(outage, { isDown: true }, 'not-served')).toBe('not-served');
    expect(chooseWatchMessageDestination({ ...change('not-served'), isAfterMove: true }, outage, now(5))).toBe(
      'channel',
    );
  });
  test('an ongoing outage is dated from its first failed check', () => {
    expect(findDetectedOutage(outage, at(5))).toEqual({ since: at(-1), notifiedAt: at(0) });
    expect(findDetectedOutage([...outage, changed(3, 'served', 'not-served')], at(5))).toBeUndefined();
    expect(findDetectedOutage(outage, at(-3))).toBeUndefined();
  });
});
