import { expect, test } from 'vitest';
import {
  ACCEPTED_FORMAT,
  type AnswerFormat,
  COUNT_OBSERVATION_FORMAT,
  createSwitchObservationFormat,
  parseDriverAnswer,
} from '../../../core/drivers/answers.ts';

const parse = (answer: unknown, format: AnswerFormat<object> = COUNT_OBSERVATION_FORMAT) =>
  parseDriverAnswer('look', { body: JSON.stringify(answer), hasThrown: false }, format);
const COUNTS = { desired: 2, ready: 1, present: 3 };
const INVALID = {
  ok: false,
  failure: { kind: 'failing', detail: expect.stringContaining('look gave no valid answer') },
};

test('parsing a driver response drops unknown fields, nulls and control characters', () => {
  const answer = { ...COUNTS, min: null, max: null, error: null, colour: 'red', warnings: ['a\n\u001b[2Jb', ' '] };
  expect(parse(answer)).toEqual({ ok: true, value: { ...COUNTS, warnings: ['a [2Jb'] } });
});

test.each([
  null,
  [],
  'done',
  {},
  { ...COUNTS, present: undefined },
  { ...COUNTS, present: 0 },
  { ...COUNTS, desired: -1 },
  { ...COUNTS, ready: 0.5 },
  { ...COUNTS, ready: '1' },
  { ...COUNTS, min: 1 },
  { ...COUNTS, min: 3, max: 2 },
  { ...COUNTS, problems: 'one' },
  { ...COUNTS, error: 'broken' },
  { error: { kind: 'sleepy' } },
])('rejects the malformed driver response %j', (answer) => expect(parse(answer)).toEqual(INVALID));

test('an error in a driver response takes precedence over its counts', () => {
  expect(parse({ ...COUNTS, error: { kind: 'silent', detail: 'the cluster' } })).toEqual({
    ok: false,
    failure: { kind: 'silent', detail: 'look got no answer: the cluster' },
  });
});

test('a driver’s exception is reported as a failure with its message', () => {
  const thrown = { body: JSON.stringify({ errorMessage: 'boom', trace: ['at x'] }), hasThrown: true };
  expect(parseDriverAnswer('set', thrown, ACCEPTED_FORMAT)).toEqual({
    ok: false,
    failure: { kind: 'failing', detail: 'set threw: boom' },
  });
});

test('a switch driver’s response may name only the application’s two regions', () => {
  const format = createSwitchObservationFormat(['a', 'b']);
  expect(parse({ leadsTo: ['b', 'a', 'b'] }, format)).toEqual({ ok: true, value: { leadsTo: ['a', 'b'] } });
  expect(parse({ leadsTo: ['c'] }, format)).toEqual(INVALID);
  expect(parse({ leadsTo: ['a'], settle_s: -1 }, format)).toEqual(INVALID);
});
