import { describe, expect, test } from 'vitest';
import { findIdentity } from '../../../core/base/people.ts';
import { formatGroupText, renderGroupMessage } from '../../../core/groups/group-message.ts';
import { renderGroupConfirmation } from '../../../core/groups/group-modals.ts';
import { formatMemberState } from '../../../core/groups/state.ts';
import { listQuestions } from '../../../core/status/home-tab/questions.ts';
import { describeProgress } from '../../../core/watch/move-progress.ts';
import type { Block } from '../../../core/wording/block-kit.ts';
import { prepareWave, splitStages, WAVE_ID, type WaveWorld } from '../../lambdas/wave-world.ts';

/** Returns each button's label, and the stage that it answers. */
const listButtons = (blocks: readonly Block[]): readonly string[] =>
  blocks
    .flatMap((block) => (block.type === 'actions' ? block.elements : ('accessory' in block && block.accessory) || []))
    .map((button) => {
      const { text, value } = button as { text: { text: string }; value: string };
      const { operation, stage = 'any' } = JSON.parse(value);
      expect(operation).toBe(WAVE_ID);
      return `${text.text} ${stage}`;
    });

const formatDialog = ({ view }: WaveWorld): string =>
  JSON.stringify(renderGroupConfirmation(view, 'approve', { hash: 'h', nonce: 'n', rounds: [] }, []).blocks);

describe('two teams at different stages', () => {
  test('the message asks about the move, and has a line and a button of its own for stage 1', () => {
    const { blocks } = renderGroupMessage(splitStages().view);
    expect(JSON.stringify(blocks[1])).toMatch(/^(?!.*(wiki|U0ELI)).*Stage 2 of 2.*2 applications/);
    expect(JSON.stringify(blocks.slice(2))).toContain('*Stage 1 still needs approval* for wiki.');
    expect(listButtons(blocks)).toEqual([
      'Approve ... move',
      'Decline ... move',
      'Extend 15 minutes move',
      'Abort ... any',
      'Approve stage 1 ... prepare',
    ]);
  });

  test('the text that watch prints names both stages', () => {
    expect(formatGroupText(splitStages().view)).toMatch(/Stage 2 of 2.*Stage 1 still needs approval for wiki/s);
  });

  test('the Home tab has one question for each stage that waits for the reader', () => {
    const { members, config, now } = splitStages().view;
    const overviews = members.map((runningOperation) => ({ runningOperation }));
    const read = (account: string) =>
      listQuestions(overviews as never, findIdentity(config, account) ?? expect.unreachable(), config, now).map(
        (blocks) => [/needs (.*) by/.exec(JSON.stringify(blocks))?.[1], ...listButtons(blocks)],
      );
    const move = ['2 approvals to move', 'Approve ... move', 'Decline ... move'];
    const prepare = ['2 approvals to prepare', 'Approve ... prepare', 'Decline ... prepare'];
    expect(['U0BO', 'U0ELI', 'U0CHEN'].map(read)).toEqual([[move], [prepare], [move, prepare]]);
  });
});

describe('a member whose home is in doubt', () => {
  const DOUBT = { facts: { isHomeInDoubt: true } } as const;

  test('a wave without one calls home ready', () => {
    const wave = prepareWave({ shop: {}, blog: {} }).askToMove('shop').askToMove('blog');
    for (const text of [formatGroupText(wave.view), formatDialog(wave)]) expect(text).toContain('us-east-1 is ready');
  });

  test.each([
    ['first request', (wave: WaveWorld) => wave],
    ['repeated request', (wave: WaveWorld) => wave.repeat('shop').repeat('blog', DOUBT)],
  ])('no text of the %s calls home ready, and the dialog names the member', (_, change) => {
    const wave = change(prepareWave({ shop: {}, blog: {} }).askToMove('shop').askToMove('blog', DOUBT));
    for (const text of [formatGroupText(wave.view), JSON.stringify(renderGroupMessage(wave.view)), formatDialog(wave)])
      expect(text).toMatch(/^(?!.*is ready).*us-east-1 may not be ready/s);
    expect(formatDialog(wave)).toMatch(/\*blog\*[^•]*Home has not passed all checks/);
  });
});

test('a wave does not call home ready once home is lost', () => {
  const wave = prepareWave({ shop: {}, blog: {} }).askToMove('shop').askToMove('blog');
  wave.put('blog', 'region-observed', { region: 'us-east-1', isLost: true });
  for (const text of [formatGroupText(wave.view), formatDialog(wave)]) expect(text).toContain('may not be ready');
  expect(formatDialog(wave)).toContain('Home does not answer');
});

test('a member whose request to move has expired is not said to move', () => {
  const wave = prepareWave().put('shop', 'step-started', { step: 'scale-out', region: 'us-east-1' });
  wave.askToMove('shop').decide('shop', 'expired');
  expect(formatMemberState(wave.get('shop'), wave.config, wave.view.now)).toBe('Waiting for people');
});

test('a member is said to wait for its wave only while it does', () => {
  const wave = prepareWave();
  const formatState = (): string => formatMemberState(wave.get('shop'), wave.config, wave.view.now);
  expect(formatState()).toBe('Preparing us-east-1');
  wave.note('shop', { kind: 'wave-awaited' });
  expect(formatState()).toBe('Waiting for the rest of the wave');
  wave.note('shop', { kind: 'wave-wait-ended' });
  expect(formatState()).toBe('Preparing us-east-1');
});

test('an alert does not take a wave’s question for that of the group’s promote', () => {
  const { members, config, now } = splitStages().view;
  expect(members.map((member) => describeProgress(member, config, now))).toEqual(
    Array(3).fill(expect.not.objectContaining({ group: 'all' })),
  );
});

test('a wave that ends because home is lost does not advise another failback', () => {
  const wave = prepareWave({ shop: {}, blog: {} });
  for (const name of ['shop', 'blog']) wave.put(name, 'operation-ended', { outcome: 'failed', why: 'a test' });
  expect(formatGroupText(wave.view)).toContain('/dr failback all');

  const lost = prepareWave({ shop: {}, blog: {} }).put('blog', 'region-observed', {
    region: 'us-east-1',
    isLost: true,
  });
  for (const name of ['shop', 'blog']) lost.put(name, 'operation-ended', { outcome: 'failed', why: 'a test' });
  expect(formatGroupText(lost.view)).not.toContain('/dr failback all');
});
