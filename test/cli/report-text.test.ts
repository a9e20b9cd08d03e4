import { expect, test } from 'vitest';
import { formatRehearsal } from '../../cli/rehearse/result-text.ts';
import { formatRehearsalReport } from '../../cli/report-text.ts';
import { PIPE_LAYOUT } from '../../client/layout.ts';
import { KIND_TRAITS } from '../../core/base/kinds.ts';
import type { RehearsalResult } from '../../sandbox/rehearsal/result.ts';
import { asSimulated } from '../../sandbox/simulated-words.ts';

const RESULT: RehearsalResult = {
  operation: 'promote-shop-20261120-0311-7f3a',
  kind: 'promote',
  application: 'shop',
  scenario: 'home-region-lost',
  seed: '1',
  outcome: 'succeeded',
  requestedBy: 'ana',
  approvals: [{ by: 'bo', at_s: 210 }],
  measured: { says: 'Users could not write for at least 5 min. No write was lost.', outage: null },
  rto_s: 355,
  rpo_s: 275,
  lowerBound_s: 280,
  overhead_s: 44,
  trueLoss_s: 120,
  steps: [],
  refusal: null,
  world: {
    writerRegion: 'us-west-2',
    followerRegion: null,
    trafficRegion: 'us-west-2',
    dnsAnswer: ['192.0.2.1'],
    userRegions: ['us-west-2'],
    pinned: false,
    switches: [],
    services: [],
    lostRegions: [],
    fence: null,
  },
  led: {},
  records: { before: [], after: [] },
  page: null,
  calls: [],
  ledger: { events: 31, verified: true },
  channel: [
    { ts: '1.2', text: `DONE in 5 min 24 s: ${KIND_TRAITS.promote.title} of shop from us-east-1 to us-west-2.` },
  ],
  alerts: [],
  message: '1.2',
  violations: [],
};

test('the text report of muster rehearse is labelled SIMULATED and never REAL', () => {
  const [first, ...rest] = formatRehearsalReport(RESULT).split('\n');
  expect(first).toBe('SIMULATED: promote of shop, scenario home-region-lost, seed 1: SUCCEEDED');
  expect(rest).toContain('  DONE in 5 min 24 s: SIMULATED promote of shop from us-east-1 to us-west-2.');
  expect(rest.join('\n')).not.toMatch(/REAL|\bR[TP]O\b/);
  expect(rest).toContain('  Muster     Users could not write for at least 5 min. No write was lost.');
});

test('the JSON report of muster rehearse never says REAL', () => {
  const printed = asSimulated(JSON.stringify(RESULT));
  expect(printed).not.toContain('REAL');
  expect(JSON.parse(printed)).toMatchObject({ operation: RESULT.operation, outcome: 'succeeded' });
});

test('the report of muster rehearse lists violated invariants although the operation succeeded', () => {
  expect(formatRehearsalReport(RESULT)).toContain('Rules of every run: all met');
  const broken = formatRehearsalReport({
    ...RESULT,
    violations: ['2026-11-20T03:05:12.345Z one-holder: two hold the lock'],
  });
  expect(broken).toContain('RULES BROKEN: 1\n  2026-11-20T03:05:12.345Z one-holder: two hold the lock');
});

test('the report of a drill misses no approval, and has no empty heading', () => {
  const drill = formatRehearsalReport({ ...RESULT, kind: 'drill', approvals: [], measured: null });
  expect(drill).not.toMatch(/not approved|Measured/);
  expect(formatRehearsalReport({ ...RESULT, outcome: 'expired', approvals: [] })).toMatch(/not approved\n\nMeasured/);
});

test('the report says where each further entrance leads', () => {
  const entrances = [{ record: 'api.example.com', trafficRegion: 'us-east-1', dnsAnswer: ['192.0.2.9'] }];
  expect(formatRehearsalReport({ ...RESULT, world: { ...RESULT.world, entrances } })).toContain(
    'entrance api.example.com points to us-east-1 (192.0.2.9)',
  );
});

const VERIFY = {
  id: 'verify',
  title: 'Verify from outside',
  region: 'us-west-2',
  startedAt_s: 350,
  endedAt_s: 355,
  outcome: 'done',
  detail: '',
} as const;

const formatChanged = (changes: Partial<RehearsalResult>, areWritesUntried = false): string =>
  formatRehearsal(
    { ...RESULT, steps: [VERIFY], ...changes },
    { layout: PIPE_LAYOUT, people: {}, isVerbose: false, reported: undefined, areWritesUntried },
  );

test('without a test write, the verdict claims only the health check', () => {
  expect(formatChanged({}, true)).toContain('shop passes its health check in us-west-2.');
});

test('the verdict says that users are served only if Muster verified it, and they still are', () => {
  expect(formatChanged({})).toContain('SUCCEEDED in the simulator: shop serves users from us-west-2.');
  expect(formatChanged({ world: { ...RESULT.world, userRegions: ['us-east-1'] } })).toContain('shop served users');
  const unverified = formatChanged({ steps: [{ ...VERIFY, outcome: 'skipped', detail: 'by bo' }] });
  expect(unverified).toMatch(/! Verify from outside.*\n +skipped: by bo\n.*What the channel says/s);
  expect(unverified).toContain('SUCCEEDED in the simulator: promote of shop.');
});

test('the summary and the full report give the same true downtime, and the report says where the time went', () => {
  const shares = { noticing: 40, people: 65, aws: 200, own: 0, muster: 5 };
  const times = { downtime_s: 310, isRescue: true, shares };
  const report = formatRehearsalReport({ ...RESULT, times });

  expect(formatChanged({ times })).toMatch(/Downtime +5 min 10 s\n/);
  expect(formatChanged({})).toMatch(/Downtime +not measured\n/);
  expect(report).toContain('downtime   5 min 10 s for the user who waited longest');
  expect(report).toContain('since the outage began: Noticing 40 s, People 1 min 5 s, AWS 3 min 20 s, Muster 5 s');
  expect(report).not.toContain('5 min 55 s');
});

test.each([{ violations: ['one-holder: two hold the lock'] }, { ledger: { events: 31, verified: false } }])(
  'a success with %j gets the full report, and does not end as a success',
  (changes) => expect(formatChanged(changes)).toMatch(/The world now.*\nRULES BROKEN in the simulator: [^\n]*$/s),
);

test('a quoted message keeps its slash command, and loses its markup and its escapes', () => {
  const text = '*DECLINED* <!subteam^S1> <https://slack.com/a|Open it> a &lt; b\u001b[31m. Run /dr promote shop';
  expect(formatChanged({ outcome: 'declined', channel: [{ ts: '1.2', text }] })).toContain(
    '  DECLINED Open it a < b [31m. Run /dr promote shop\n',
  );
});
