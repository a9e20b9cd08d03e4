import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

type Person = { aws?: string[] };

/** What is wrong with the example once Chen has these identities in AWS. */
function problemsOf(aws: string[], breakGlass?: object): readonly { readonly key: string; readonly fix: string }[] {
  const raw = parse(EXAMPLE_YAML) as { people: { chen: Person }; breakGlass?: object };
  raw.people.chen.aws = aws;
  if (breakGlass !== undefined) raw.breakGlass = breakGlass;
  const parsed = parseConfig(stringify(raw));
  return parsed.ok ? [] : parsed.failure;
}

const ROLE = 'arn:aws:sts::111122223333:assumed-role/admin/chen';

test.each([
  ['one that is Ana’s', 'arn:aws:iam::111122223333:user/ana', /already ana's/],
  ['a session whose name anybody may choose', ROLE, /anyone who may assume admin can choose the name of the session/],
  ['a role in the place of a person', 'arn:aws:iam::111122223333:role/admin', /get-caller-identity/],
])('rejects an invalid AWS identity for a person: %s', (_, principal, fix) => {
  expect(problemsOf([principal])).toEqual([
    expect.objectContaining({ key: 'people.chen.aws.0', fix: expect.stringMatching(fix) }),
  ]);
});

test('accepts a role session as an identity if the role is in `rolesWithNamedSessions`', () => {
  expect(problemsOf([ROLE], { rolesWithNamedSessions: ['admin'] })).toEqual([]);
});
