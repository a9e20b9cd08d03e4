import { describe, expect, test } from 'vitest';
import { withLastWriteWarning } from '../../../../core/operation/users.ts';
import { describeRecovery } from '../../../../core/plan/assessment/recovery.ts';
import { formatDecisionWarnings } from '../../../../core/slack/messages/decision.ts';
import { describePlanChange } from '../../../../core/slack/messages/plan-change.ts';
import { buildThreadUpdate } from '../../../../core/slack/messages/thread.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  chainEvents,
  eventAt,
  foldEvents,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../fixture.ts';

const by = 'muster:reconciler';
const USERS = { at: timeAt(199), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;
const SUSPECT = `${HOME} passes its health check, but a test still fails`;

const FORCED = buildPlanAndFacts('lost');

const listRecoveryEvents = (warning: { writeWarning?: string }) => [
  eventAt({ type: 'home-observed', by, data: { verdict: 'healthy', says: 'ok' } }, 200),
  eventAt({ type: 'users-observed', by, data: { ...USERS, ...warning } }, 200),
];

const buildRecovery = (warning: { writeWarning?: string }) => approvedOperation(listRecoveryEvents(warning), FORCED);

describe.each([
  ['pass', {}, 'Decline, unless you still want', `${HOME} serves users again. Decline to stay. Approve`],
  ['fail', { writeWarning: 'HTTP 500' }, `*${SUSPECT}.* Try it yourself.`, `${SUSPECT}. Approve`],
])('if home is back and its test writes %s', (_, warning, requestText, renewalText) => {
  test('the request advises staying only if they pass', () => {
    expect(formatDecisionWarnings(buildRecovery(warning), buildTestConfig(), 0).join()).toContain(requestText);
  });

  test('a renewed request advises staying only if they pass', () => {
    const move = buildRecovery(warning);
    const first = move.rounds[0] ?? expect.unreachable();
    const { plan, facts } = buildPlanAndFacts('healthy');
    const renewal = { ...first, plan, facts: { ...facts, users: { ...USERS, at: timeAt(210) } }, why: 'recovered' };

    expect(describePlanChange({ ...move, rounds: [first, renewal] }, true)?.text).toContain(renewalText);
  });
});

test('the thread advises Abort for a healthy home only if its test writes pass', () => {
  const lines = [{}, { writeWarning: 'HTTP 500' }].map((warning) => {
    const all = [...listRequestEvents(FORCED.plan, FORCED.facts), ...listRecoveryEvents(warning)];
    const events = chainEvents(`op#us-west-2#${OPERATION_ID}`, all).map(({ event }) => event);
    const published = { opSeq: all.length - 2, voteSeq: 0 };
    return buildThreadUpdate(foldEvents(all), { events, votes: [], headMac: 'h' }, published, buildTestConfig())
      .lines[0];
  });

  expect(lines).toEqual([
    expect.stringContaining('Abort if it stays healthy'),
    expect.stringContaining(`*${SUSPECT}.* Ok`),
  ]);
  expect(lines[1]).not.toContain('Abort');
});

test('the reason of a renewal does not call users served after a failed test write', () => {
  const reasons = [{}, { writeWarning: 'HTTP 500' }].map((warning) =>
    describeRecovery(
      HOME,
      withLastWriteWarning({ users: USERS, verdict: 'healthy' } as const, buildRecovery(warning)),
      getShop(),
    ),
  );

  expect(reasons).toEqual([`${HOME} serves users again`, `${HOME} passes its checks again`]);
});

test('a request for a planned move says that home has been lost since its plan', () => {
  const lost = eventAt({ type: 'region-observed', by, data: { region: HOME, isLost: true } }, 200);
  const formatWarnings = (events: (typeof lost)[]) =>
    formatDecisionWarnings(approvedOperation(events, buildPlanAndFacts('healthy')), buildTestConfig(), 0).join();

  expect(formatWarnings([lost])).toContain(`*${HOME} no longer answers.* A forced move needs a new approval.`);
  expect(formatWarnings([])).not.toContain('no longer answers');
});
