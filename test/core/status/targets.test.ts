import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import type { JobsNote, Note } from '../../../core/events/notes.ts';
import type { Report } from '../../../core/events/report.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { assessTargets, formatTargets } from '../../../core/status/targets.ts';
import { getShop } from '../fixture.ts';
import { endedPromote, TEAM_CONFIG } from '../messages-world.ts';

const APP = { ...getShop(TEAM_CONFIG), targets: { rto_minutes: 20, rpo_s: 20 } };
const NOW = '2026-12-01T00:00:00.000Z';

const lasting = (least_s: number, most_s: number | null): Partial<Report> => ({
  outage: { since: '', until: '', bound: 'seen', deciding_s: 0, approval_s: 0, muster_s: least_s, least_s, most_s },
});
const losing = (lag_s: number, rpo_s: number): Partial<Report> => ({ rpo_s, lag: { lag_s, at: '' } });

function forced(report: Partial<Report> = {}, ...notes: readonly Note[]): Operation {
  const streams = endedPromote({}, { ...lasting(300, 420), ...losing(1, 19), ...report });
  for (const note of notes) streams.op('step-noted', { step: 'report', note });
  return streams.operation();
}

function planned(report: Partial<Report> = {}, ...notes: readonly Note[]): Operation {
  const move = forced({ ...lasting(40, 90), rpo_s: 0, ...report }, ...notes);
  return { ...move, plan: { ...move.plan, forced: false } };
}

function drill({ start_s = 41, lag_ms = 800, at = '2026-11-25T10:00:00.000Z', outcome = 'succeeded' } = {}): Operation {
  const done = (value: number, unit: string) => ({
    outcome: 'done',
    data: { checks: [{ name: '', result: 'pass', says: '', figure: { value, unit } }] },
  });
  const steps = new Map(Object.entries({ 'scale-test': done(start_s, 's'), 'check-database': done(lag_ms, 'ms') }));
  const move = forced();
  return { ...move, plan: { ...move.plan, kind: 'drill' }, steps, ended: { at, outcome } } as unknown as Operation;
}

const answer = (operations: readonly Operation[], app: ApplicationConfig = APP, now = NOW, lag_ms?: number) =>
  assessTargets(app, known(operations), now, lag_ms)?.map((target) => target.answer);

const MISS = { ...lasting(1300, 1400), ...losing(40, 60) };
const LATE: Note = { kind: 'late-loss', cause: 'users', subject: 'us-east-1', words: 'users wrote there' };

test.each<[string, readonly Operation[], string, string]>([
  ['nothing', [], 'not proven', 'not proven'],
  ['a forced move within both', [forced()], 'met', 'met'],
  ['a forced move at both limits', [forced({ ...lasting(1200, 1200), ...losing(20, 20) })], 'met', 'met'],
  ['a forced move above both', [forced(MISS)], 'missed', 'missed'],
  ['bounds around both', [forced({ ...lasting(1100, 1201), ...losing(1, 21) })], 'not proven', 'not proven'],
  ['no upper bounds', [forced({ ...lasting(60, null), rpo_s: null })], 'not proven', 'not proven'],
  ['a slow drill', [drill({ start_s: 1300, lag_ms: 40_000 })], 'at risk', 'at risk'],
  ['a slow drill after a good move', [drill({ start_s: 1300, lag_ms: 40_000 }), forced()], 'at risk', 'at risk'],
  ['a drill after a miss', [drill(), forced(MISS)], 'not proven', 'not proven'],
  ['a failed drill after a miss', [drill({ outcome: 'failed' }), forced(MISS)], 'missed', 'missed'],
  ['a drill before a miss', [forced(MISS), drill({ at: '2026-11-01T00:00:00.000Z' })], 'missed', 'missed'],
  ['a planned move', [planned()], 'met', 'not proven'],
  ['a planned move after a miss', [planned(), forced(MISS)], 'met', 'missed'],
  [
    'an unmeasured move after a good one',
    [forced({ outage: null, rpo_s: null }), forced()],
    'not proven',
    'not proven',
  ],
  ['an unmeasured downtime', [forced({ outage: null })], 'not proven', 'met'],
  ['a refuted loss', [forced({}, LATE)], 'met', 'not proven'],
  ['a refuted loss whose lag missed', [forced(losing(40, 60), LATE)], 'met', 'missed'],
  ['a refuted loss behind later operations', [drill(), planned(), forced({}, LATE)], 'met', 'not proven'],
  ['a refuted planned move after a good one', [planned({}, LATE), forced()], 'met', 'not proven'],
])('the answers after %s', (_, operations, ...expected) => {
  expect(answer(operations)).toEqual(expected);
});

test('a drill alone never gives "met" or "missed"', () => {
  const answers = [0, 41, 1300].flatMap((start_s) =>
    [0, 800, 40_000].flatMap((lag_ms) =>
      [1, 20, 1440].flatMap((limit) =>
        answer([drill({ start_s, lag_ms })], { ...APP, targets: { rto_minutes: limit, rpo_s: limit } }),
      ),
    ),
  );
  expect(new Set(answers)).toEqual(new Set(['at risk', 'not proven']));
});

const JOBS: JobsNote = {
  kind: 'jobs',
  queue: 'orders',
  region: 'us-east-1',
  state: 'followed',
  sent: 3,
  waiting: 0,
  cause: undefined,
  mayLackJobs: false,
} as JobsNote;
const STORE = { kind: 'dynamodb-table', name: 'orders', loss: 'none', rpo_s: 0, how: '' } as const;

test.each<[string, Operation, boolean]>([
  ['a measured table', forced({ data: [STORE] }), true],
  ['an unconfirmed table', forced({ data: [{ ...STORE, isUnconfirmed: true }] }), false],
  ['an unmeasured table', forced({ data: [{ ...STORE, loss: 'not-measured' }] }), false],
  ['an unmeasured bucket', forced({ data: [{ ...STORE, kind: 's3-bucket', loss: 'not-measured' }] }), false],
  ['a queue whose jobs followed', forced({}, JOBS), true],
  ['a queue that cannot be read', forced({}, { ...JOBS, state: 'waiting', waiting: undefined }), false],
  ['a queue that may lack jobs', forced({}, { ...JOBS, mayLackJobs: true }), false],
])('the RPO of a move with %s', (_, move, isMet) => {
  expect(assessTargets(APP, known([move]), NOW)?.[1]).toMatchObject(
    isMet ? { answer: 'met' } : { answer: 'not proven', why: expect.stringContaining('an unknown loss of orders') },
  );
});

test('"met" needs a move of the last year, the mode move, and an estimate that agrees', () => {
  const nextYear = '2027-12-01T00:00:00.000Z';
  const tight = { ...APP, targets: { rto_minutes: 8, rpo_s: 20 } };
  expect(answer([forced()], APP, nextYear)).toEqual(['not proven', 'not proven']);
  expect(answer([forced(MISS)], APP, nextYear)).toEqual(['missed', 'missed']);
  expect(answer([forced()], { ...APP, mode: 'drill' })).toEqual(['not proven', 'not proven']);
  expect(answer([forced()], tight, NOW, 40_000)).toEqual(['met', 'at risk']);
  expect(answer([planned()], tight)).toEqual(['not proven', 'not proven']);
});

test('each line has its evidence', () => {
  const lines = formatTargets(assessTargets(APP, known([drill(), forced()]), NOW));
  expect(lines).toMatchInlineSnapshot(`
    [
      "RTO of 20 min met: 5 to 7 min in the forced move of 2026-11-20; estimated 3 to 12 min after the approval (the standby started in 41 s on 2026-11-25).",
      "RPO of 20 s met: at most 19 s (probably 1 s) in the forced move of 2026-11-20; replication lag 800 ms on 2026-11-25.",
    ]
  `);
  expect(formatTargets(assessTargets(APP, known([forced(MISS)]), NOW))[0]).toContain(`the report of ${forced().id}`);
});

const TIGHT = { ...APP, targets: { rto_minutes: 10, rpo_s: 20 } };
const UNBOUNDED = forced({ ...lasting(60, null), rpo_s: null });

test.each<[string, ApplicationConfig, readonly Operation[], RegExp, RegExp]>([
  ['nothing', APP, [], /^A live drill/, /^No drill can prove it\. A forced move/],
  ['a live drill below a wide estimate', TIGHT, [planned()], /raise the target to 12 min\. A forced/, /A forced move/],
  ['a forced move without bounds', APP, [UNBOUNDED], /^A live drill/, /^A later rescue/],
  ['the same, with a wide estimate', TIGHT, [UNBOUNDED], /^A later rescue/, /^A later rescue/],
  ['a drill in the mode drill', { ...APP, mode: 'drill' }, [drill()], /mode: move/, /mode: move/],
])('after %s, "not proven" says what would prove it', (_, app, operations, ...proofs) => {
  const targets = assessTargets(app, known(operations), NOW) ?? [];
  expect(targets.map(({ proof }) => proof)).toEqual(proofs.map((proof) => expect.stringMatching(proof)));
  for (const [index, line] of formatTargets(targets).entries()) {
    expect(line).toContain(targets[index]?.proof);
    expect(line.match(/forced move/g)?.length ?? 0, 'it cites a forced move, or asks for one').toBeLessThan(2);
  }
});

test('the advised move gives "met"', () => {
  expect(answer([planned(), UNBOUNDED])?.[0]).toBe('met');
  expect(answer([planned()], { ...APP, targets: { rto_minutes: 12, rpo_s: 20 } })?.[0]).toBe('met');
  expect(answer([forced(), UNBOUNDED], TIGHT)).toEqual(['met', 'met']);
});

test('an unread ledger proves nothing, and without targets there is no answer', () => {
  expect(formatTargets(assessTargets(APP, unknown('no answer'), NOW))).toEqual([
    'RTO of 20 min not proven: the ledger was not read: no answer.',
    'RPO of 20 s not proven: the ledger was not read: no answer.',
  ]);
  expect(answer([forced()], getShop(TEAM_CONFIG))).toBeUndefined();
});
