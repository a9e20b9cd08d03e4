import { expect, test } from 'vitest';
import { toTerminalText } from '../../client/markup.ts';

test('a terminal shows signs for Slack’s emoji, and leaves an ARN as it is', () => {
  expect(
    toTerminalText(':white_check_mark: :x: :grey_question: :rotating_light: :unlock: arn:aws:x:lock:1', false),
  ).toBe('✓ ✗ ? ! ! arn:aws:x:lock:1');
});
