import { expect, test } from 'vitest';
import { divider, splitLongSections } from '../../../core/wording/block-kit.ts';

const lines = ['a'.repeat(2_000), 'b'.repeat(1_000)];
const toSection = (text: string) => ({ type: 'section', text: { type: 'mrkdwn', text } });
const blocks = [toSection(lines.join('\n')), divider];

test('splits a section over Slack’s length limit at line breaks', () => {
  const fitted = { blocks: [...lines.map(toSection), divider] };
  expect(splitLongSections({ blocks })).toMatchObject(fitted);
  expect(splitLongSections({ view: { blocks } })).toMatchObject({ view: fitted });
});

test('does not split Slack content that is within the limit', () => {
  for (const content of [{ blocks: [toSection('a'.repeat(3_000))] }, { user: 'U1' }])
    expect(splitLongSections(content)).toStrictEqual(content);
});
