import { describe, expect, test } from 'vitest';
import { checkSingleApprover } from '../../../../cli/doctor/approval-rules.ts';
import { refuse } from '../../../../core/base/refusals.ts';
import { describeSteps } from '../../../../core/flows/describe.ts';
import { formatSourceRegionDependencies } from '../../../../core/plan/assessment/needs.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import { renderApprovalModal, renderPauseDecisionModal } from '../../../../core/slack/messages/confirm.ts';
import {
  renderAllStepsModal,
  renderFactsAndFields,
  renderPlanModal,
  renderReasonModal,
} from '../../../../core/slack/messages/modals.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { renderRefusalModal } from '../../../../core/slack/messages/view.ts';
import { formatDuration, formatSlackDateTime, formatUtc, getStepTitle } from '../../../../core/wording/text.ts';
import { renderAsText } from '../../messages-text.ts';
import {
  choicesOf,
  NONCE,
  OPERATION_ID,
  OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
  type TopologyScene,
} from '../../messages-world.ts';
import { PROMOTE_STEPS } from '../../step-ids.ts';

const shop = TEAM_CONFIG.applications['shop'];
if (shop === undefined) throw new Error('no shop');
const HEALTHY: TopologyScene = {
  verdict: 'healthy',
  probes: [
    { part: 'database', what: 'database shop-east', result: 'ok', detail: 'available' },
    { part: 'controlPlane', what: 'RDS', result: 'ok', detail: '' },
  ],
  lag: { lag_ms: 12, age_s: 20 },
};

/** Returns the dialog, and what its button shows. */
const readWithAllSteps = (streams: OperationStreams, operation = streams.operation()): string =>
  [renderPlanModal(operation, TEAM_CONFIG, streams.now), renderAllStepsModal(operation, streams.now)]
    .map(renderAsText)
    .join('\n');

describe('the plan’s dialog', () => {
  test('the plan dialog can show each step with its region and AWS calls', () => {
    const streams = new OperationStreams().draft();
    const view = renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now, 'home is dark');
    expect([view.submit?.text, renderAsText(view).split(/\s+/).length < 130]).toEqual(['Request approval', true]);
    expect(renderAsText(view)).toMatch(
      /Why:.*Method:.*Data loss:.*Downtime:.*You cannot abort\* once the database starts to move.*To confirm.*\[Show all steps\]$/s,
    );
    const words = readWithAllSteps(streams);
    expect(renderAsText(renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now, '', [], true))).toContain(
      '*Steps and',
    );
    expect(words).toContain('*Move shop from us-east-1 to us-west-2? This is a REAL promote.* Nothing has started.');
    expect(words).toContain(
      '*Promote the database*, us-west-2: `rds:FailoverGlobalCluster` (with AllowDataLoss; if it is stuck or refused, people are asked about a detach) *Point of no return.*',
    );
    expect(words).toContain('`autoscaling:UpdateAutoScalingGroup`');
    expect(renderAsText(view)).toContain('Why? Your reason is recorded.: home is dark');
    expect(JSON.parse(view.private_metadata)).toEqual({ operation: OPERATION_ID });
    expect(view.callback_id).toBe('promote');
  });

  test('dialogs and approval requests warn when one person can decide alone', () => {
    const alone = {
      ...TEAM_CONFIG,
      approvals: { ...TEAM_CONFIG.approvals, promote: { ...TEAM_CONFIG.approvals.promote, people: 1 } },
    };
    const streams = requestedPromote();
    const operation = streams.operation();
    const request = { ...operation.request, terms: createTerms(alone, 'promote', 'shop'), requester: 'dora' };
    for (const [show, warning] of [
      [renderPlanModal, 'ONE PERSON DECIDES ALONE'],
      [renderApprovalModal, 'YOU DECIDE ALONE'],
      [renderRootMessage, 'ONE PERSON DECIDES ALONE'],
    ] as const) {
      expect(renderAsText(show({ ...operation, request }, TEAM_CONFIG, streams.now))).toContain(warning);
      expect(renderAsText(show(operation, TEAM_CONFIG, streams.now))).not.toContain('ALONE');
    }
    expect(checkSingleApprover(alone)).toMatchObject([
      { status: 'warn', what: expect.stringContaining('approvals.promote') },
    ]);
    expect(checkSingleApprover(TEAM_CONFIG)).toEqual([]);
  });

  test('the plan dialog mentions the pre-warm only if the requester is an approver', () => {
    const draft = new OperationStreams().draft().operation();
    const words = (requester: string) =>
      renderAsText(
        renderPlanModal({ ...draft, request: { ...draft.request, requester } }, TEAM_CONFIG, draft.request.draftedAt),
      );
    expect(words('ana')).toContain('Muster starts services in us-west-2 meanwhile');
    expect(words('dora')).not.toContain('meanwhile');
  });

  test('the plan dialog offers a choice of method only if there are several', () => {
    const radio = (scene: TopologyScene) =>
      renderPlanModal(
        new OperationStreams().draft(scene).operation(),
        TEAM_CONFIG,
        '2026-11-20T23:14:10.000Z',
      ).blocks.flatMap((block) =>
        block.type === 'input' && block.element.type === 'radio_buttons'
          ? block.element.options.map((o) => o.value)
          : [],
      );
    expect(choicesOf({}).map((c) => c.choice)).toEqual(['proposed']);
    expect(radio({})).toEqual([]);
    expect(radio(HEALTHY)).toEqual(['proposed', 'failover']);
  });

  test('the plan dialog advises against moving when only AWS APIs fail', () => {
    const parts = { controlPlane: 'lost', database: 'unknown', capacity: 'unknown' } as const;
    const streams = new OperationStreams().draft({ parts });
    const view = renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now);
    const words = readWithAllSteps(streams);
    expect(renderAsText(view)).toContain('*Muster proposes not to move.* Muster cannot tell whether users can write');
    expect(words).toContain('*Failed in us-east-1:* no AWS API answers');
    expect(words).toContain('*Still works in us-east-1:* application (');
    expect(words).toContain('*Unknown in us-east-1:* database 1:');
    expect(words).toMatch(/\*What moving would cost\*\n• \*Failover by force:\* at most .* of writes lost; downtime/);
    const [radio] = view.blocks.flatMap((block) =>
      block.type === 'input' && block.element.type === 'radio_buttons' ? [block.element] : [],
    );
    expect(radio?.options.map(({ value }) => value)).toEqual(['stay', 'proposed', 'switchover']);
    expect(radio?.initial_option?.value).toBe('stay');
    // The message and the confirmation say it too.
    const under = streams.request('it gets worse').ask();
    for (const show of [renderRootMessage, renderApprovalModal])
      expect(renderAsText(show(under.operation(), TEAM_CONFIG, under.now))).toContain('*Muster proposes not to move.*');
  });

  test('the plan dialog and the approval request say what failed and since when', () => {
    const streams = requestedPromote({ parts: { frontDoor: 'impaired' } });
    for (const show of [renderRootMessage, renderApprovalModal]) {
      const words = renderAsText(show(streams.operation(), TEAM_CONFIG, streams.now));
      expect(words).toContain('Users get errors in us-east-1 (since 23:14 UTC).');
    }
    const words = readWithAllSteps(streams);
    expect(words).toContain('*Failed in us-east-1:* users get errors, since 2026-11-20 23:14:00 UTC at the latest.');
    expect(words).toMatch(/\*Still works in us-east-1:\* database \(.*\); AWS APIs \(.*\); capacity/);
  });

  test('an updated plan dialog says that the plan changed and resets the chosen method', () => {
    const streams = new OperationStreams().draft({ ...HEALTHY });
    const before = renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now);
    streams.op('draft-seen-again', { choices: streams.operation().request.choices, isNews: true });
    const after = renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now);
    expect(renderAsText(after)).toContain('The plan has changed since you opened this dialog.');
    expect(JSON.parse(after.private_metadata)).toEqual({ operation: OPERATION_ID, shown: 1 });
    const radios = [before, after].map((view) =>
      view.blocks.flatMap((block) =>
        block.type === 'input' && block.element.type === 'radio_buttons' ? [block.block_id] : [],
      ),
    );
    expect(radios).toEqual([['method'], ['method-1']]);
  });

  test('the plan dialog shows the data loss of the alternative method', () => {
    const words = readWithAllSteps(new OperationStreams().draft({ ...HEALTHY, lag: { lag_ms: 40, age_s: 30 } }));
    expect(words).toContain('*Failover by force:* at most 1 min 31 s of writes lost');
    expect(words).toContain('*Data loss:* none: a switchover waits until us-west-2 has everything');
  });

  test('the abort dialog explains its effect and has only ids in its metadata', () => {
    const view = renderReasonModal('abort', requestedPromote().operation(), 2);
    expect(view.callback_id).toBe('reason');
    expect(JSON.parse(view.private_metadata)).toEqual({ operation: OPERATION_ID, kind: 'abort', round: 2 });
    expect(renderAsText(view)).toContain('*Abort ends');
  });

  test.each([
    ['retry', 'Retry', /Retry tries this step again\. .*the step pauses again/, []],
    [
      'skip',
      'Skip',
      /Skip moves to us-west-2 while services may still run in us-east-1\..*You are responsible for it/,
      ['reason'],
    ],
  ] as const)(
    'the %s dialog carries the pause’s nonce and says why the step is paused',
    (choice, title, says, asks) => {
      const pause = {
        step: 'fence',
        why: 'ECS <!channel> refuses',
        deadline: '2026-11-20T23:40:00.000Z',
        nonce: 'n',
      } as const;
      const operation = runningPromote()
        .op('step-paused', { ...pause, nonce: NONCE })
        .operation();
      const state = operation.steps.get('fence');
      if (state === undefined) throw new Error('it is not paused');
      const view = renderPauseDecisionModal(operation, state, choice, '2026-11-20T23:20:00.000Z');
      const { round } = operation.rounds[0] ?? {};
      expect(view.callback_id).toBe('confirm');
      expect(JSON.parse(view.private_metadata)).toEqual({
        operation: OPERATION_ID,
        kind: choice,
        round,
        step: 'fence',
        nonce: NONCE,
      });
      const words = renderAsText(view);
      expect(words).toContain(`*${title} "Fence the old region" of shop?*`);
      expect(words).toMatch(/steps\.md, section \W+fence/);
      expect(words).toMatch(/\*Paused at .* because\* ECS .*channel.* refuses/);
      expect(JSON.stringify(view)).not.toContain('<!channel>');
      expect(words).toMatch(says);
      expect(view.blocks.flatMap((block) => ('block_id' in block ? [block.block_id] : []))).toEqual(asks);
    },
  );

  test('a refusal says what happened and the next action', () => {
    const words = renderAsText(renderRefusalModal(refuse('reason-missing')));
    expect(words).toBe(
      'A reason is missing. Approvers read it, and it is recorded.\n*Next:* Write in a few words why.',
    );
  });
});

describe('the steps of a plan', () => {
  const does = (plan: Plan, id: string) => describeSteps(plan, shop).find(({ step }) => step.id === id)?.description;

  test('the plan says that a switchover is called in the source region', () => {
    const [choice] = choicesOf(HEALTHY);
    if (choice === undefined) throw new Error('no plan');
    const step = does(choice.plan, 'promote-database');
    expect(step).toMatchObject({ region: 'us-east-1', calls: ['rds:SwitchoverGlobalCluster'], isIrreversible: true });
    expect(does(choice.plan, 'fence')?.applies).toBe(false);
    expect(formatSourceRegionDependencies(choice.plan)).toContain('RDS');
  });

  test('a forced move with the strategy `stop` does not depend on the home region', () => {
    const [choice] = choicesOf();
    if (choice === undefined) throw new Error('no plan');
    const plan = { ...choice.plan, traffic: { ...choice.plan.traffic, strategy: 'stop' } } as const;
    expect(formatSourceRegionDependencies(plan)).toBeUndefined();
    expect(does(plan, 'switch-traffic')).toMatchObject({
      region: 'us-west-2',
      calls: ['s3:PutObject'],
    });
  });

  test('every plan that moves a writer has exactly one irreversible step', () => {
    for (const { plan } of [...choicesOf(), ...choicesOf(HEALTHY)]) {
      expect(
        describeSteps(plan, shop)
          .filter(({ description }) => description.applies && description.isIrreversible)
          .map(({ step }) => step.id),
      ).toEqual(['promote-database']);
    }
  });
});

describe('formatting', () => {
  test.each([
    [0, '0 s'],
    [0.04, '40 ms'],
    [20, '20 s'],
    [59.6, '1 min'],
    [200, '3 min 20 s'],
    [5_400, '1 h 30 min'],
    [183_600, '2 d 3 h'],
    [-1, 'unknown'],
    [Number.NaN, 'unknown'],
  ])('formats %s seconds as %s', (span_s, words) => {
    expect(formatDuration(span_s)).toBe(words);
  });

  test('every step has a title, and times keep UTC as fallback', () => {
    for (const step of PROMOTE_STEPS) expect(getStepTitle(step)).not.toBe(step);
    expect(formatUtc('2026-11-20T23:14:05.123Z')).toBe('2026-11-20 23:14:05 UTC');
    expect(formatSlackDateTime('2026-11-20T23:14:05.123Z')).toBe(
      '<!date^1795216445^{date_short_pretty} {time_secs}|2026-11-20 23:14:05 UTC>',
    );
    expect(formatSlackDateTime('<!channel>')).not.toContain('<');
  });
});

test('a refusal escapes a placeholder such as <application>', () => {
  const refusal = refuse('operation-missing', { command: 'abort', running: 'shop and blog' });
  expect(renderAsText(renderRefusalModal(refusal))).toContain('`/dr abort &lt;application&gt;`');
});

test('the approver reads the same line "Method" as the requester, above the confirmation', () => {
  const streams = requestedPromote();
  const [method] =
    /^• \*Method:.*$/m.exec(renderAsText(renderPlanModal(streams.operation(), TEAM_CONFIG, streams.now))) ?? [];
  const [above, below] = renderAsText(renderApprovalModal(streams.operation(), TEAM_CONFIG, streams.now)).split(
    'To confirm',
  );
  expect(above).toContain(method ?? expect.unreachable());
  expect(below).toMatch(/round 1\.$/m);
});

test('facts that would push a dialog’s field out of sight come after it', () => {
  const field = renderPlanModal(requestedPromote().operation(), TEAM_CONFIG, requestedPromote().now).blocks.find(
    ({ type }) => type === 'input',
  );
  const facts = Array.from({ length: 20 }, (_, index) => `warning ${index}`);
  const blocks = renderFactsAndFields(['Move shop?'], facts, [field ?? expect.unreachable()]);
  expect(blocks.map(({ type }) => type)).toEqual(['section', 'input', 'section']);
  expect(JSON.stringify(blocks).match(/warning \d+/g)).toEqual(facts);
});
