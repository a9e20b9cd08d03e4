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

test('unknown fields and nulls are dropped, and texts become one clean line', () => {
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
])('the driver response %j is a failure, and not a count', (answer) => expect(parse(answer)).toEqual(INVALID));

test('a driver’s failure keeps its kind, even if the response also has counts', () => {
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

test('a switch names each of its regions once, and no third', () => {
  const format = createSwitchObservationFormat(['a', 'b']);
  expect(parse({ leadsTo: ['b', 'a', 'b'] }, format)).toEqual({ ok: true, value: { leadsTo: ['a', 'b'] } });
  expect(parse({ leadsTo: ['c'] }, format)).toEqual(INVALID);
  expect(parse({ leadsTo: ['a'], settle_s: -1 }, format)).toEqual(INVALID);
});
