import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findActions, findAwsError, maskAwsName } from '../../../cli/debug/aws-names.ts';
import { ACT_KINDS, NOTE_KINDS } from '../../../cli/debug/ledger-words.ts';
import { serializeListedWords } from '../../../cli/debug/words.ts';
import { READINESS_READ_ACTIONS } from '../../../core/checks/actions.ts';

const publish = (value: unknown): unknown => JSON.parse(serializeListedWords({ value })).value;

test.each(['promote-database', 'us-west-2', 'aurora-global', 'kms-keys', 'failing-over', 'InvalidSubnetID.NotFound'])(
  'the file keeps %s',
  (word) => expect(publish([{ word }])).toEqual([{ word }]),
);

test.each([
  ['billing', '*'],
  ['promote billing', '*'],
  ['111122223333', '*'],
  [111122223333, '*'],
  ['U024BE7LD', '*'],
  ['arn:aws:iam::111122223333:role/Admin', '*'],
  ['shop.example.com', '*'],
  ['Ana Lima', '*'],
  ['InvalidZebraFault', 'Invalid*Fault'],
  ['Error111122223333', 'Error*'],
  ['zebra:DescribeZebras', '*:Describe*'],
])('the file has %s as %s', (value, expected) => expect(publish([{ value }])).toEqual([{ value: expected }]));

test('every action that a function or a check may use stays whole', () => {
  const granted = readFileSync('docs/reference/rights.md', 'utf8').match(/(?<=^- `\w+` ).*?(?= on )/gm) ?? [];
  const actions = [...granted.flatMap((list) => list.split(', ')), ...READINESS_READ_ACTIONS];
  expect(actions.length).toBeGreaterThan(200);
  expect(actions.filter((action) => !action.includes('*') && maskAwsName(action) !== action)).toEqual([]);
});

test.each([
  ['core/aws/acts.ts', ACT_KINDS],
  ['core/events/notes.ts', NOTE_KINDS],
])('cli/debug/ledger-words.ts lists every kind of %s', (file, listed) => {
  const unions = readFileSync(file, 'utf8').match(/(?<=readonly kind: )'[\w' |-]+'/g) ?? [];
  expect(listed.toSorted()).toEqual(unions.flatMap((union) => union.match(/[\w-]+/g) ?? []).toSorted());
});

test('a team’s name is no action and no error code, even if it consists of AWS’s words', () => {
  const text =
    'no lambda:InvokeFunction on arn:aws:lambda:us-west-2:1:function:lambda:CustomerPortal, team:CustomerPortal';
  expect(findActions(text)).toEqual(['lambda:InvokeFunction']);
  expect(findAwsError('CustomerPortal: the hook failed').code).toBeUndefined();
  expect(findAwsError('RDS refused: InvalidDBClusterStateFault: busy').code).toBe('InvalidDBClusterStateFault');
});
