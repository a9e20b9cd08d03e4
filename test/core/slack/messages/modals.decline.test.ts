import { describe, expect, test } from 'vitest';
import { getDeclineEffect } from '../../../../core/approvals/rounds.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { renderReasonModal } from '../../../../core/slack/messages/modals.ts';
import { stepDone } from '../../../lambdas/steps/fixture.ts';
import { capacityAct, FAILOVER } from '../../acts.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, foldEvents, listRequestEvents, timeAt } from '../../fixture.ts';
import { renderAsText } from '../../messages-text.ts';

const from = buildPlanAndFacts('lost');
const asked = (isRenewal: boolean) =>
  eventAt(
    {
      type: 'approval-asked',
      by: 'step:promote-database',
      data: {
        round: 2,
        planHash: 'x',
        deadline: timeAt(900),
        why: 'stuck',
        ...(isRenewal ? { isRenewal } : {}),
        nonce: 'n',
      },
    },
    100,
  );
const called = eventAt(
  {
    type: 'step-acting',
    by: 'step:promote-database',
    data: { step: 'promote-database', act: FAILOVER, noReturn: true },
  },
  90,
);
const warmed = eventAt(
  {
    type: 'step-acting',
    by: 'step:prewarm',
    data: { step: 'prewarm', act: capacityAct('ecs web', 'us-west-2', [4, 6, 24]) },
  },
  10,
);
const CHECKED = stepDone('preflight', 80);

describe('the Decline dialog', () => {
  test.each<[string, Operation, ReturnType<typeof getDeclineEffect>, RegExp]>([
    [
      'the first request',
      foldEvents(listRequestEvents(from.plan, from.facts)),
      'ends',
      /Decline ends .* shop stays in us-east-1\. To request it again: `\/dr promote shop`/,
    ],
    [
      'the first request, with a standby that is pre-warmed',
      foldEvents([...listRequestEvents(from.plan, from.facts), warmed]),
      'ends',
      /shop stays in us-east-1, and Muster restores the capacity that it changed/,
    ],
    ['a second question before anything moves', approvedOperation([asked(true)]), 'ends', /ends `promote-shop/],
    [
      'a fallback for a move that hangs',
      approvedOperation([CHECKED, called, asked(false)], from),
      'waits',
      /does not end .*waits for the failover that you approved.*Abort is no longer possible/,
    ],
    [
      'an approval that had grown too old',
      approvedOperation([CHECKED, asked(true)]),
      'pauses',
      /Decline pauses .*presses Retry.*`\/dr abort shop`/,
    ],
  ])('the dialog describes the effect of declining %s', (_, operation, means, says) => {
    expect(getDeclineEffect(operation)).toBe(means);
    expect(renderAsText(renderReasonModal('decline', operation, operation.rounds.length))).toMatch(says);
  });
});
