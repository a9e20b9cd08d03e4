import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { context, quoteText, section } from '../../../core/wording/block-kit.ts';
import { addLinks } from '../../../core/wording/links.ts';

const toView = (text: string) => ({ view: { blocks: [section(text), context(text)] } });

test.each([
  ['see https://t.example/INC-1.', 'see <https://t.example/INC-1>.'],
  ['(https://t.example/?a=1&b=2), too', '(<https://t.example/?a=1&amp;b=2>), too'],
])('the URL in the reason "%s" becomes a link', (reason, linked) => {
  expect(addLinks(toView(quoteText(reason)))).toEqual(toView(linked));
});

test.each([
  '<https://t.example|see https://t.example too> <@U0ANA>',
  '`curl https://t.example -s`',
  '```\ncurl https://t.example\n```',
  'https://evil.example|Approve',
  'https://t.example/shorte...',
  ' https://t.example'.padStart(3_000, 'x'),
])('links, code, labels, shortened URLs and full sections stay as they are (%#)', (text) => {
  expect(addLinks(toView(text))).toEqual(toView(text));
});

const HOSTED = 'https://wiki.example/muster/';

test.each([
  ['node_modules/muster/docs/operate.md, section "The self-test failed"', 'operate.md#the-self-test-failed'],
  ['docs/on-call/no-muster.md', 'on-call/no-muster.md'],
  ['docs/reference/steps.md#fence', 'reference/steps.md#fence'],
])('%s links to the hosted manual, with and without blocks', (label, target) => {
  const [text, linked] = [`See ${label}.`, `See <${HOSTED}${target}|${label}>.`];
  const url = `${HOSTED}operate.md`;

  expect(addLinks(toView(text), url)).toEqual(toView(linked));
  expect(addLinks({ text, blocks: [] }, url).text).toBe(linked);
  expect(addLinks({ text, blocks: [section(text)] }, url)).toEqual({ text, blocks: [section(linked)] });
});

test.each([
  ['docs/operate.md', `${HOSTED}pages/42`],
  ['docs/operate.md', `${HOSTED}?page=/operate.md`],
  [`${posix.join('docs', 'our-notes.md')} and \`cat docs/operate.md\``, `${HOSTED}operate.md`],
])('%s gets no link with the runbookUrl %s', (text, url) => {
  expect(addLinks(toView(text), url)).toEqual(toView(text));
});
