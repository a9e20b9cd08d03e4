import { describe, expect, test } from 'vitest';
import { checkTypedConfirmation } from '../../../core/approvals/typed-confirmation.ts';
import { describeNameMismatch, normalizeTypedName } from '../../../core/base/name-matching.ts';
import { buildTargetRegionConfirmation } from '../../../core/plan/approval.ts';
import { parseCommand } from '../../../core/slack/commands.ts';

describe('a name typed on a phone', () => {
  test.each([
    'us-west-2',
    'Us-west-2',
    'US-WEST-2',
    ' us-west-2 ',
    'us\u2011west\u20112',
    'us\u2013west\u20132',
    'us\u2014west\u22122',
    'us\uff0dwest\uff0d\uff12',
    'us-\u200bwest-2',
    'us- west-2',
  ])('accepts the typed text %j as us-west-2', (typed) => {
    expect(normalizeTypedName(typed)).toBe('us-west-2');
    expect(checkTypedConfirmation(typed, buildTargetRegionConfirmation({ to: 'us-west-2' }))).toBeUndefined();
  });

  test.each([
    ['us-west-1', 'character 9 is "1", it should be "2"'],
    ['us-east-2', 'character 4 is "e", it should be "w"'],
    ['us-west', 'it ends where "-" should come (character 8)'],
    ['us-west-22', 'behind it there is "2"'],
    ['us_west_2', 'character 3 is "_", it should be "-"'],
    // A Cyrillic letter that looks like ours.
    ['us-w\u0435st-2', 'character 5 is "\u0435 (U+0435)", it should be "e"'],
    ['', 'it ends where "u" should come (character 1)'],
  ])('%j is not accepted as us-west-2: %s', (typed, where) => {
    expect(describeNameMismatch(typed, 'us-west-2')).toBe(where);
    expect(checkTypedConfirmation(typed, buildTargetRegionConfirmation({ to: 'us-west-2' }))?.sentence).toContain(
      where,
    );
  });

  test('commands ignore case and soft hyphens in an application’s name', () => {
    for (const line of ['promote Shop', 'status SHOP', 'abort Shop', 'promote sh\u00adop down']) {
      expect(parseCommand(line, ['shop', 'blog']).ok, line).toBe(true);
    }
  });

  test('refuses an unknown application name', () => {
    expect(parseCommand('promote Shope', ['shop', 'blog'])).toMatchObject({
      ok: false,
      failure: { code: 'unknown-application' },
    });
  });
});

describe('/dr abort', () => {
  const words = (line: string) => {
    const parsed = parseCommand(line, ['shop', 'blog']);
    return parsed.ok ? parsed.value.command : parsed.failure.code;
  };
  test('`/dr abort` takes an application name or an operation id', () => {
    expect(words('abort shop')).toEqual({ name: 'abort', running: 'shop', reason: '' });
    expect(words('abort failback-shop-20261120-2314-7f3a wrong one')).toEqual({
      name: 'abort',
      operation: 'failback-shop-20261120-2314-7f3a',
      reason: 'wrong one',
    });
    expect(words('abort Promote\u2013shop\u201320261120\u20132314\u20137f3a')).toEqual({
      name: 'abort',
      operation: 'promote-shop-20261120-2314-7f3a',
      reason: '',
    });
  });
});
