import { describe, expect, test } from 'vitest';
import { getCurrentRound } from '../../../../core/operation/operation.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { formatApprovalPage } from '../../../../core/slack/messages/page.ts';
import { formatPlainSummary, renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { buildThreadUpdate } from '../../../../core/slack/messages/thread.ts';
import { toFallbackMessage } from '../../../../core/wording/block-kit.ts';
import { formatLossShort } from '../../../../core/wording/loss.ts';
import { getGenericMethodTitle } from '../../../../core/wording/text.ts';
import { listSources } from '../../../contract/sources.ts';
import { buttonsOf, renderAsText } from '../../messages-text.ts';
import {
  choicesOf,
  NONCE,
  type OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
  type TopologyScene,
} from '../../messages-world.ts';

const HEALTHY: TopologyScene = {
  verdict: 'healthy',
  probes: [
    { part: 'database', what: 'database shop-east', result: 'ok', detail: 'available' },
    { part: 'controlPlane', what: 'RDS', result: 'ok', detail: '' },
  ],
  lag: { lag_ms: 12, age_s: 20 },
};

/** People are asked about another plan than the one that was requested. */
function askedAbout(streams: OperationStreams, method: string, why: string): OperationStreams {
  const choice = choicesOf(HEALTHY).find(({ plan }) => plan.database.method === method);
  if (choice === undefined) throw new Error(`no ${method} is possible`);
  const { plan, planHash, facts } = choice;
  const round = streams.operation().rounds.length + 1;
  const deadline = new Date(Date.parse(streams.now) + 15 * 60_000).toISOString();
  return streams.op('approval-asked', { round, planHash, deadline, why, nonce: NONCE, plan, facts });
}

/** Every state in which people are asked. */
const STATES: readonly (readonly [string, () => OperationStreams])[] = [
  ['the first round', () => requestedPromote()],
  ['the first round of a planned move', () => requestedPromote(HEALTHY)],
  ['an extended round', () => requestedPromote().pass(30).vote('bo', 'extend')],
  [
    'a second round about the same plan',
    () =>
      requestedPromote()
        .pass(901)
        .op('approval-decided', { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } })
        .ask('no approver answered'),
  ],
  [
    'a second round about another plan',
    () => askedAbout(requestedPromote(HEALTHY).pass(60), 'failover', 'home died meanwhile'),
  ],
  [
    'a second round after the approval of another plan',
    () => askedAbout(requestedPromote(HEALTHY).pass(60).approve().pass(5), 'failover', 'the writer changed'),
  ],
  [
    'a fallback, while a step of the other branch is paused',
    () =>
      askedAbout(runningPromote(HEALTHY).pass(700), 'failover', 'the switchover is stuck')
        .start('scale-out')
        .op('step-paused', {
          step: 'scale-out',
          why: 'no task starts',
          deadline: '2026-11-21T03:14:05.000Z',
          nonce: 'n',
        }),
  ],
  ['a fallback, midway', () => askedAbout(runningPromote(HEALTHY).pass(700), 'failover', 'the switchover is stuck')],
];

test('a paused parallel step shows no Retry button until the pending approval is decided', () => {
  const streams = STATES.find(([name]) => name.includes('other branch is paused'))?.[1]();
  if (streams === undefined) throw new Error('no such state');
  const text = JSON.stringify(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now).blocks);
  expect(text).toMatch(/"action_id":"approve".*Next to decide: \\"Scale out/);
  expect(text).not.toContain('"action_id":"retry"');
});

describe.each(STATES)('%s', (_, state) => {
  const streams = state();
  const operation = streams.operation();
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('no one is asked');
  /** What a vote in this round is bound to (lambdas/functions/approve.ts). */
  const votedOn = round.planHash.slice(0, 12);
  const { plan } = round;
  const others = operation.request.choices.filter((choice) => choice.planHash !== round.planHash);

  /** Says what is voted on, and nothing of another plan. */
  function expectAsked(words: string): void {
    expect(words).toContain(getGenericMethodTitle(plan.database.method));
    for (const other of others) {
      expect(words).not.toContain(other.planHash.slice(0, 12));
      expect(words).not.toContain(formatLossShort(other.plan, other.facts));
    }
  }

  test('every message with an Approve button shows the hash and the plan that are voted on', () => {
    const message = renderRootMessage(operation, TEAM_CONFIG, streams.now);
    for (const one of [message, toFallbackMessage(message)]) {
      expect(buttonsOf(one).map((button) => button.action_id)).toContain('approve');
      const approve = buttonsOf(one).find((button) => button.action_id === 'approve');
      expect(JSON.parse(approve?.value ?? '')).toEqual({ operation: operation.id, round: round.round });
      expect(one.text).toContain(`Plan ${votedOn}: ${getGenericMethodTitle(plan.database.method)}.`);
      expectAsked(one.text);
    }
    const words = renderAsText(message);
    expect([...words.matchAll(/plan `([0-9a-f]{12})`/g)].map(([, hash]) => hash)).toEqual([votedOn]);
  });

  test('the approval dialog shows the plan and its hash, and carries the round’s nonce', () => {
    const view = renderApprovalModal(operation, TEAM_CONFIG, streams.now);
    const words = renderAsText(view);
    expect(words).toContain(`this plan only: \`${votedOn}\`, round ${round.round}.`);
    expectAsked(words);
    expect(JSON.parse(view.private_metadata)).toEqual({
      operation: operation.id,
      kind: 'approve',
      round: round.round,
      nonce: round.nonce,
    });
    const asksForRegion = plan.database.method === 'failover';
    expect(view.blocks.some((block) => block.type === 'input' && block.block_id === 'region')).toBe(asksForRegion);
    expect(JSON.stringify(renderRootMessage(operation, TEAM_CONFIG, streams.now))).not.toContain(round.nonce);
  });

  test('the pager text, terminal summary and thread show the plan that is voted on', () => {
    const line = formatPlainSummary(operation, TEAM_CONFIG, streams.now);
    expectAsked(line);
    expectAsked(formatApprovalPage(operation, TEAM_CONFIG, line, 'no approver answered').text);
    const history = { events: streams.events(), votes: streams.votes(), headMac: '' };
    const { lines } = buildThreadUpdate(operation, history, { opSeq: 0, voteSeq: 0 }, TEAM_CONFIG);
    const newest = lines.findLast((one) => one.includes('Approval is needed'));
    expect(newest).toContain(`round ${round.round}, plan \`${votedOn}\``);
  });
});

test('only root-buttons.ts creates an Approve button', () => {
  const files = listSources().filter(
    ({ path, text }) => path.startsWith('core/') && /[bB]utton\(\s*(operation, )?'approve'/.test(text),
  );
  expect(files.map(({ path }) => path)).toEqual(['core/slack/messages/root-buttons.ts']);
});

test('the request about a stuck switchover explains what Approve and Decline do', () => {
  const stuck = askedAbout(
    requestedPromote(HEALTHY).pass(60).approve().done('preflight', 'x'),
    'failover',
    'the switchover is stuck',
  );
  const words = renderAsText(renderRootMessage(stuck.operation(), TEAM_CONFIG, stuck.now));
  expect(words).toContain(
    '*What changed:* the switchover is stuck. *Approve* forces a failover instead. *Decline* keeps waiting.',
  );
});
