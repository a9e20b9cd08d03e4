import { expect, test } from 'vitest';
import { formatConfigProblem } from '../../../core/base/config/problem.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

const withVerifyLines = (lines: string): string =>
  EXAMPLE_YAML.replace('    verify:\n', () => `    verify:\n${lines.replace(/^/gm, '      ')}\n`);

function listErrors(yaml: string): readonly string[] {
  const result = parseConfig(yaml);
  const problems = result.ok ? [] : [...result.failure, ...(result.listWarnings?.() ?? [])];
  return problems.map((problem) => formatConfigProblem(problem).replace(/^muster.yaml:\d+: /, ''));
}

const VALID = withVerifyLines('headers: { secret: shop/muster-headers }');

test('verify.headers takes the name of a secret', () => {
  const result = parseConfig(VALID);
  expect(result.ok && result.value.config.applications['shop']?.verify.headers).toEqual({
    secret: 'shop/muster-headers',
  });
});

test.each([
  'headers: { X-Hush: hush, X-Hush-2: hush }',
  'headers: { secret: shop/headers, X-Hush: hush }',
  'headers: { secret: { X-Hush: hush } }',
  'headers: ["X-Hush: hush"]',
  'headers: hush',
  'headers: 1234',
  'headers: {}',
  'headers:\nX-Hush: hush',
])('rejects %j without showing the header values', (lines) => {
  expect(listErrors(withVerifyLines(lines))).toEqual([
    "applications.shop.verify.headers is (not shown): write `headers: { secret: NAME }`, and store the headers in the standby's Secrets Manager",
  ]);
});

test.each<readonly [string, string]>([
  ['a misspelt key', withVerifyLines('haeders: { X-Hush: hush }')],
  ['a guessed key', withVerifyLines('writeHeaders: { X-Hush: hush }')],
  ['a misspelt parent', withVerifyLines('headers: { X-Hush: hush }').replace('  verify:', '  verfy:')],
  ['a misplaced key', EXAMPLE_YAML.replace('    verify:\n', '    headers: { X-Hush: hush }\n    verify:\n')],
  ['an anchor', `common: &common { X-Hush: hush }\n${withVerifyLines('headers: *common')}`],
  ['a value that begins with *', withVerifyLines('headers:\n  X-Hush: *hush')],
  ['a value that begins with |', withVerifyLines('headers:\n- X-Hush: |hush')],
  ['a wrong escape', withVerifyLines('headers: { X-Hush: "\\Uhush1234" }')],
  ['a name that is there twice', withVerifyLines('headers:\n  X-Hush: a\n  X-Hush: b')],
  ['typographic quotation marks', withVerifyLines('headers: { secret: “hush” }')],
])('errors do not reveal header values in a file with %s', (_, yaml) => {
  const errors = listErrors(yaml).join('\n');
  expect(errors).toContain('(not shown)');
  expect(errors).not.toMatch(/hush/i);
});

test.each(['healthUrl', 'writeUrl'])('verify.headers refuses an unencrypted %s', (key) => {
  expect(listErrors(VALID.replace(`${key}: https`, `${key}: http`))).toEqual([
    expect.stringMatching(`verify.${key} is .*: write https: verify.headers would travel unencrypted`),
  ]);
});

test('verify.headers refuses one of Muster’s own secrets', () => {
  expect(listErrors(withVerifyLines('headers: { secret: muster/slack-signing-secret }'))).toEqual([
    expect.stringContaining('a secret of their own'),
  ]);
});

test('the error for a secret’s ARN says why, without showing it', () => {
  const errors = listErrors(
    withVerifyLines('headers: { secret: "arn:aws:secretsmanager:us-west-2:111122223333:secret:hush-AbCdEf" }'),
  );
  expect(errors).toEqual([expect.stringMatching(/is \(not shown\): .*not its ARN: .*standby region/)]);
  expect(errors.join()).not.toContain('hush');
});
