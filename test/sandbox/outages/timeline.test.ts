import { expect, test } from 'vitest';
import { explainOutcomes } from '../../../sandbox/outages/timeline.ts';

test.each([
  [
    'users meet us-east-1 failing 60 %, us-west-2 ok',
    '60 % of requests fail in us-east-1, users are served in us-west-2',
  ],
  [
    'users meet no region no-application; jobs runs in us-east-1 and us-west-2',
    'DNS points to no application; jobs runs in us-east-1 and us-west-2',
  ],
  ['those of api.example.com meet us-east-1 application-fault', 'at api.example.com, all requests fail in us-east-1'],
])('the timeline explains "%s"', (shorthand, sentence) => {
  expect(explainOutcomes(shorthand)).toBe(sentence);
});
