import { afterAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { formatGroupText, renderGroupMessage } from '../../../core/groups/group-message.ts';
import { loadGroupView } from '../../../lambdas/groups/queries.ts';
import { loadGroupVoteModal, recordGroupVote } from '../../../lambdas/groups/vote.ts';
import { recordVote } from '../../../lambdas/slack/approve/vote.ts';
import { NONCE, requestedPromote, TEAM_CONFIG as single } from '../../core/messages-world.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';

const NAMES = ['identity', 'shop', 'blog'];
const config = { ...single, groups: { all: [NAMES] } };
const toId = (name: string) => `promote-${name}-20261120-2314-7f3a`;
const members = NAMES.map((application) => ({ application, wave: 1, operation: toId(application) }));
const group = { id: toId('all'), name: 'all', members, leftOut: [] };
const OPENING = requestedPromote();
const { planHash } = OPENING.operation();
const DEADLINE = '2026-11-20T23:29:00.000Z';

vi.useFakeTimers({ toFake: ['Date'] });
beforeEach(() => void vi.setSystemTime(OPENING.now));
afterAll(() => void vi.useRealTimers());

/** Ana has requested the group. Each member has the first `eventCounts[name]` of: drafted, requested, asked. */
function requestGroup(eventCounts: Record<string, number> = {}, ruleChange = {}) {
  const ledger = createMemoryLedger({ now: () => new Date().toISOString() });
  const put = (name: string, type: string, data: object, by = 'muster') =>
    ledger.put(ledger.op(toId(name)), { type, by, data } as NewEvent);
  for (const name of NAMES) {
    for (const { type, by, data } of OPENING.events().slice(0, eventCounts[name])) {
      const own = JSON.parse(JSON.stringify(data).replaceAll('"application":"shop"', `"application":"${name}"`));
      if (type === 'operation-drafted') own.terms.rule = { ...own.terms.rule, ...ruleChange };
      put(name, type, type === 'operation-requested' ? { ...own, group } : own, by);
    }
  }
  const account = { teamIds: ['T0HARBOUR'] };
  const slack = { readAccount: async (id: string) => ({ ok: true, value: { ...account, id } }) };
  const context = { config, environment: ENVIRONMENT, ledger, slack: slack as never };
  const openDialog = async (user = 'U0BO') => {
    const press = { actionId: 'approve', user, ids: { operation: group.id } };
    const view = await loadGroupVoteModal(context, press as never);
    return { text: JSON.stringify(view.blocks), proof: JSON.parse(view.private_metadata ?? '') };
  };
  const submit = (choice: 'approve' | 'decline', proof = {}, slackUser = 'U0BO') => {
    const blank = { round: 0, nonce: undefined, step: undefined };
    const vote = {
      ...blank,
      ...proof,
      operation: group.id,
      slackUser,
      choice,
      reason: 'why',
      typedConfirmation: 'us-west-2',
    };
    return recordGroupVote(context, { ...vote, click: `${slackUser}/${choice}` }, async () => undefined);
  };
  const listVoted = () => NAMES.filter((name) => ledger.streams.has(ledger.vote(toId(name))));
  const ask = (name: string, round: number, deadline = DEADLINE) =>
    put(name, 'approval-asked', { round, planHash, deadline, why: null, nonce: NONCE });
  const decide = (name: string) =>
    put(name, 'approval-decided', { round: 1, decision: 'approved', by: ['ana', 'chen'], votes: { seq: 0, mac: '' } });
  const loadView = async () => (await loadGroupView(context, group.id)) ?? expect.unreachable();
  return { context, put, ask, decide, openDialog, submit, listVoted, loadView };
}

describe('the scope of a group approval', () => {
  test('a group approval excludes an application whose request opened after the dialog', async () => {
    const { ask, openDialog, submit, listVoted } = requestGroup({ blog: 2 });
    const { text, proof } = await openDialog();
    expect(text).not.toContain('blog');
    ask('blog', 1);
    expect(await submit('approve', proof)).toMatchObject({ value: { isPartial: false } });
    expect(listVoted()).toEqual(['identity', 'shop']);
  });

  test('a group approval excludes an application whose request has already expired', async () => {
    const { ask, openDialog, submit, listVoted } = requestGroup({ blog: 2 });
    ask('blog', 1, '2026-11-20T23:14:00.000Z');
    const { text, proof } = await openDialog();
    expect(text).not.toContain('blog');
    expect(proof.rounds).toEqual([1, 1, 0]);
    await submit('approve', proof);
    expect(listVoted()).toEqual(['identity', 'shop']);
  });

  test('a group approval with a tampered list of applications is rejected', async () => {
    const { openDialog, submit, listVoted } = requestGroup();
    const { proof } = await openDialog();
    expect(await submit('approve', { ...proof, rounds: [1, 1, 0] })).toMatchObject({
      failure: { code: 'request-outdated' },
    });
    expect(listVoted()).toEqual([]);
  });
});

describe('an approval that counts for some members only', () => {
  test('a group approval names the applications whose request expired while the dialog was open', async () => {
    const { ask, openDialog, submit } = requestGroup({ shop: 2, blog: 2 });
    for (const name of ['shop', 'blog']) ask(name, 1, '2026-11-20T23:20:00.000Z');
    const { proof } = await openDialog();
    vi.setSystemTime('2026-11-20T23:21:00.000Z');
    const receipt =
      /^Your approval did not count for shop\. This request expired.*for blog\. This request expired.*\nIt counts for identity\./s;
    expect(await submit('approve', proof)).toEqual({
      ok: true,
      value: { isPartial: true, receipt: expect.stringMatching(receipt) },
    });
  });

  test('a group approval skips and names the applications whose plan has changed', async () => {
    const { ask, openDialog, submit, listVoted } = requestGroup();
    const { proof } = await openDialog();
    for (const name of ['shop', 'blog']) ask(name, 2);
    const receipt = /^Your approval did not count for shop, blog\. .*the plan has changed.*\nIt counts for identity\./;
    expect(await submit('approve', proof)).toEqual({
      ok: true,
      value: { isPartial: true, receipt: expect.stringMatching(receipt) },
    });
    expect(listVoted()).toEqual(['identity']);
  });

  test('submitting a group approval twice is not reported as a partial approval', async () => {
    const { decide, openDialog, submit } = requestGroup();
    const { proof } = await openDialog();
    await submit('approve', proof);
    decide('shop');
    expect(await submit('approve', proof)).toMatchObject({ value: { isPartial: false } });
  });
});

describe('a decline', () => {
  test('declining a group names the already approved applications and how to abort them', async () => {
    const { decide, submit, listVoted } = requestGroup();
    decide('identity');
    const receipt = expect.stringContaining('It does not stop identity. `/dr abort all`');
    expect(await submit('decline')).toEqual({ ok: true, value: { isPartial: true, receipt } });
    expect(listVoted()).toEqual(['shop', 'blog']);
  });

  test('declining a group does not warn about applications that have ended or never started', async () => {
    const { put, submit } = requestGroup({ blog: 1 });
    put('identity', 'operation-ended', { outcome: 'failed', why: 'no' });
    expect(await submit('decline')).toEqual({
      ok: true,
      value: { isPartial: false, receipt: expect.not.stringContaining('not stop') },
    });
  });
});

test('the group message names applications that did not start and lists each voter once', async () => {
  const { decide, openDialog, submit, loadView } = requestGroup({ blog: 1 });
  expect(formatGroupText(await loadView())).toMatch(/Not started:\W+blog/);
  await submit('approve', (await openDialog()).proof);
  for (const name of ['identity', 'shop']) decide(name);
  expect(JSON.stringify(renderGroupMessage(await loadView()).blocks).match(/Bo Larsen: approve/g)).toHaveLength(1);
});

test('single-person approval is refused while paging the group’s approvers fails', async () => {
  const { context, put } = requestGroup({}, { alone_after_minutes: 10 });
  const page = { round: 1, stage: 1, stages: 2, why: '' };
  const approveAlone = (click: string) => {
    const vote = { operation: toId('blog'), slackUser: 'U0BO', round: 1, nonce: NONCE, step: undefined, click };
    const inputs = { choice: 'approve-alone', reason: 'why', typedConfirmation: 'us-west-2' } as const;
    return recordVote(context, { ...vote, ...inputs }, async () => undefined);
  };
  put('identity', 'approval-paged', page);
  put('identity', 'approval-page-failed', { round: 1, stage: 1, error: 'no answer' });
  vi.setSystemTime('2026-11-20T23:26:00.000Z');
  expect(await approveAlone('first')).toMatchObject({ code: 'alone-not-paged' });
  put('identity', 'approval-paged', page);
  expect(await approveAlone('second')).toBeUndefined();
});
