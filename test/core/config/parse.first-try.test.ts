import { describe, expect, test } from 'vitest';
import { parse, parseDocument, stringify } from 'yaml';
import { formatConfigProblem } from '../../../core/base/config/problem.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

const problemsOf = (text: string): string => {
  const result = parseConfig(text);
  return result.ok ? '' : result.failure.map((one) => formatConfigProblem(one)).join('\n');
};
const changed = (change: (raw: ReturnType<typeof parse>) => void): string => {
  const raw = parse(EXAMPLE_YAML);
  change(raw);
  return stringify(raw);
};

test('`database: none` is short for `kind: none`', () => {
  const result = parseConfig(changed((raw) => Object.assign(raw.applications.shop, { database: 'none' })));
  expect(result).toMatchObject({ value: { config: { applications: { shop: { database: { kind: 'none' } } } } } });
});

test('`database: aurora-global` gets an error that asks for the missing keys', () => {
  const text = changed((raw) => Object.assign(raw.applications.shop, { database: 'aurora-global' }));
  expect(problemsOf(text)).toContain('database.maxLoss_s is (missing): add this key, such as `maxLoss_s: 30`');
});

test.each([[undefined], [{ promote: { expires_minutes: 15 } }]])(
  'approvals: %j has the documented defaults',
  (approvals) => {
    expect(parseConfig(changed((raw) => Object.assign(raw, { approvals })))).toMatchObject({
      value: {
        config: {
          approvals: { promote: { people: 2, requesterCounts: true }, delete: { people: 2, requesterCounts: false } },
        },
      },
    });
  },
);

test.each([
  ['armed', true, 'is true: write a mapping of keys, such as `{ veto_s: 60 }`'],
  ['armed', null, 'write a mapping of keys, such as `{ veto_s: 60 }`'],
  ['armed', [], 'is []: remove this key'],
  ['armed', [{ veto_s: 60 }], 'write a mapping of keys'],
  ['database', [], 'write a mapping of keys'],
  ['drill', false, 'is false: remove this key'],
  ['drill.isolate', true, 'such as `{ subnets: [subnet-0a1b2c3d] }`'],
  ['database.addInstance', 'db.r6g.large', 'such as `{ class: db.r6g.2xlarge }`'],
])('%s: %j gets an error that says what to write instead', (key, value, says) => {
  const document = parseDocument(EXAMPLE_YAML);
  document.setIn(['applications', 'shop', ...key.split('.')], value);
  expect(problemsOf(String(document)).split('\n')).toEqual([expect.stringContaining(says)]);
});

test.each([
  ...[
    'groups',
    'breakGlass',
    'deployment',
    'deployment.tags',
    'approvals',
    'approvals.promote',
    'drills',
    'drills.quietHours',
  ],
  ...['steps', 'drill', 'readiness', 'infrastructureCode', 'infrastructureCode.variables'].map(
    (key) => `applications.shop.${key}`,
  ),
])('%s reads an empty list as an empty mapping with a warning, and refuses a list with entries', (key) => {
  const parseWith = (value: unknown) => {
    const document = parseDocument(EXAMPLE_YAML);
    document.setIn(key.split('.'), value);
    return parseConfig(String(document));
  };
  const [list, mapping] = [parseWith([]), parseWith({})];
  if (!list.ok || !mapping.ok) throw new Error(JSON.stringify(list));
  expect(list.value.config).toEqual(mapping.value.config);
  expect(list.value.warnings).toContainEqual(expect.objectContaining({ key, fix: expect.stringContaining('`{}`') }));
  expect(parseWith(['x']).ok).toBe(false);
});

describe('the limits on muster.yaml', () => {
  const nested = (inner: string): string => `${'['.repeat(60)}${inner}${']'.repeat(60)}`;
  test.each([
    ['its size', `a: ${'x'.repeat(2 * 2 ** 20)}`, /larger than 2 MB/],
    ['brackets', `version: 1\na: ${'['.repeat(50_000)}`, /^muster.yaml:2: .* more than 100 levels/],
    ['dashes', `a:\n${'- '.repeat(50_000)}x`, /more than 100 levels/],
    ['anchors', `a: &a ${nested('x')}\nb: ${nested('*a')}`, /more than 100 levels/],
  ])('a file that exceeds a limit is refused with that limit: %s', (_, text, says) =>
    expect(problemsOf(text)).toMatch(says),
  );

  test('a file that is nested 100 levels deep is accepted', () =>
    expect(problemsOf(`a: ${'['.repeat(99)}x${']'.repeat(99)}`)).not.toContain('levels'));
});
