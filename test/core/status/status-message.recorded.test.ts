import { expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import type { EventData, EventType, LedgerEvent } from '../../../core/events/events.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { NO_FINDINGS } from '../../../core/plan/assessment/watch-findings.ts';
import type { DetailedObservation } from '../../../core/status/application.ts';
import type { StatusLedgerRecords } from '../../../core/status/ledger-records.ts';
import { formatStatusDetails } from '../../../core/status/status-message.ts';
import { formatShortStatus } from '../../../core/status/status-short-message.ts';
import { armApplication } from '../../../sandbox/rehearsal/scenarios/armed.ts';
import { TEAM_CONFIG } from '../messages-world.ts';
import { buildShopStatus, formatShopBoard, loseHomeOnly, observeShop, type StatusScene } from '../status-world.ts';

const AT = '2026-11-20T23:14:10.000Z';
const NOTHING: StatusLedgerRecords = {
  drillEvents: [],
  operations: [],
  readiness: EMPTY_READINESS,
  readinessCheckedAt: undefined,
  findings: NO_FINDINGS,
};

/** Events of drill#, each a minute after the one before. */
const events = (...all: readonly { readonly type: EventType; readonly data: Partial<EventData[EventType]> }[]) =>
  all.map(
    ({ type, data }, index) =>
      ({ type, data, id: `id-${index + 1}`, seq: index + 1, at: AT, by: 'ana' }) as unknown as LedgerEvent,
  );

/** As people read it, dates as their UTC fallback. */
const read = (given: StatusScene, cfg = TEAM_CONFIG): string =>
  formatStatusDetails(buildShopStatus(given, cfg)).replace(/<!date\^[^|>]*\|([^>]*)>/g, '$1');

test('unchecked parts are shown as unchecked, and not as healthy', () => {
  const words = read({ records: NOTHING });
  expect(words).toContain('• *Standby:* not checked yet.');
  expect(words).toMatch(/• \*Drills:\* none is known to have passed; the next is due .* `\/dr drill shop`/);
  expect(words).not.toContain('Newest alert');
});

test('status shows the next drill’s due date, its scheduled date and overdue findings', () => {
  const drills = events(
    {
      type: 'reminder-begun',
      data: { after: null, on: '2026-11-10', about: ['rehearsal:first'], person: 'ana', passedOver: [] },
    },
    { type: 'rehearsal-planned', data: { after: null, on: '2026-11-23' } },
    { type: 'finding-opened', data: { finding: 'a', operation: 'x', what: 'the runbook is old' } },
    { type: 'finding-opened', data: { finding: 'b', operation: 'x', what: 'an alarm was silent' } },
    { type: 'finding-opened', data: { finding: 'c', operation: 'x', what: 'settled' } },
    { type: 'finding-assigned', data: { finding: 'a', owner: 'bo', due: '2026-11-19' } },
    { type: 'finding-closed', data: { finding: 'c', how: 'done' } },
  );
  const given = { records: { ...NOTHING, drillEvents: drills } };
  expect(buildShopStatus(given).drills).toEqual({
    today: '2026-11-20',
    passed: null,
    due: '2026-11-24',
    planned: '2026-11-23',
    findings: 2,
    overdue: 1,
  });
  expect(read(given)).toContain(
    'the next is due Tuesday 24 November (in 4 days), planned for Monday 23 November; 2 findings open, 1 overdue.',
  );
  const never = { ...TEAM_CONFIG, drills: { ...TEAM_CONFIG.drills, every_days: 0 } };
  expect(read(given, never)).toContain('none is wanted');
});

test('the standby’s worst finding is shown, with the number of the others', () => {
  const one = {
    checks: ['kms-keys'],
    verdict: 'fail',
    id: 'Disabled k',
    what: 'the key <k> is off',
    fix: 'aws kms enable-key',
    since: AT,
  } as const;
  const readiness = {
    passed: ['ttl'],
    findings: [one, { ...one, verdict: 'warn', id: 'record', what: 'a TTL is long' }],
    told: [],
  } as const;
  expect(read({ records: { ...NOTHING, readiness, readinessCheckedAt: AT } })).toContain(
    '• *Standby:* :x: a check fails: the key &lt;k&gt; is off, and 1 more (checked 2026-11-20 23:14:10 UTC). `/dr readiness shop` says what fixes it.',
  );
  const ready = { ...readiness, findings: [] };
  expect(read({ records: { ...NOTHING, readiness: ready, readinessCheckedAt: AT } })).toContain(
    '• *Standby:* the hourly checks pass (checked',
  );
});

test('status shows the latest alert and the checks that failed', () => {
  const lastAvailabilityChange = {
    service: 'not-served',
    was: 'served',
    since: AT,
    fails: ['users: HTTP 503'],
    works: [],
    looked: '',
  } as const;
  expect(read({ records: { ...NOTHING, lastAvailabilityChange } })).toContain(
    '*Newest alert:* users were not served since 2026-11-20 23:14:10 UTC: users: HTTP 503.',
  );
});

test('status merges identical DNS answers and names the lookups that timed out', () => {
  const of = (server: string, kind: 'resolver' | 'name-server', why: string | null = null) => ({
    server,
    kind,
    addresses: why === null ? ['192.0.2.1'] : [],
    ttl_s: why === null ? 60 : null,
    why,
  });
  const dnsAnswers = [
    of('1.1.1.1', 'resolver', 'no answer in 1.2 s'),
    of('8.8.8.8', 'resolver'),
    of('ns-1.example', 'name-server'),
    of('ns-2.example', 'name-server'),
  ];
  const closer: DetailedObservation = { dnsAnswers, healthCheck: null, homeSchedules: unknown('no answer in 1.2 s') };
  const words = read({ details: closer });
  expect(words).toContain(
    '*DNS:* 1.1.1.1: no answer in 1.2 s; 8.8.8.8: 192.0.2.1, TTL 60 s; 2 name servers: 192.0.2.1, TTL 60 s.',
  );
  expect(words).toMatch(/\*Services in us-east-1\* .*; scheduled actions unknown \(no answer in 1\.2 s\)\./);
  expect(read({ details: { ...closer, homeSchedules: known([]) } })).not.toContain('scheduled');
});

test('status reports an application as not ready when the ledger is unreadable', () => {
  const given = { scene: { verdict: 'healthy' }, ledgerError: 'no answer in 1.9 s' } as const;
  expect(buildShopStatus(given).state).toBe('not-ready');
  expect(read(given)).toMatch(/\n\*Muster could not read its ledger\* \(no answer in 1\.9 s\), so an operation may be/);
});

test('status shows a finding that blocks only automatic failover as a warning', () => {
  const arming = {
    checks: [],
    verdict: 'fail',
    id: 'armed shop A',
    what: 'no health check',
    fix: '',
    since: AT,
  } as const;
  const selfTest = { state: 'passed', at: AT, passedAt: null, why: null, commandAt: null } as const;
  const readBoth = (...findings: StatusLedgerRecords['readiness']['findings']): string => {
    const given = {
      topology: loseHomeOnly(),
      records: { ...NOTHING, readiness: { ...EMPTY_READINESS, findings }, readinessCheckedAt: AT },
    };
    return `${formatShortStatus(buildShopStatus(given, TEAM_CONFIG), TEAM_CONFIG, selfTest)}\n${read(given)}`;
  };
  expect(readBoth(arming)).toMatch(/Muster would not promote by itself.*a check warns: no health check/s);
  expect(readBoth(arming)).not.toMatch(/NOT (ready|READY)/);
  expect(readBoth(arming, { ...arming, id: 'key', what: 'the key is off' })).toContain(
    'NOT ready to promote:* the key is off',
  );
});

test.each([
  [{ id: 'armed x', verdict: 'fail', checks: ['armed'], key: 'listener' }, 'but blocked: it is closed (listener)'],
  [{ id: 'x', verdict: 'unknown', checks: ['kms-keys'] }, 'but blocked: the check kms-keys has no answer'],
  [{ id: 'x', verdict: 'unknown', checks: ['web-acls'] }, 'Muster promotes it by itself'],
] as const)('with the finding %j, the automatic failover status reads "%s"', (finding, text) => {
  const armed = armApplication(TEAM_CONFIG, 'shop');
  const findings = [{ ...finding, what: 'it is closed', fix: '', since: AT }];
  const records = { ...NOTHING, readiness: { ...EMPTY_READINESS, findings }, readinessCheckedAt: AT };
  const given: StatusScene = { scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } }, records };
  expect(read(given, armed)).toContain(text);
  expect(formatShopBoard(observeShop(given, armed)).includes('but blocked')).toBe(text.includes('but blocked'));
});
