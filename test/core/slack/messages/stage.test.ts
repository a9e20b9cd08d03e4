import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { formatDecisionLines } from '../../../../core/slack/messages/decision.ts';
import { getApprovalStage } from '../../../../core/slack/messages/stage.ts';
import { type OperationStreams, requestedPromote, TEAM_CONFIG } from '../../messages-world.ts';

const askToMoveUsers = (scaleOut: 'done' | 'skipped'): OperationStreams =>
  requestedPromote({ verdict: 'healthy' })
    .approve()
    .done('scale-out', '', scaleOut)
    .pass(60)
    .start('preflight')
    .ask('users move');

function toFailback(streams: OperationStreams): Operation {
  const operation = streams.operation();
  return { ...operation, plan: { ...operation.plan, kind: 'failback', from: 'us-west-2', to: 'us-east-1' } };
}

test('a failback’s final request says that home is ready only if no preparation step was skipped', () => {
  expect(getApprovalStage(toFailback(askToMoveUsers('done')))?.line).toContain('us-east-1 is ready.');
  expect(getApprovalStage(toFailback(askToMoveUsers('skipped')))).toMatchObject({
    line: '*Stage 2 of 2: moves users.* :warning: People skipped "Scale out", so home may not be ready.',
    shortLine: expect.stringContaining('us-east-1 may not be ready'),
  });
});

test.each([
  ['expired', /moves users.*may not be ready.*What changed:\* it is asked again/s],
  ['approved', /^\*What changed:\* it is asked again/m],
] as const)(
  'a repeated failback request is labelled as the final stage unless that was approved: %s',
  (decision, text) => {
    const streams = askToMoveUsers('skipped')
      .op('approval-decided', { round: 2, decision, by: [], votes: { seq: 0, mac: '' } })
      .ask('it is asked again');
    expect(formatDecisionLines(toFailback(streams), TEAM_CONFIG).join('\n')).toMatch(text);
    expect(getApprovalStage(toFailback(streams)) !== undefined).toBe(decision === 'expired');
  },
);

test('a warning in a failback’s first stage leaves the loss and the downtime in place, unless space is short', () => {
  const failback = toFailback(requestedPromote({ verdict: 'healthy' }));
  const warned = { ...failback, facts: { ...failback.facts, warnings: ['shop has an open alert'] } };

  expect(formatDecisionLines(warned, TEAM_CONFIG).join('\n')).toMatch(/open alert.*Data loss:\* none.*Downtime later/s);
  expect(formatDecisionLines(warned, TEAM_CONFIG, 1).join('\n')).not.toContain('Data loss');
});
