import { expect, test } from 'vitest';
import type { Note } from '../../../core/events/notes.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { decidePartnerWait, mayWaitForPartners } from '../../../core/steps/partner-meeting.ts';
import { approvedOperation, buildPlanAndFacts, buildTestConfig, eventAt, STANDBY, timeAt } from '../fixture.ts';

const step = 'promote-database';
const by = `step:${step}`;
const READY: Note = {
  kind: 'partner-awaited',
  partner: 'blog',
  lacks: 'readiness',
  isQuestion: false,
  isChecked: true,
  says: 'it waits',
};
const QUESTION: Note = { ...READY, lacks: 'move', isQuestion: true };

const noteAt = (at_s: number, note: Note = READY) => eventAt({ type: 'step-noted', by, data: { step, note } }, at_s);
const skipAt = (at_s: number) =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step, choice: 'skip', by: 'bo' } }, at_s);
const buildMove = (...events: readonly ReturnType<typeof eventAt>[]): Operation =>
  approvedOperation(
    [eventAt({ type: 'step-started', by, data: { step, region: STANDBY } }, 100), ...events],
    buildPlanAndFacts('healthy'),
  );
const findLack = (operation: Operation, move: Operation, now_s: number) =>
  decidePartnerWait({
    config: buildTestConfig(),
    operation,
    step,
    now_ms: Date.parse(timeAt(now_s)),
    partners: [{ name: 'blog', move, isBehind: true }],
  })?.lacks;

test('a partner repeats its check only if it got ready much earlier', () => {
  expect(findLack(buildMove(), buildMove(noteAt(110)), 120)).toBeUndefined();
  expect(findLack(buildMove(), buildMove(noteAt(110)), 300)).toBe('check');
});

test('a slow check does not outdate that of the partner who arrived last', () => {
  expect(findLack(buildMove(noteAt(110)), buildMove(noteAt(300)), 400)).toBeUndefined();
});

test('a partner whose repeated check has failed is no longer ready', () => {
  const partner = buildMove(noteAt(110), noteAt(112, { kind: 'partner-wait-ended', isStarting: false }));
  expect(findLack(buildMove(), partner, 115)).toBe('readiness');
});

test('a partner is ready although people have declined a later question', () => {
  const partner = buildMove(noteAt(110));
  const declined = partner.rounds.map((round) => ({
    ...round,
    round: 2,
    decision: round.decision && { ...round.decision, outcome: 'declined' as const },
  }));
  expect(findLack(buildMove(), { ...partner, rounds: [...partner.rounds, ...declined] }, 120)).toBeUndefined();
});

test('only a Skip of the question about the partner moves an application alone', () => {
  const objection = noteAt(120, { kind: 'gate-closed', says: 'the target fails' });
  expect(mayWaitForPartners(buildTestConfig(), buildMove(noteAt(110, QUESTION), skipAt(130)), step)).toBe(false);
  expect(mayWaitForPartners(buildTestConfig(), buildMove(noteAt(110, QUESTION), objection, skipAt(130)), step)).toBe(
    true,
  );
});

test('a forced move never waits', () => {
  expect(mayWaitForPartners(buildTestConfig(), approvedOperation([], buildPlanAndFacts('lost')), step)).toBe(false);
});
