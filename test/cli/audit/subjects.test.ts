import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseSubjects, toFileGap } from '../../../cli/audit/subjects.ts';
import { EXAMPLE_YAML, STANDBY } from '../../core/fixture.ts';

test('the audit accepts a standby region that has no Lambda function URLs', () => {
  const { subjects, errors } = parseSubjects(EXAMPLE_YAML.replaceAll(STANDBY, 'eu-central-2'), {
    isDiscovered: false,
    listGaps: (keys) => keys.map((key) => toFileGap(key, '')),
  });
  expect(errors).toEqual([]);
  expect(subjects[0]).toMatchObject({ app: { standby: 'eu-central-2' }, gaps: [] });
});

test.each([
  [
    '',
    [
      ['store', 'ledger'],
      ['store', 'ledger'],
    ],
  ],
  ['    armed: { veto_s: 60, maxLoss_s: 300 }\n', [[], ['ledger']]],
])('with %j in store, the applications that always move together are %j', (line, waveMates) => {
  const text = readFileSync('examples/configs/two-databases.yaml', 'utf8')
    .replace(/^ {2}store:.*\n/m, `$&${line}`)
    .replace(/^ +healthCheckId: .*\n/m, '$&      homeCheckId: 11111111-2222-3333-4444-666666666666\n')
    .concat('paging: { topicArn: arn:aws:sns:eu-central-1:111122223333:pager }\n');
  const { subjects, errors } = parseSubjects(text, {
    isDiscovered: false,
    listGaps: (keys) => keys.map((key) => toFileGap(key, '')),
  });
  expect([...errors, ...subjects.flatMap(({ gaps }) => gaps)]).toEqual([]);
  expect(subjects.map((subject) => subject.waveMates)).toEqual(waveMates);
});
