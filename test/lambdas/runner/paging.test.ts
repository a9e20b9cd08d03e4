import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { getApprovalRule } from '../../../core/approvals/rule.ts';
import type { OperationKind } from '../../../core/base/kinds.ts';
import { formatApprovalPage, PAGE_FORMATTERS } from '../../../core/slack/messages/page.ts';
import {
  findDuePage,
  type PagingDependencies,
  pageIfDue,
  resolvePagerIncident,
  wereApproversPaged,
} from '../../../lambdas/runner/paging.ts';
import { readApproval } from '../../../lambdas/steps/read-approval/step.ts';
import { requestApproval } from '../../../lambdas/steps/request-approval/step.ts';
import { buildTestConfig, castVote, eventAt, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { fakeAws, timeoutError } from '../aws.ts';
import { buildOperation, FORCED_PROMOTE, hash, operationEnded, timeAt_ms } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const rule = getApprovalRule(buildOperation());
/** People are asked at second 6. */
const minutes = (count: number): number => timeAt_ms(6 + count * 60);
const paged = (stage: number, seconds: number, round = 1) =>
  eventAt({ type: 'approval-paged', by: 'step:read-approval', data: { round, stage, stages: 2, why: 'so' } }, seconds);
const failed = (stage: number, seconds: number) =>
  eventAt({ type: 'approval-page-failed', by: 'step:read-approval', data: { round: 1, stage, error: 'no' } }, seconds);

describe('findDuePage', () => {
  test('a failed page is retried every minute until SNS accepts it', () => {
    const refused = [paged(1, 200), failed(1, 201)];
    expect(findDuePage(buildOperation(refused), rule, timeAt_ms(260))).toBeUndefined();
    expect(findDuePage(buildOperation(refused), rule, timeAt_ms(261))).toMatchObject({ stage: 1 });
    expect(findDuePage(buildOperation([...refused, failed(1, 262)]), rule, timeAt_ms(321))).toBeUndefined();
    expect(findDuePage(buildOperation([...refused, paged(1, 262)]), rule, timeAt_ms(400))).toBeUndefined();
  });

  test('approvers are paged after three and after seven minutes without a decision', () => {
    expect(findDuePage(buildOperation(), rule, minutes(3) - 1)).toBeUndefined();
    expect(findDuePage(buildOperation(), rule, minutes(3))).toMatchObject({ round: 1, stage: 1, stages: 2 });
    const once = buildOperation([paged(1, 200)]);
    expect(findDuePage(once, rule, minutes(6.9))).toBeUndefined();
    expect(findDuePage(once, rule, minutes(7))).toMatchObject({ stage: 2 });
    expect(findDuePage(buildOperation([paged(1, 200), paged(2, 430)]), rule, minutes(14))).toBeUndefined();
  });

  test('only the latest escalation stage is paged when earlier ones were missed', () => {
    expect(findDuePage(buildOperation(), rule, minutes(8))).toMatchObject({ stage: 2 });
  });

  test('no page is due for an operation that is decided or has ended', () => {
    const data = { round: 1, decision: 'declined' as const, by: ['bo'], votes: { seq: 0, mac: '' } };
    expect(
      findDuePage(buildOperation([eventAt({ type: 'approval-decided', by: 'muster', data }, 30)]), rule, minutes(8)),
    ).toBeUndefined();
    expect(findDuePage(buildOperation([operationEnded('aborted', 30)]), rule, minutes(8))).toBeUndefined();
  });

  test('approvers are paged immediately when the previous approval round expired', () => {
    const expired = { round: 1, decision: 'expired' as const, by: [], votes: { seq: 0, mac: '' } };
    const again = { round: 2, planHash: hash, deadline: timeAt(1_900), why: 'no approver answered', nonce: 'n' };
    const louder = buildOperation([
      eventAt({ type: 'approval-decided', by: 'muster', data: expired }, 910),
      eventAt({ type: 'approval-asked', by: 'step:read-approval', data: again }, 911),
    ]);
    expect(findDuePage(louder, rule, timeAt_ms(912))).toMatchObject({ round: 2, stage: 1, stages: 3 });
  });
});

test('a page lists the remaining approvers, a Slack link and the CLI alternative', () => {
  const { subject, text } = formatApprovalPage(
    buildOperation(),
    buildTestConfig(),
    'APPROVAL NEEDED',
    'no approver answered',
  );
  expect(subject).toMatch(/^[\x20-\x7e]{1,99}$/);
  expect(text).toMatch(/Bo Larsen, Chen Wei/);
  expect(text).not.toMatch(/Ana Souza,|<@|<!/);
  expect(text).toMatch(/https:\/\/slack\.com\/app_redirect\?team=T0MUSTER1&channel=C0INCIDENT/);
  expect(text).toMatch(/muster approve promote-.*docs\/on-call\/no-slack.md/);
});

describe('pageIfDue', () => {
  const page = async (
    answer: object | Error,
    { times = 1, topic = true, kind = 'promote' as OperationKind, posted = true, after_minutes = 3, channel = '' } = {},
  ) => {
    const { world, watch, listNewEvents } = await setUpReconciler([], 6 + 180, []);
    const data = { channel: channel || world.config.slack.channel, ts: '1.000000' };
    if (posted)
      await world.ledger.append(world.ledger.view(OPERATION_ID), () => ({
        type: 'message-posted',
        by: 'muster',
        data,
      }));
    const calls = fakeAws({ Publish: answer });
    const { paging: _, ...without } = world.config;
    const of = {
      ...world,
      config: topic ? world.config : without,
      getNow_ms: () => minutes(after_minutes),
      pageFormatter: PAGE_FORMATTERS,
    } as unknown as PagingDependencies;
    const [operation] = watch.operations;
    if (operation === undefined) throw new Error('there is one');
    for (let nth = 0; nth < times; nth += 1) await pageIfDue({ ...operation, plan: { ...operation.plan, kind } }, of);
    return { calls, told: listNewEvents() };
  };
  test('two concurrent functions publish only one page per escalation stage', async () => {
    const { calls, told } = await page({}, { times: 2 });
    expect(calls).toMatchObject([
      { region: 'us-west-2', input: { TopicArn: 'arn:aws:sns:us-west-2:111122223333:muster-pages' } },
    ]);
    expect(told).toMatchObject([{ type: 'approval-paged', data: { round: 1, stage: 1, stages: 2 } }]);
  });
  test('a new approval round pages again after the previous round used all its stages', async () => {
    const { world, watch, listNewEvents } = await setUpReconciler([paged(3, 500)], 600, []);
    const [operation] = watch.operations;
    const [round] = operation?.rounds ?? [];
    if (operation === undefined || round === undefined) throw new Error('there is one');
    const calls = fakeAws({ Publish: {} });
    const again = { ...operation, rounds: [round, { ...round, round: 2, lastPageStage: 0 }] };
    await pageIfDue(again, {
      ...world,
      getNow_ms: () => minutes(3),
      pageFormatter: PAGE_FORMATTERS,
    } as unknown as PagingDependencies);
    expect([calls.length, listNewEvents()]).toMatchObject([1, [{ data: { round: 2 } }]]);
  });
  test('a failed page is recorded in the ledger', async () => {
    const { told } = await page(timeoutError());
    expect(told).toMatchObject([
      { type: 'approval-paged' },
      { type: 'approval-page-failed', data: { round: 1, stage: 1, error: 'no answer' } },
    ]);
  });
  test.each([
    [{}, { type: 'approval-paged', data: { stage: 1 } }],
    [timeoutError(), { type: 'approval-page-failed', data: { stage: 1, isRetry: true } }],
  ])('retrying a failed page records only the retry’s result', async (answer, result) => {
    const { world, listNewEvents } = await setUpReconciler([paged(1, 30), failed(1, 31)], 100, []);
    const calls = fakeAws({ Publish: answer });
    const operation = buildOperation([paged(1, 30), failed(1, 31)]);
    const deps = { ...world, getNow_ms: () => timeAt_ms(100), pageFormatter: PAGE_FORMATTERS };
    await pageIfDue(operation, deps as unknown as PagingDependencies);
    expect([calls.length, listNewEvents()]).toMatchObject([1, [result]]);
  });
  test('approvers are paged immediately if the request was not posted to the channel', async () => {
    expect((await page({}, { after_minutes: 0.5 })).calls).toEqual([]);
    const { told } = await page({}, { after_minutes: 0.5, posted: false });
    expect(told).toMatchObject([{ data: { stage: 1, why: expect.any(String) } }]);
    // The requester has it alone.
    expect((await page({}, { after_minutes: 0.5, channel: 'D0ANA' })).calls).toHaveLength(1);
  });
  test('a self-test never pages anyone', async () => {
    expect((await page({}, { kind: 'self-test', posted: false })).calls).toEqual([]);
  });
  test('without the key `paging`, the page goes to Muster’s own topic', async () => {
    vi.stubEnv('MUSTER_MACHINES', 'arn:aws-cn:states:cn-north-1:444455556666:stateMachine:muster');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { calls } = await page({}, { topic: false });
    expect(calls).toMatchObject([{ input: { TopicArn: 'arn:aws-cn:sns:cn-north-1:444455556666:muster-pages' } }]);
  });
});

describe('resolving a page', () => {
  const decided = (decision: 'approved' | 'declined' | 'expired', seconds: number, round = 1) =>
    eventAt(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round, decision, by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      },
      seconds,
    );
  const asked = (round: number, seconds: number) =>
    eventAt(
      {
        type: 'approval-asked',
        by: 'step:read-approval',
        data: { round, planHash: hash, deadline: timeAt(1_900), why: 'again', nonce: 'n' },
      },
      seconds,
    );
  const cleared = async (events: Parameters<typeof buildOperation>[0], answer: object | Error = {}) => {
    const calls = fakeAws({ Publish: answer });
    await resolvePagerIncident(buildOperation(events), {
      config: buildTestConfig(),
      pageFormatter: PAGE_FORMATTERS,
    } as PagingDependencies);
    return calls.map(({ input }) => input);
  };

  test('the OK notification names the operation and its approvers', async () => {
    const [sent] = await cleared([paged(1, 200), decided('approved', 300)]);
    const { default: text = '', https = '' } = JSON.parse(String(sent?.['Message'])) as Record<string, string>;
    expect(sent?.['Subject']).toMatch(/^OK: .*shop/);
    expect(text).toMatch(/Ana Souza.*Bo Larsen/);
    expect(JSON.parse(https)).toMatchObject({ AlarmName: buildOperation().id, NewStateValue: 'OK' });
  });
  test('an OK notification is sent only if a page is still open', async () => {
    expect(await cleared([decided('approved', 30)])).toEqual([]);
    const unanswered = [paged(1, 200), decided('expired', 910), asked(2, 911)];
    expect(wereApproversPaged(buildOperation([...unanswered, decided('declined', 950, 2)]))).toBe(true);
    const renewed = [paged(1, 200), decided('approved', 300), asked(2, 911), decided('approved', 950, 2)];
    expect(wereApproversPaged(buildOperation(renewed))).toBe(false);
  });
  test('an SNS timeout on the OK notification does not fail the approval', async () => {
    vi.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(await cleared([paged(1, 200), decided('approved', 300)], timeoutError())).toHaveLength(1);
  });
});

describe('pages sent by approval steps', () => {
  const decided = (...by: readonly string[]) =>
    eventAt(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 1, decision: 'approved', by, votes: { seq: 0, mac: '' } },
      },
      205,
    );
  /** Lambda freezes a function as soon as its answer is there, and a page that is under way with it. */
  const sentBy = async (
    step: typeof readApproval,
    events: Parameters<typeof setUpReconciler>[0],
    votes = events.slice(0, 0),
  ) => {
    const { world } = await setUpReconciler(events, 6 + 200, votes);
    const now_ms = world.now_ms;
    const sent: string[] = [];
    fakeAws({
      Publish: async ({ Message }: { Message: string }) => {
        await new Promise((resolve) => setTimeout(resolve, 30));
        const { AlarmName, NewStateValue } = JSON.parse(JSON.parse(Message).https);
        sent.push(`${NewStateValue} ${AlarmName}`);
        return {};
      },
    });
    await step({ operation: OPERATION_ID, token: 't' } as Parameters<typeof readApproval>[0], {
      ...world,
      getNow_ms: () => now_ms,
      createNonce: () => 'n',
      pageFormatter: PAGE_FORMATTERS,
    });
    return sent;
  };
  test('an approval step sends a due page before it returns', async () => {
    expect(await sentBy(readApproval, [])).toEqual([`ALARM ${OPERATION_ID}`]);
    expect(await sentBy(requestApproval, [])).toEqual([`ALARM ${OPERATION_ID}`]);
  });
  test('an approval step sends the OK notification before it returns', async () => {
    expect(await sentBy(readApproval, [paged(1, 200), decided('ana', 'bo')])).toEqual([`OK ${OPERATION_ID}`]);
  });
  test('an approval step pages about a single-person approval before it returns', async () => {
    const votes = [castVote('bo', 'approve-alone', 204, FORCED_PROMOTE.plan, { reason: 'no one answers' })];
    expect(await sentBy(readApproval, [decided('bo')], votes)).toEqual([`ALARM ${OPERATION_ID}-alone`]);
  });
});
