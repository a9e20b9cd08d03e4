import { describe, expect, test } from 'vitest';
import { isGroupRound } from '../../../../core/operation/groups/groups.ts';
import { findWaveStage, listAskedTogether } from '../../../../core/operation/groups/wave-stages.ts';
import { needsOwnMessage } from '../../../../core/slack/messages/own-message.ts';
import { OWN_PLANS, prepareWave, splitStages, WaveWorld } from '../../../lambdas/wave-world.ts';

/** Returns the stage of each round of `shop`, or `own` if the wave does not answer that round. */
function listStages(wave: WaveWorld): readonly (string | undefined)[] {
  const shop = wave.get('shop');
  return shop.rounds.map((round) => (isGroupRound(shop, round) ? findWaveStage(shop, round) : 'own'));
}

describe('the rounds of a wave', () => {
  test('a repeated request keeps its stage', () => {
    const wave = new WaveWorld().request().repeat('shop').prepare('shop').askToMove('shop').repeat('shop');
    expect(listStages(wave)).toEqual(['prepare', 'prepare', 'move', 'move']);
    expect(needsOwnMessage(wave.get('shop'))).toBe(false);
  });

  describe.each(Object.entries(OWN_PLANS))('a plan that changes to %s', (_, change) => {
    test('is the member’s own in the repeat of stage 1, and so are all later rounds', () => {
      const wave = new WaveWorld().request().repeat('shop', change).prepare('shop').askToMove('shop');
      expect(listStages(wave)).toEqual(['prepare', 'own', 'own']);
    });

    test('is the member’s own in place of stage 2, and gets its own message', () => {
      const wave = prepareWave().askToMove('shop', change);
      expect(listStages(wave)).toEqual(['prepare', 'own']);
      expect(needsOwnMessage(wave.get('shop'))).toBe(true);
    });
  });

  test('the renewal with which delete-stale asks is never the wave’s', () => {
    const wave = prepareWave().ask('shop', 'delete-stale', OWN_PLANS['a deletion'], true);
    expect(listStages(wave.repeat('shop', OWN_PLANS['a deletion']))).toEqual(['prepare', 'own', 'own']);
  });

  test('a question after the approval to move is the member’s own', () => {
    const wave = prepareWave().askToMove('shop').decide('shop', 'approved').ask('shop', 'preflight', {}, true);
    expect(listStages(wave)).toEqual(['prepare', 'move', 'own']);
  });
});

describe('listAskedTogether', () => {
  const listQuestions = ({ members }: WaveWorld): readonly string[] =>
    members.map((member) =>
      listAskedTogether(member, members)
        .map(({ application }) => application)
        .join(),
    );

  test('members at different stages share no question, however soon they ask', () => {
    expect(listQuestions(splitStages())).toEqual(['shop,blog', 'shop,blog', 'wiki']);
    const wave = new WaveWorld().request().prepare('shop').askToMove('shop');
    expect(listQuestions(wave)).toEqual(['shop', 'blog,wiki', 'blog,wiki']);
  });

  test('a member that asks more than a minute after the first is a latecomer', () => {
    const wave = prepareWave().askToMove('wiki').pass(60).askToMove('blog').pass(1).askToMove('shop');
    expect(listQuestions(wave)).toEqual(['shop', 'blog,wiki', 'blog,wiki']);
  });
});
