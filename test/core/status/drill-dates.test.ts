import { expect, test } from 'vitest';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { NO_FINDINGS } from '../../../core/plan/assessment/watch-findings.ts';
import type { ApplicationStatus, DrillsStatus, SelfTestStatus } from '../../../core/status/data.ts';
import { formatNextDrill } from '../../../core/status/drill-dates.ts';
import { buildDrillsStatus } from '../../../core/status/ledger-records.ts';
import { formatDrills } from '../../../core/status/status-ledger-message.ts';
import { formatShortStatus } from '../../../core/status/status-short-message.ts';
import { TEAM_CONFIG } from '../messages-world.ts';
import { buildShopStatus, loseHomeOnly } from '../status-world.ts';

const PERSON = { requester: 'ana', requesterSlack: 'U0ANA' };
const PIPELINE = { requester: 'github', requesterSlack: 'arn:aws:iam::111122223333:role/github' };
const SELF_TEST: SelfTestStatus = { state: 'passed', at: null, passedAt: null, why: null, commandAt: null };
const QUIET = buildShopStatus({ scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } } });

const drillOf = (requester: object, day: string, outcome = 'succeeded'): Operation =>
  ({
    id: `drill-${day}`,
    plan: { kind: 'drill' },
    request: { ...requester, terms: {} },
    steps: new Map(),
    ended: { outcome, at: `${day}T12:00:00Z` },
  }) as unknown as Operation;

function drillsOf(...operations: readonly Operation[]): DrillsStatus {
  const records = { drillEvents: [], operations, readiness: EMPTY_READINESS, findings: NO_FINDINGS };
  return buildDrillsStatus('shop', TEAM_CONFIG, records, '2026-11-20T12:00:00Z');
}

const readStatus = (drills: DrillsStatus, status: ApplicationStatus = QUIET): string =>
  formatShortStatus({ ...status, drills }, TEAM_CONFIG, SELF_TEST);

const RECENT = drillsOf(drillOf(PERSON, '2026-11-02'));

test('a quiet status has the last drill, its limit, and the next', () => {
  const last = 'The last drill passed on Monday 2 November, but started no new task.';
  expect(readStatus(RECENT)).toContain(`${last} The next is due on Sunday 31 January 2027.`);
  expect(readStatus({ ...RECENT, due: null }).split('\n')).toContain(last);
});

test.each<[string, DrillsStatus, ApplicationStatus]>([
  ['home is lost', RECENT, buildShopStatus({ topology: loseHomeOnly() })],
  ['the standby is not ready', RECENT, { ...QUIET, verdict: { ...QUIET.verdict, answer: 'not-ready' } }],
  ['the next drill is due', drillsOf(drillOf(PERSON, '2026-01-02')), QUIET],
  ['none has passed', { ...drillsOf(drillOf(PERSON, '2026-11-02', 'failed')), due: null }, QUIET],
])('the status names no passed drill if %s', (_, drills, status) => {
  expect(readStatus(drills, status)).not.toContain('passed on');
});

test('no view denies the drill of a pipeline, although people still owe one', () => {
  const drills = drillsOf(drillOf(PIPELINE, '2026-11-16'));
  expect(drills).toMatchObject({ passed: null, passedInPipeline: { on: '2026-11-16' }, due: '2026-12-04' });
  expect(formatDrills('shop', drills)).toMatch(
    /a pipeline’s drill passed on Monday 16 November.*due Friday 4 December/,
  );
  expect(readStatus(drills)).toContain('a pipeline’s drill has passed, but your team needs practice too');
});

test('the drill of a pipeline counts only until a person passes a later one', () => {
  const [older, newer] = ['2026-11-02', '2026-11-16'] as const;
  const drills = drillsOf(drillOf(PIPELINE, newer), drillOf(PERSON, older));
  expect(readStatus(drills)).toMatch(/A pipeline’s drill passed on Monday 16 November.* due on Sunday 31 January/);
  expect(drillsOf(drillOf(PERSON, newer), drillOf(PIPELINE, older)).passedInPipeline).toBeUndefined();
});

test.each<[readonly DrillsStatus[], string | undefined]>([
  [[RECENT, drillsOf(drillOf(PERSON, '2026-10-02'))], 'Next drill: app1, Thursday 31 December.'],
  [[drillsOf(drillOf(PERSON, '2026-01-02')), RECENT], 'Overdue drill: app0, Thursday 2 April.'],
  [[{ ...RECENT, due: null }], 'Last passed drill: app0, Monday 2 November.'],
  [[{ ...drillsOf(), due: null }], undefined],
  [Array.from({ length: 100 }, () => RECENT), 'Next drill: app0, Sunday 31 January 2027.'],
])('a list has one sentence about drills (%#)', (all, sentence) => {
  expect(formatNextDrill(all.map((drills, nth) => ({ application: `app${nth}`, drills })))).toBe(sentence);
});
