import { expect, test } from 'vitest';
import { quoteFirstSentence } from '../../../core/wording/text.ts';

test.each([
  [
    'the standby database’s key arn:aws:kms:us-west-2:111122223333:key/mrk-0shop0database0key is Disabled. Enable it',
    'the standby database’s key mrk-0shop0database0key is Disabled',
  ],
  [
    'the secret arn:aws:secretsmanager:us-west-2:111122223333:secret:gone-AbCdEf does not exist',
    'the secret gone-AbCdEf does not exist',
  ],
  [
    'the target was arn:aws:rds:us-west-2:111122223333:cluster:shop-usw2, and is gone',
    'the target was shop-usw2, and is gone',
  ],
  ['web 1.2.3 (of yesterday (UTC)) runs there: one task', 'web 1.2.3 runs there'],
])('shortens the error "%s" to its first sentence without full ARNs', (text, short) => {
  expect(quoteFirstSentence(text, 80)).toBe(short);
});
