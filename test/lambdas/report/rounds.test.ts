import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatGroupReport } from '../../../core/groups/report-message.ts';
import type { HistoryData } from '../../../core/report/history.ts';
import { listRounds } from '../../../core/report/rounds.ts';
import { buildReportSections } from '../../../core/report/sections.ts';
import { formatResultLines } from '../../../core/slack/messages/root-ended.ts';
import { queryHistory } from '../../../lambdas/report/history.ts';
import { NONCE, OperationStreams, TEAM_CONFIG } from '../../core/messages-world.ts';
import { firstOf, Past } from './past.ts';

interface Round {
  readonly askedBy: string;
  readonly outcome: 'approved' | 'declined' | 'expired' | 'not-needed' | 'open';
  readonly by: readonly string[];
  readonly after_s: number;
  readonly more?: { readonly isRenewal?: true; readonly lostRegion?: string };
}

/** Records a failback's rounds. Dora votes in each, and her vote never decides one. */
function record(rounds: readonly Round[], kind: 'promote' | 'failback' = 'failback'): OperationStreams {
  const streams = new OperationStreams().draft().request();
  const { planHash, plan } = streams.operation();
  for (const [index, { askedBy, outcome, by, after_s, more }] of rounds.entries()) {
    const round = index + 1;
    const question = { round, planHash, deadline: '2026-11-20T23:59:59.000Z', why: null, nonce: NONCE };
    streams.op('approval-asked', { ...question, plan: { ...plan, kind }, ...more }, `step:${askedBy}`);
    streams.vote('dora', 'approve').pass(after_s);
    if (outcome !== 'open')
      streams.op('approval-decided', { round, decision: outcome, by, votes: { seq: 0, mac: '' } });
    streams.pass(100);
  }
  return streams;
}

const approved = (askedBy: string, by = ['ana', 'bo'], more: Round['more'] = {}): Round => ({
  askedBy,
  outcome: 'approved',
  by,
  after_s: 20,
  more,
});
const START = approved('request-approval');
const DECLINED_DELETION: Round = { ...approved('delete-stale', ['chen']), outcome: 'declined' };

async function readRecords(rounds: readonly Round[]) {
  const past = new Past();
  const streams = record(rounds);
  const { text: summary, report } = await past.report(past.add(streams));
  const history = await firstOf(queryHistory(past.context, { name: 'history', application: 'shop', page: 1 }));
  const table = buildReportSections(report).find(({ id }) => id === 'approvals')?.content;
  const operation = streams.operation();
  return {
    summary,
    history: history.text,
    entry: (history.data as HistoryData).operations[0],
    rows: table?.kind === 'table' ? table.rows : [],
    group: formatGroupReport('all', [
      { application: 'shop', operation, approvals: listRounds(operation, TEAM_CONFIG) },
    ]),
  };
}

const anyRound: fc.Arbitrary<Round> = fc
  .record({
    askedBy: fc.constantFrom('delete-stale', 'preflight', 'promote-database', 'read-approval'),
    outcome: fc.constantFrom('approved', 'approved', 'declined', 'expired', 'not-needed', 'open'),
    by: fc.shuffledSubarray(['ana', 'bo', 'chen', 'eli', 'fay'], { minLength: 1 }),
    after_s: fc.integer({ min: 1, max: 59 }),
  })
  .map((round) => (round.outcome === 'approved' || round.outcome === 'declined' ? round : { ...round, by: [] }));

const listClauses = (text: string): readonly string[] =>
  [...text.matchAll(/(approved|declined) by (.+?)(?= after |;|\.)/gi)].map(
    ([, verb, names]) => `${verb?.toLowerCase()} ${names}`,
  );

test('the history, the summary, the full report and a group’s report name the same people for each round', async () => {
  const property = fc.asyncProperty(fc.array(anyRound, { minLength: 1, maxLength: 5 }), async (rounds) => {
    const decided = rounds.filter(({ by }) => by.length > 0);
    const expected = decided.map(
      ({ outcome, by }) => `${outcome} ${by.map((id) => TEAM_CONFIG.people[id]?.name ?? id).join(', ')}`,
    );
    const { history, summary, group, rows, entry } = await readRecords(rounds);

    expect([history, summary, group].map(listClauses)).toEqual([expected, expected, expected]);
    expect(rows.flatMap(([, , , decision, by]) => (by === 'no one' ? [] : `${decision} ${by}`))).toEqual(expected);
    expect(
      entry?.approvals.flatMap(({ decision, by }) => (by.length === 0 ? [] : `${decision} ${by.join(', ')}`)),
    ).toEqual(expected);
    expect([...history.matchAll(/ after (\d+) s/g)].map(([, after_s]) => Number(after_s))).toEqual(
      decided.map(({ after_s }) => after_s),
    );
    for (const text of [history, summary, group])
      for (const [, subject] of rows.length > 1 ? rows : []) expect(text.toLowerCase()).toContain(`${subject} `);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('a failback’s three rounds each have their subject, people and time', async () => {
  const move = { ...approved('preflight', ['chen', 'bo'], { isRenewal: true }), after_s: 40 };
  const { history, entry, rows } = await readRecords([START, approved('delete-stale', ['eli', 'bo']), move]);

  expect(history).toContain(
    'start approved by Ana Souza, Bo Larsen after 20 s; deletion approved by eli, Bo Larsen after 20 s; move approved by Chen Wei, Bo Larsen after 40 s',
  );
  expect(entry).toMatchObject({ approvedBy: ['Ana Souza', 'Bo Larsen'], approval_s: 20 });
  expect(rows.map(([, subject]) => subject)).toEqual(['start', 'deletion', 'move']);
});

test.each<readonly [string, readonly Round[]]>([
  ['Approved by Ana Souza, Bo Larsen.', [START]],
  ['Declined by Chen Wei.', [DECLINED_DELETION]],
  ['Start approved by Ana Souza, Bo Larsen; deletion declined by Chen Wei.', [START, DECLINED_DELETION]],
  [
    'Start expired; start approved by Ana Souza, Bo Larsen.',
    [{ ...START, outcome: 'expired', by: [] }, approved('read-approval')],
  ],
])('a summary says: %s', async (text, rounds) => {
  expect((await readRecords(rounds)).summary).toContain(`\nRequested by Ana Souza: home is dark. ${text}\n`);
});

test.each<readonly [string, Round]>([
  ['new plan', approved('preflight')],
  ['renewal', approved('preflight', ['bo'], { isRenewal: true })],
  ['new plan', approved('promote-database', ['bo'], { isRenewal: true, lostRegion: 'us-east-1' })],
])('a promote’s second round can be a %s', (subject, round) => {
  expect(listRounds(record([START, round], 'promote').operation(), TEAM_CONFIG)[1]?.subject).toBe(subject);
});

test('a group’s report has one line for the members that the same people approved', () => {
  const toMember = (application: string, by: string[]) => {
    const operation = record([approved('request-approval', by)]).operation();
    return { application, operation, approvals: listRounds(operation, TEAM_CONFIG) };
  };
  const members = [toMember('shop', ['ana', 'bo']), toMember('blog', ['ana', 'bo']), toMember('wiki', ['chen'])];

  expect(formatGroupReport('all', members.slice(0, 2))).toContain(
    '\n*Approvals:* approved by Ana Souza, Bo Larsen.\n•',
  );
  expect(formatGroupReport('all', members)).toContain(
    '\n*Approvals of shop, blog:* approved by Ana Souza, Bo Larsen.\n*Approvals of wiki:* approved by Chen Wei.\n',
  );
});

test('the end says that nothing was deleted only if people were asked, and no deleting call is recorded', () => {
  const saysSo = (streams: OperationStreams): boolean => {
    const operation = streams.op('operation-ended', { outcome: 'declined', why: 'no' }).operation();
    return (
      operation.ended !== undefined && formatResultLines(operation, operation.ended).includes('Nothing was deleted.')
    );
  };
  const asked = (): OperationStreams => record([START, DECLINED_DELETION]).start('delete-stale');
  const act = { kind: 'delete-instance', instance: 'shop-east-1' } as const;

  expect(saysSo(asked())).toBe(true);
  expect(saysSo(record([START]))).toBe(false);
  expect(saysSo(asked().op('step-acting', { step: 'delete-stale', act }))).toBe(false);
  expect(saysSo(asked().done('delete-stale', 'it is gone'))).toBe(false);
});
