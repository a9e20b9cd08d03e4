import { expect, test } from 'vitest';
import { DETACH_REFUSAL_NOTICE, ENDPOINT_CHANGE_NOTICE } from '../../../../core/data/aurora-global/moves.ts';
import type { StoreLoss } from '../../../../core/data/store.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { withFootnote } from '../../../../core/slack/messages/root-footer.ts';
import { context, section } from '../../../../core/wording/block-kit.ts';
import { hiddenButtons } from '../../../../sandbox/rehearsal/invariants/people-are-called.ts';
import { dialogFaults, messageFaults } from '../../../../sandbox/rehearsal/invariants/short-decisions.ts';
import type { Message, View } from '../../../../simulator/slack/model.ts';
import { renderMessage } from '../../../../simulator/slack/render.ts';
import { choicesOf, NONCE, OperationStreams, TEAM_CONFIG } from '../../messages-world.ts';

const SILENT_ROUTE_53 = choicesOf()[0]?.facts.warnings?.find((one) => one.includes('Route 53')) ?? '';
const SUSPENDED =
  'Scaling of web in us-west-2 is suspended, and the promote resumes it. An abort suspends it again (x).';
const WRITES_ON =
  'Writes to the old database in us-east-1 during the move would be lost too. The application may make some (x).';

const BUCKETS: readonly StoreLoss[] = ['images', 'invoices'].map((name) => ({
  kind: 's3-bucket',
  name,
  loss: 'not-measured',
  rpo_s: null,
  how: 'not measured',
}));

const PAIRS = [
  [],
  [SILENT_ROUTE_53],
  [SILENT_ROUTE_53, SUSPENDED],
  [SILENT_ROUTE_53, WRITES_ON],
  [SUSPENDED, WRITES_ON],
];

const CASES = [1, 2].flatMap((people) =>
  [[], BUCKETS].flatMap((data) => PAIRS.map((warnings) => ({ people, data, warnings }))),
);

/** Why people are asked again, and the warnings of that question. */
const AGAIN = [
  { why: 'the earlier request expired, and this is the final try', method: 'failover', more: [] },
  {
    why: 'the failover has been stuck for 10 minutes (global cluster failing-over). Approve: x',
    method: 'detach',
    more: [ENDPOINT_CHANGE_NOTICE, DETACH_REFUSAL_NOTICE],
  },
] as const;

test.each(CASES.flatMap((one) => AGAIN.map((again) => ({ ...one, ...again }))))(
  'a repeated request is short enough to read at a glance: $people people, $method, $warnings',
  ({ people, data, warnings, why, method, more }) => {
    const promote = { ...TEAM_CONFIG.approvals.promote, people, requesterCounts: people > 1 };
    const ours = { ...TEAM_CONFIG, approvals: { ...TEAM_CONFIG.approvals, promote } };
    const [proposed] = choicesOf({}, ours);
    if (proposed === undefined) throw new Error('no plan');
    const facts = { ...proposed.facts, warnings: more.length > 0 ? more : warnings, data };
    const plan = { ...proposed.plan, database: { ...proposed.plan.database, method } } as Plan;
    const streams = new OperationStreams()
      .op('operation-drafted', {
        kind: 'promote',
        application: 'shop',
        choices: [proposed],
        requester: 'ana',
        requesterSlack: 'U0ANA',
        channel: 'C0DR',
        viewId: 'V1',
        terms: createTerms(ours, 'promote', 'shop'),
        tool: '1.0.0',
      })
      .request()
      .ask()
      .pass(60)
      .op('approval-decided', { round: 1, decision: 'approved', by: ['bo'], votes: { seq: 0, mac: '' } })
      .start('preflight')
      .done('preflight', 'the plan is still valid')
      .start('promote-database');
    const deadline = '2026-11-20T23:40:00.000Z';
    streams.op('approval-asked', { round: 2, planHash: 'x', deadline, why, nonce: NONCE, plan, facts });
    const operation = streams.operation();
    const message = { ...renderRootMessage(operation, ours, streams.now), files: [] } as unknown as Message;
    expect([...messageFaults(message), ...hiddenButtons(message)]).toEqual([]);
    const dialog = {
      type: 'modal',
      errors: {},
      draft: {},
      content: renderApprovalModal(operation, ours, streams.now),
    } as unknown as View;
    expect(dialogFaults(dialog)).toEqual([]);
  },
);

test.each(['await-sync', 'stop-writes', 'scale-out', 'switch-traffic', 'verify'] as const)(
  'the message about a paused %s is short enough to read at a glance',
  (step) => {
    const why = `${'no more words fit '.repeat(6)}. Then press Retry`;
    const streams = new OperationStreams()
      .draft()
      .request()
      .ask()
      .pass(60)
      .op('home-observed', { verdict: 'impaired', says: 'HTTP 503' })
      .approve()
      .start(step)
      .op('step-paused', { step, why, commands: ['aws x'], deadline: '2026-11-20T23:40:00.000Z', nonce: 'n' });
    const message = {
      ...renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now),
      files: [],
    } as unknown as Message;
    expect(messageFaults(message)).toEqual([]);
  },
);

test('the message asks about one paused step at a time, oldest first', () => {
  const pause = { why: 'us-west-2 does not answer', deadline: '2026-11-20T23:40:00.000Z', nonce: 'n' };
  const streams = new OperationStreams()
    .draft()
    .request()
    .ask()
    .approve()
    .start('fence')
    .start('scale-out')
    .op('step-paused', { step: 'scale-out', ...pause })
    .pass(5)
    .op('step-paused', { step: 'fence', ...pause });
  const message = {
    ...renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now),
    files: [],
  } as unknown as Message;
  expect([...messageFaults(message), ...hiddenButtons(message)]).toEqual([]);
  expect(renderMessage(message)).toMatch(/"Scale out" in .* is paused[\s\S]*Next to decide: "Fence the old region"/);
});

test('warnings that do not fit above the buttons move to the approval dialog', () => {
  const [proposed] = choicesOf();
  if (proposed === undefined) throw new Error('no plan');
  const facts = { ...proposed.facts, warnings: [SILENT_ROUTE_53, SUSPENDED, ENDPOINT_CHANGE_NOTICE, WRITES_ON] };
  const streams = new OperationStreams().draft().request().ask();
  const asked = streams.operation();
  const operation = { ...asked, facts, rounds: asked.rounds.map((round) => ({ ...round, facts })) };
  const message = { ...renderRootMessage(operation, TEAM_CONFIG, streams.now), files: [] } as unknown as Message;
  expect([...messageFaults(message), ...hiddenButtons(message)]).toEqual([]);
  expect(renderMessage(message)).toMatch(/Users cannot move until .* Approve shows \d more warnings?\./);
  expect(JSON.stringify(renderApprovalModal(operation, TEAM_CONFIG, streams.now))).toContain(
    'Writes to the old database',
  );
});

test.each([
  ['a request', new OperationStreams().draft().request().ask(), 'Requested and approved by Ana Souza'],
  [
    'a pause',
    new OperationStreams()
      .draft()
      .request()
      .ask()
      .approve()
      .start('preflight')
      .op('step-paused', { step: 'preflight', why: 'a table is behind '.repeat(6), deadline: '2027', nonce: 'n' }),
    'plan `',
  ],
])('footnotes add no rows to the message for %s', (_, streams, kept) => {
  const root = renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now);
  const noted = withFootnote(
    withFootnote(root, 'Replaces an earlier message.'),
    ':warning: Muster cannot write in #incidents.',
  );
  const [before = '', after = ''] = [root, noted].map((one) =>
    renderMessage({ ...one, files: [] } as unknown as Message),
  );
  const countRows = (text: string) => text.split('\n').reduce((sum, line) => sum + Math.ceil(line.length / 80), 0);
  expect(countRows(after)).toBeLessThanOrEqual(countRows(before));
  expect(after).toContain(kept);
  expect(after).toMatch(/`promote-shop-.*Muster cannot write in #incidents\.$/);
});

test('a question that fills the screen still fits with a footnote', () => {
  const streams = new OperationStreams().draft().request().ask();
  const { text, blocks } = renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now);
  const buttons = blocks.filter(({ type }) => type === 'actions');
  const footer = context('`promote-shop-20261120-0315-6016` · plan `0053e65a82c6`, round 2');
  const full = { text, blocks: [section('a fact\n'.repeat(11 - buttons.length).trim()), ...buttons, footer] };

  const replaced = withFootnote(full, 'Replaces an earlier message.');
  const warned = withFootnote(replaced, ':warning: Muster cannot write in <#C0INCIDENT>.');
  const messages = [full, replaced, warned].map((one) => ({ ...one, files: [] }) as unknown as Message);
  expect(messages.flatMap(messageFaults)).toEqual([]);
  expect(JSON.stringify(warned)).toContain('plan `0053e65a82c6`, round 2 · :warning: Muster cannot write');
});
