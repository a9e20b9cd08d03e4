import { describe, expect, test } from 'vitest';
import { listAwaitedMembers } from '../../../../core/steps/preflight/wave-wait.ts';
import { listUnverifiedApplications } from '../../../../core/steps/preflight/waves.ts';
import { OWN_PLANS, prepareWave, toId, WaveWorld } from '../../../lambdas/wave-world.ts';
import { approvedOperation, OPERATION_ID } from '../../fixture.ts';

const READY = { kind: 'wave-awaited' } as const;
const waitForPartner = (partner: string) =>
  ({ kind: 'partner-awaited', partner, lacks: 'readiness', isQuestion: false, says: '' }) as const;

const listAwaited = (wave: WaveWorld): readonly string[] =>
  listAwaitedMembers(wave.get('shop'), wave.members, Date.now());

describe('a member that is ready to move home', () => {
  test('waits until all that are being prepared are ready', () => {
    const wave = prepareWave().note('shop', READY);
    expect(listAwaited(wave)).toEqual(['blog', 'wiki']);
    expect(listAwaited(wave.note('blog', READY))).toEqual(['wiki']);
    expect(listAwaited(wave.note('wiki', READY))).toEqual([]);
  });

  test('waits for at most 10 minutes', () => {
    const wave = prepareWave().note('shop', READY);
    expect(listAwaited(wave.pass(599))).toEqual(['blog', 'wiki']);
    expect(listAwaited(wave.pass(1))).toEqual([]);
  });

  test('stops waiting together with the first member that does', () => {
    expect(listAwaited(prepareWave().note('shop', READY).pass(5).askToMove('blog'))).toEqual([]);
  });

  test('waits for other latecomers if the first members have asked before it was ready', () => {
    expect(listAwaited(prepareWave().askToMove('blog').pass(5).note('shop', READY))).toEqual(['wiki']);
  });

  test('stops waiting if its users fail', () => {
    expect(listAwaited(prepareWave().note('shop', READY).observeUsers('shop', 'none'))).toEqual([]);
  });

  const prepareWiki = (wave: WaveWorld): WaveWorld => wave.prepare('wiki');
  const abort = (wave: WaveWorld): unknown =>
    wave.ledger.put(wave.ledger.abort(toId('wiki')), {
      type: 'abort-accepted',
      by: 'bo',
      data: { identity: 'bo', slackUser: 'U0BO', click: '1' },
    });
  const pause = { step: 'scale-out', why: 'no capacity', deadline: '2027', nonce: 'n' } as const;

  test.each<[string, (wave: WaveWorld) => unknown]>([
    ['unapproved', () => undefined],
    ['declined', (wave) => wave.decide('wiki', 'declined')],
    ['asked again', (wave) => wave.repeat('wiki')],
    [
      'paused',
      (wave) =>
        prepareWiki(wave)
          .put('wiki', 'step-started', { ...pause, region: '' })
          .put('wiki', 'step-paused', pause),
    ],
    ['aborted', (wave) => abort(prepareWiki(wave))],
    ['ended', (wave) => prepareWiki(wave).put('wiki', 'operation-ended', { outcome: 'failed', why: 'no' })],
    ['being rebuilt', (wave) => prepareWiki(wave.repeat('wiki', OWN_PLANS['a rebuild']))],
    ['held by a partner outside the wave', (wave) => prepareWiki(wave).note('wiki', waitForPartner('desk'))],
  ])('does not wait for a member that is %s', (_, change) => {
    const wave = new WaveWorld().request().prepare('shop', 'blog').note('shop', READY);
    change(wave);
    expect(listAwaited(wave)).toEqual(['blog']);
  });

  test('waits for a member that waits for its partner only if that partner is being prepared', () => {
    const wave = new WaveWorld().request().prepare('shop', 'blog').note('blog', waitForPartner('wiki'));
    expect(listAwaited(wave)).toEqual([]);
    expect(listAwaited(wave.prepare('wiki'))).toEqual(['blog', 'wiki']);
  });
});

test('a promote’s later wave does not wait for an earlier wave’s failback to end', () => {
  const { members } = prepareWave({ shop: {} });
  const group = {
    id: 'promote-all',
    name: 'all',
    members: [{ application: 'blog', wave: 2, operation: OPERATION_ID }],
    leftOut: [{ application: 'shop', wave: 1, why: 'It is busy.', isAwaited: true as const }],
  };
  const promote = approvedOperation();
  expect(listUnverifiedApplications({ ...promote, request: { ...promote.request, group } }, members)).toEqual(['shop']);
});
