import { expect, test } from 'vitest';
import { toTerminalText } from '../../client/markup.ts';

test('toTerminalText replaces Slack emoji codes without changing an ARN', () => {
  expect(
    toTerminalText(':white_check_mark: :x: :grey_question: :rotating_light: :unlock: arn:aws:x:lock:1', false),
  ).toBe('✓ ✗ ? ! ! arn:aws:x:lock:1');
});
