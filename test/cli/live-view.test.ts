import { expect, test } from 'vitest';
import { fitToTerminal } from '../../cli/live-view.ts';

test('the live view is truncated to the terminal’s width and height', () => {
  const lines = [...Array.from({ length: 60 }, (_, at) => `${at} ${'x'.repeat(200)}`), 'AWS calls 12'];
  const shown = fitToTerminal(lines, 80, 24);
  expect(shown).toHaveLength(23);
  expect(shown.at(-1)).toBe('AWS calls 12');
  expect(Math.max(...shown.map((line) => line.length))).toBe(79);
  expect(shown[0]?.endsWith('…')).toBe(true);
  expect(fitToTerminal(['short'], 80, 24)).toEqual(['short']);
});
