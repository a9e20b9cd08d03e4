import { describe, expect, it } from 'vitest';
import type { ChoiceState } from '../asl.ts';
import { choose } from '../choice.ts';
import type { Json } from '../json.ts';
import { execute } from './world.ts';

const machine = (rule: object, fallback: string | undefined = 'No') => ({
  StartAt: 'Choose',
  States: {
    Choose: { Type: 'Choice', Choices: [{ ...rule, Next: 'Yes' }], ...(fallback ? { Default: fallback } : {}) },
    Yes: { Type: 'Pass', Result: 'yes', End: true },
    ...(fallback ? { No: { Type: 'Pass', Result: 'no', End: true } } : {}),
  },
});

const matches = (rule: object, input: Json): boolean => {
  const state: ChoiceState = { Type: 'Choice', Choices: [{ ...rule, Next: 'Yes' }], Default: 'No' };
  const context = { Execution: { Name: 'run' } };
  return choose(state, { input, context }) === 'Yes';
};

describe('comparisons', () => {
  it.each<[string, Json, Json, boolean]>([
    ['StringEquals', 'a', 'a', true],
    ['StringEquals', 'a', 1, false],
    ['NumericLessThanEquals', 2, 2, true],
    ['NumericGreaterThanEquals', 2, 1, false],
    ['IsPresent', true, null, true],
  ])('the comparison %s %j applied to %j returns %s', async (operator, operand, value, expected) => {
    expect(matches({ Variable: '$.v', [operator]: operand }, { v: value })).toBe(expected);
  });

  it('a comparison can read the context object', async () => {
    expect(matches({ Variable: '$$.Execution.Name', StringEquals: 'run' }, {})).toBe(true);
  });

  it('`IsPresent: false` matches a missing field but not null', async () => {
    expect(matches({ Variable: '$.v', IsPresent: false }, {})).toBe(true);
    expect(matches({ Variable: '$.v', IsPresent: false }, { v: null })).toBe(false);
  });
});

describe('rules', () => {
  const a = { Variable: '$.a', NumericLessThanEquals: 1 };
  const b = { Variable: '$.b', NumericLessThanEquals: 1 };

  it('Choice rules can nest And and Not', async () => {
    expect(matches({ And: [a, { Not: b }] }, { a: 1, b: 2 })).toBe(true);
    expect(matches({ And: [a, b] }, { a: 1, b: 2 })).toBe(false);
    expect(matches({ Not: { And: [a, b] } }, { a: 1, b: 2 })).toBe(true);
  });

  it('And short-circuits before comparing a missing variable', async () => {
    expect(matches({ And: [{ Variable: '$.a', IsPresent: true }, a] }, {})).toBe(false);
  });

  it('Choice follows the matching rule, or Default when none matches', async () => {
    expect((await execute(machine(a), { a: 1 })).output).toBe('"yes"');
    expect((await execute(machine(a), { a: 2 })).output).toBe('"no"');
  });

  it('Choice fails with States.Runtime on a missing variable', async () => {
    const report = await execute(machine(a));
    expect(report).toMatchObject({ status: 'FAILED', error: 'States.Runtime' });
    expect(report.cause).toContain(
      "Invalid path '$.a': The choice state's condition path references an invalid value.",
    );
  });

  it('Choice fails with States.NoChoiceMatched without a match or a Default', async () => {
    expect(await execute(machine(a, ''), { a: 2 })).toMatchObject({
      status: 'FAILED',
      error: 'States.NoChoiceMatched',
    });
  });
});
