import { MAX_REASON_LENGTH } from '../../base/reason-length.ts';
import { truncateText } from '../../base/shorten.ts';
import type { TypedConfirmation } from '../../plan/approval.ts';
import { type Block, plainText, SLACK_LIMITS, type TextInput } from '../../wording/block-kit.ts';

/** An input of a dialog. Each one is a separate block, and the block's id identifies its value. */
const renderInputBlock = (block_id: string, label: string, element: TextInput): Block => ({
  type: 'input',
  block_id,
  label: plainText(label, SLACK_LIMITS.label),
  element,
});

export const renderConfirmationInput = ({ field, expectedText }: TypedConfirmation): Block =>
  renderInputBlock(field, `To confirm, type ${expectedText}`, {
    type: 'plain_text_input',
    action_id: 'value',
    max_length: 80,
  });

/**
 * Renders a multi-line input for free text, such as a reason. `initialValue` prefills it with text that the person has
 * already typed.
 */
export const renderMultilineInput = (block_id: string, label: string, initialValue = ''): Block =>
  renderInputBlock(block_id, label, {
    type: 'plain_text_input',
    action_id: 'value',
    multiline: true,
    max_length: MAX_REASON_LENGTH,
    ...(initialValue.trim() === '' ? {} : { initial_value: truncateText(initialValue.trim(), MAX_REASON_LENGTH) }),
  });

export const renderReasonInput = (initialValue?: string): Block =>
  renderMultilineInput('reason', 'Why? Your reason is recorded.', initialValue);
