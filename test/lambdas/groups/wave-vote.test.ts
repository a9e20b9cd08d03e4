import { describe, expect, test } from 'vitest';
import { renderGroupStopModal } from '../../../core/groups/group-modals.ts';
import { queryGroupProgress } from '../../../lambdas/groups/queries.ts';
import { queryGroupReport } from '../../../lambdas/groups/report.ts';
import { loadGroupVoteModal, recordGroupVote } from '../../../lambdas/groups/vote.ts';
import { parseVote } from '../../../lambdas/slack/approve/incoming.ts';
import { parsePayloadIds } from '../../../lambdas/slack/slack-payloads.ts';
import { OWN_PLANS, prepareWave, splitStages, WAVE_ID, WaveWorld } from '../wave-world.ts';

async function openDialog(wave: WaveWorld, user: string, ids: object = {}, actionId = 'approve') {
  const view = await loadGroupVoteModal(wave.context, { actionId, user, ids: { operation: WAVE_ID, ...ids } } as never);
  const text = JSON.stringify(view.blocks);
  const names = [...text.matchAll(/• \*(\w+)\*/g)].map(([, name]) => name).toSorted();
  return { text, names, proof: JSON.parse(view.private_metadata || '{}') };
}

function vote(wave: WaveWorld, slackUser: string, choice: string, more: object = {}) {
  const blank = { operation: WAVE_ID, round: 0, nonce: undefined, step: undefined, typedConfirmation: undefined };
  const cast = { ...blank, slackUser, choice, reason: 'why', click: `${slackUser}/${choice}/${Date.now()}`, ...more };
  return recordGroupVote(wave.context, cast as never, async () => undefined);
}

const approve = async (wave: WaveWorld, user: string, ids: object = {}) =>
  vote(wave, user, 'approve', (await openDialog(wave, user, ids)).proof);

describe('the group’s name', () => {
  const refusal = new RegExp(`No promote of all is running.*${WAVE_ID}`, 's');

  test.each(['approve', 'retry', 'skip'])(
    '%s with the name opens no dialog of a wave, and gives its id',
    async (choice) => {
      expect((await openDialog(new WaveWorld().request(), 'U0BO', { operation: 'all' }, choice)).text).toMatch(refusal);
    },
  );

  test.each(['approve', 'decline', 'extend'])(
    'a vote to %s with the name does not count for a wave',
    async (choice) => {
      const wave = new WaveWorld().request();
      const { proof } = await openDialog(wave, 'U0BO');
      expect(await vote(wave, 'U0BO', choice, { ...proof, operation: 'all' })).toMatchObject({
        failure: { next: expect.stringContaining(WAVE_ID) },
      });
      expect(wave.listVotes()).toEqual([]);
    },
  );

  test('watch shows a wave only by its id', async () => {
    const { context } = new WaveWorld().request();
    const watch = async (target: object) =>
      (
        await queryGroupProgress(context, target as never)
          [Symbol.asyncIterator]()
          .next()
      ).value;
    expect(await watch({ newestOfApp: 'all' })).toEqual({
      data: { refused: 'nothing-running' },
      text: expect.stringMatching(refusal),
    });
    expect(await watch({ operation: WAVE_ID })).toMatchObject({
      data: { operation: { id: WAVE_ID, kind: 'failback' } },
    });
  });

  test('report with the name covers all waves, and with a wave’s id only that wave', async () => {
    const { context } = new WaveWorld({ shop: {}, blog: {} }).request();
    const config = { ...context.config, groups: { all: [['shop', 'blog'], ['wiki']] } };
    const listReported = async (target: object) => {
      const { value } = await queryGroupReport({ ...context, config }, target as never)
        [Symbol.asyncIterator]()
        .next();
      return value.data.applications.map(({ application }: { application: string }) => application);
    };
    expect(await listReported({ newestOfApp: 'all' })).toEqual(['shop', 'blog', 'wiki']);
    expect(await listReported({ operation: WAVE_ID })).toEqual(['shop', 'blog']);
  });

  test('report lists the members’ rounds of approval', async () => {
    const { context } = splitStages();
    for await (const { text } of queryGroupReport(context, { name: 'report', operation: WAVE_ID }))
      expect(text).toContain('\n*Approvals of shop, blog:* start approved; move not decided.\n');
  });

  test('an abort with the name stops the members at both stages', async () => {
    const wave = splitStages();
    expect(await vote(wave, 'U0CHEN', 'abort', { operation: 'all' })).toMatchObject({ ok: true });
    expect(wave.members.map(({ abort }) => abort?.identity)).toEqual(['chen', 'chen', 'chen']);
  });
});

test.each(Object.entries(OWN_PLANS))('no vote on the wave reaches a member that asks for %s', async (_, change) => {
  const wave = prepareWave().askToMove('shop').askToMove('blog').askToMove('wiki', change);
  expect((await openDialog(wave, 'U0BO')).names).toEqual(['blog', 'shop']);
  await approve(wave, 'U0BO');
  await vote(wave, 'U0CHEN', 'decline');
  expect(wave.listVotes().filter((line) => line.startsWith('wiki'))).toEqual([]);
  expect(wave.listVotes()).toHaveLength(4);
});

describe('a wave that is asked about both stages', () => {
  test.each([
    ['the button of stage 1', { stage: 'prepare' }, ['wiki'], 'Stage 1 of 2', ['wiki 1']],
    ['the button of stage 2', { stage: 'move' }, ['blog', 'shop'], 'Stage 2 of 2', ['shop 2', 'blog 2']],
    ['a typed approve', {}, ['wiki'], 'Stage 1 of 2', ['wiki 1']],
  ])('%s shows an approver of both teams one stage, and votes on that', async (_, ids, names, title, rounds) => {
    const wave = splitStages();
    const dialog = await openDialog(wave, 'U0CHEN', ids);
    expect([dialog.names, dialog.text.match(/Stage \d of 2/g)]).toEqual([names, [title]]);
    await vote(wave, 'U0CHEN', 'approve', dialog.proof);
    expect(wave.listVotes()).toEqual(rounds.map((round) => `${round}: chen approve`));
  });

  test('a typed approve shows each team its own stage', async () => {
    const wave = splitStages();
    expect((await openDialog(wave, 'U0BO')).text).toMatch(/^(?!.*wiki).*Stage 2 of 2/);
    expect((await openDialog(wave, 'U0ELI')).text).toMatch(/^(?!.*shop).*Stage 1 of 2/);
  });

  test.each([
    ['prepare', ['wiki 1']],
    ['move', ['shop 2', 'blog 2']],
  ] as const)('Extend and Decline of the stage "%s" answer only that stage', async (stage, rounds) => {
    const wave = splitStages();
    const ids = parsePayloadIds(JSON.stringify({ operation: WAVE_ID, stage })) ?? expect.unreachable();
    const extension = parseVote({
      kind: 'action',
      actionId: 'extend',
      user: 'U0CHEN',
      ids,
      clickDedupeKey: '1',
    } as never);
    await vote(wave, 'U0CHEN', 'extend', extension);

    const dialog = renderGroupStopModal('decline', ids, 'all');
    expect(JSON.stringify(dialog.blocks)).toContain(`the approval to ${stage}`);
    const submission = { kind: 'submission', user: 'U0CHEN', viewId: 'V2', values: { reason: 'not today' } };
    const dialogIds = parsePayloadIds(dialog.private_metadata ?? '');
    await vote(
      wave,
      'U0CHEN',
      'decline',
      parseVote({ ...submission, callbackId: dialog.callback_id, ids: dialogIds } as never),
    );

    expect(wave.listVotes()).toEqual(rounds.flatMap((round) => [`${round}: chen extend`, `${round}: chen decline`]));
  });

  test('a button with an unknown stage is not taken for a button of all stages', () => {
    expect(parsePayloadIds(JSON.stringify({ operation: WAVE_ID, stage: 'delete' }))).toBeUndefined();
  });
});

describe('the approval to prepare', () => {
  test('an old button of stage 1 neither approves nor declines the move', async () => {
    const wave = prepareWave({ shop: {}, blog: {} }).askToMove('shop').askToMove('blog');
    const dialog = await openDialog(wave, 'U0BO', { stage: 'prepare' });
    expect(dialog.text).toMatch(new RegExp(`no such question now.*watch ${WAVE_ID}`));
    expect(await vote(wave, 'U0BO', 'decline', { stage: 'prepare' })).toMatchObject({ ok: false });
    expect(wave.listVotes()).toEqual([]);
  });

  test('a dialog of stage 1 that stays open does not approve the move', async () => {
    const wave = new WaveWorld({ shop: {}, blog: {} }).request();
    const { proof } = await openDialog(wave, 'U0BO');
    wave.prepare('shop', 'blog').askToMove('shop').askToMove('blog');
    expect(await vote(wave, 'U0BO', 'approve', proof)).toMatchObject({ ok: false });
    expect(await vote(wave, 'U0BO', 'approve', { ...proof, rounds: [2, 2] })).toMatchObject({
      failure: { code: 'request-outdated' },
    });
    expect(wave.listVotes()).toEqual([]);
  });

  test('neither the request nor the approval to prepare counts for the move', async () => {
    const wave = new WaveWorld({ shop: {}, blog: {} }).request();
    expect((await openDialog(wave, 'U0BO')).text).toContain('Your approval completes this stage');
    await approve(wave, 'U0BO');
    wave.prepare('shop', 'blog').askToMove('shop').askToMove('blog');
    for (const user of ['U0ANA', 'U0BO', 'U0CHEN'])
      expect((await openDialog(wave, user)).text).toContain('After yours, 1 more approval is needed');
  });
});

test('each member has its own votes, by its own approvers', async () => {
  const wave = splitStages().prepare('wiki').askToMove('wiki');
  for (const user of ['U0BO', 'U0ELI', 'U0CHEN']) await approve(wave, user);
  expect(wave.listVotes()).toEqual([
    'shop 2: bo approve',
    'shop 2: chen approve',
    'blog 2: bo approve',
    'blog 2: chen approve',
    'wiki 2: eli approve',
    'wiki 2: chen approve',
  ]);
});
