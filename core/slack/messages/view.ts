import type { Refusal } from '../../base/refusals.ts';
import { type Block, escapeProse, type ModalView, plainText, SLACK_LIMITS, section } from '../../wording/block-kit.ts';

/** Renders a Slack dialog. Put only ids in `privateMetadata`, because a submission is validated against the ledger. */
export const renderModalView = (
  callback_id: string,
  privateMetadata: object,
  title: string,
  blocks: readonly Block[],
  submitLabel?: string,
): ModalView => ({
  type: 'modal',
  callback_id,
  private_metadata: JSON.stringify(privateMetadata),
  title: plainText(title, SLACK_LIMITS.modalTitle),
  ...(submitLabel === undefined ? {} : { submit: plainText(submitLabel, SLACK_LIMITS.modalTitle) }),
  close: plainText(submitLabel === undefined ? 'Close' : 'Cancel', SLACK_LIMITS.modalTitle),
  blocks: blocks.slice(0, SLACK_LIMITS.modalBlocks),
});

export const REFUSAL_MODAL = 'refusal';

/**
 * Renders a refusal and its next action. The metadata carries the refusal's code, so that programs need not parse the
 * text.
 */
export const renderRefusalModal = (refusal: Refusal): ModalView =>
  renderModalView(REFUSAL_MODAL, { code: refusal.code }, 'Not possible', [
    section(escapeProse(refusal.sentence)),
    section(`*Next:* ${escapeProse(refusal.next)}`),
  ]);
