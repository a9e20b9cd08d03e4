import { expect, test } from 'vitest';
import { formatModal, toShownPlan } from '../../client/modal.ts';
import { CONFIRM_MODAL, GROUP_MODAL, REASON_MODAL } from '../../core/slack/inbound.ts';
import { renderModalView } from '../../core/slack/messages/view.ts';
import { section } from '../../core/wording/block-kit.ts';

const render = (callbackId: string, metadata = {}) =>
  renderModalView(callbackId, metadata, 'Title', [section('Go?'), section('• *shop:* 1 s')], 'Submit');

test('a group’s dialog lists its applications above its question, whatever the question says', () => {
  expect(formatModal(render(GROUP_MODAL))).toBe('• shop: 1 s\n\nGo?');
  expect(formatModal(render(CONFIRM_MODAL, { rounds: [1] }))).toBe('• shop: 1 s\n\nGo?');
  expect(formatModal(render(CONFIRM_MODAL, { round: 1 }))).toBe('Go?\n• shop: 1 s');
});

test('only a dialog with a plan counts as having shown one', () => {
  expect(toShownPlan(render(CONFIRM_MODAL, { kind: 'approve', round: 2 }))).toMatchObject({ round: 2, isDraft: false });
  for (const kind of ['retry', 'skip']) expect(toShownPlan(render(CONFIRM_MODAL, { kind, round: 1 }))).toBeUndefined();
  for (const kind of ['decline', 'abort'])
    expect(toShownPlan(render(REASON_MODAL, { kind, round: 1 }))).toBeUndefined();
});
