import { expect, test } from 'vitest';
import { addChannelHint } from '../../../core/base/slash-command.ts';

test.each([
  ['Next: `/dr failback shop`.', 'Next: `/dr failback shop` in the channel.'],
  ['Type `/dr status` in the channel.', 'Type `/dr status` in the channel.'],
  [
    '`/dr abort shop` stops it\nthen `/dr status`',
    '`/dr abort shop` in the channel stops it\nthen `/dr status` in the channel',
  ],
  ['It runs `aws rds describe-db-clusters` in `/dr-files`.', 'It runs `aws rds describe-db-clusters` in `/dr-files`.'],
])('a thread reply tells users to type slash commands in the channel: %j', (text, shown) => {
  expect(addChannelHint({ text, blocks: [{ type: 'section', text: { type: 'mrkdwn', text } }] })).toEqual({
    text: shown,
    blocks: [{ type: 'section', text: { type: 'mrkdwn', text: shown } }],
  });
});
