import { expect, test } from 'vitest';
import { summarizeUsers } from '../../../core/plan/placement/users.ts';
import { type AlertMember, getSharingKey, isAnsweredBy } from '../../../core/watch/alert-members.ts';
import { collectWatchEvidence } from '../../../core/watch/availability.ts';
import { describeProgress } from '../../../core/watch/move-progress.ts';
import type { AvailabilityChange } from '../../../core/watch/notifications.ts';
import { formatListReply, hasNewApprovers, renderAlert } from '../../../core/watch/region-alert.ts';
import { SLACK_LIMITS } from '../../../core/wording/block-kit.ts';
import { readRowClaims } from '../../../sandbox/explorer/rules/claims.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  fenceStepDone,
  noReturnAt,
  operationEnded,
} from '../../lambdas/reconciler/operations.ts';
import { buildTestConfig, getShop, timeAt } from '../fixture.ts';
import { buttonsOf, renderAsText } from '../messages-text.ts';
import { buildPlacement, HOME } from '../placements.ts';

const [CONFIG, APP] = [buildTestConfig(), getShop()];
const DOWN: AvailabilityChange = {
  service: 'not-served',
  was: 'served',
  since: timeAt(0),
  looked: '',
  ...collectWatchEvidence(buildPlacement({ home: 'lost' }), APP, HOME),
};
const toMember = (name: string, change: Partial<AvailabilityChange> = {}): AlertMember => ({
  name,
  app: APP,
  event: { ...DOWN, ...change },
});
const toProgress = (...events: Parameters<typeof buildOperation>) =>
  describeProgress(buildOperation(...events), CONFIG, timeAt(100));
const listLabels = (...input: Parameters<typeof renderAlert>) =>
  buttonsOf(renderAlert(...input)).map(({ text }) => text.text);
const BEGUN = [...approvedAt(60), fenceStepDone('fenced', 70)];

test.each([
  ['Ana Souza has requested the move to us-west-2', toProgress(), ['Approve ...']],
  ['Moving to us-west-2', toProgress(BEGUN, APPROVING_VOTES), []],
  ['Moved to us-west-2. Muster has NOT verified', toProgress([...BEGUN, operationEnded('succeeded', 90)]), []],
  ['was declined', toProgress([operationEnded('declined', 90)]), ['Open promote ...']],
  ['was not approved in time', toProgress([operationEnded('expired', 90)]), ['Open promote ...']],
  ['was aborted', toProgress([...BEGUN, operationEnded('aborted', 90)]), ['Open promote ...']],
  [
    'has failed after its point of no return',
    toProgress([...BEGUN, noReturnAt(80), operationEnded('failed', 90)]),
    ['Open promote ...'],
  ],
])('an outage alert shows the progress of the failover: %s', (sentence, progress, labels) => {
  const members = [{ ...toMember('shop'), progress }];
  const { text } = renderAlert(CONFIG, members);
  expect(text).toContain(sentence);
  expect(text.includes('open the plan')).toBe(labels[0] === 'Open promote ...');
  expect(listLabels(CONFIG, members)).toEqual(labels);
});

test('an alert that advises against a move keeps that advice, and offers no approval', () => {
  const members = [{ ...toMember('shop', { silentTargets: [APP.standby] }), progress: toProgress() }];
  expect(renderAlert(CONFIG, members).text).toMatch(/has requested.*Do not move shop/);
  expect(listLabels(CONFIG, members)).toEqual([]);
});

test('an alert ignores moves that ended before the outage or were requested after the recovery', () => {
  const operation = buildOperation([operationEnded('declined', 90)]);
  expect(isAnsweredBy({ ...toMember('shop'), recordedAt: timeAt(0) }, operation)).toBe(true);
  expect(isAnsweredBy({ ...toMember('shop'), recordedAt: timeAt(91) }, operation)).toBe(false);
  expect(isAnsweredBy({ ...toMember('shop', { service: 'served' }), recordedAt: timeAt(0) }, operation)).toBe(false);
});

test('only outages in the same region are combined into one alert', () => {
  const changes = [{}, { isPartial: true }, { service: 'at-risk' }, { isAway: true }] as const;
  const keys = changes.map((change, index) => getSharingKey(toMember(`app${index}`, change)));
  expect(keys.map((key) => key === keys[0])).toEqual([true, true, false, false]);
});

test('a region’s alert has a row for each state, and buttons only where a move helps', () => {
  const members = [
    toMember('shop'),
    toMember('cart'),
    toMember('pay', { dataAdvice: 'There is NO STANDBY to move to.' }),
    { ...toMember('wiki', { service: 'served', fails: [] }), worstChange: DOWN },
    { ...toMember('mail'), progress: toProgress() },
    { ...toMember('auth'), progress: toProgress(BEGUN, APPROVING_VOTES) },
  ];
  const groups = { store: [['shop', 'cart']], office: [['pay', 'wiki']] };
  expect(renderAsText(renderAlert({ ...CONFIG, groups }, members))).toMatchInlineSnapshot(`
    "*Outage of 6 applications in us-east-1,* first seen at 23:14 UTC.
    <@U0ANA> <@U0BO> <@U0CHEN>
    *Down:* cart, shop
    *Failed:* users, application, RDS, ECS (web): silent
    To move them to us-west-2, open the plan. Nothing moves before people approve it.
    *Down:* mail
    *Failed:* users, application, RDS, ECS (web): silent
    *Ana Souza has requested the move to us-west-2.*
    *Down:* pay
    *Failed:* users, application, RDS, ECS (web): silent
    There is NO STANDBY to move to. \`/dr status pay\` shows both regions.
    auth: *Moving to us-west-2.*
    *Healthy again:* wiki
    [Approve mail ...]
    [Promote group store (2) ...]
    [Open promote of cart ...]
    [Open promote of shop ...]
    For one application: \`/dr status NAME\` or \`/dr promote NAME\`"
  `);
});

test.each([1, 12])('an alert about %i applications says that they are armed only while nothing holds them', (count) => {
  const app = { ...APP, armed: { veto_s: 60, maxLoss_s: 60 } };
  const render = (armedLine?: string) =>
    renderAsText(
      renderAlert(
        CONFIG,
        Array.from({ length: count }, (_, n) => ({ ...toMember(`a${n}`), app, armedLine })),
      ),
    );
  expect(render()).toContain('It is armed');
  expect(render('A hold.')).toContain('A hold.');
  expect(render('A hold.')).not.toContain('It is armed');
});

test.each([1, 100])(
  'an alert names all 100 applications in %i different states within Slack’s limits',
  (stateCount) => {
    const names = Array.from({ length: 100 }, (_, index) => `${index + 100}`.padStart(40, 'a'));
    const groups = Object.fromEntries(names.map((name, index) => [`g${index}`, [[name]]]));
    const members = names.map((name, index) => ({ ...toMember(name), armedLine: `Reason ${index % stateCount}.` }));
    const message = renderAlert({ ...CONFIG, groups }, members);
    expect(message.blocks.length).toBeLessThanOrEqual(SLACK_LIMITS.messageBlocks);
    expect(names.filter((name) => !renderAsText(message).includes(name))).toEqual([]);
  },
);

test('an application that joins a region’s alert notifies its approvers, unless they were already mentioned', () => {
  const applications = {
    shop: { ...APP, approvers: ['ana', 'bo'] },
    pay: { ...APP, approvers: ['bo', 'chen'] },
    wiki: APP,
  };
  const teams = { ...CONFIG, applications };
  expect(hasNewApprovers(teams, [toMember('pay')], [toMember('shop')])).toBe(true);
  expect(hasNewApprovers(teams, [toMember('pay')], [toMember('wiki')])).toBe(false);
  expect(formatListReply(teams, [toMember('pay')], { channel: 'C1', ts: '1.2' }, timeAt(0))).toMatch(
    /^<@U0BO> <@U0CHEN> \*Down:\* pay\./,
  );
});

test('readRowClaims extracts each application’s availability from a region-wide alert', () => {
  const toUsers = (scene: Parameters<typeof buildPlacement>[0]) => summarizeUsers(buildPlacement(scene));
  const users = toUsers({ home: 'lost' });
  const { blocks } = renderAlert(CONFIG, [
    toMember('shop', { users }),
    toMember('shop-2', { service: 'served', users: toUsers({}) }),
    { ...toMember('pay', { users }), progress: toProgress(BEGUN, APPROVING_VOTES) },
  ]);
  const read = (name: string) => readRowClaims(JSON.parse(JSON.stringify(blocks)), name)?.users?.canWrite;
  expect(['shop', 'shop-2', 'pay', 'users'].map(read)).toEqual(['none', 'all', 'none', undefined]);
});

test('a region-wide alert uses a generic headline once the original failures are no longer in the history', () => {
  const members = ['shop', 'blog'].map((name) => toMember(name, { service: 'served' }));
  expect(renderAlert(CONFIG, members).text).toMatch(/^Failed checks of 2 applications in us-east-1\. /);
});

test.each([
  [BEGUN, false],
  [[...BEGUN, operationEnded('aborted', 90)], true],
  [[...BEGUN, noReturnAt(80), operationEnded('succeeded', 90)], false],
  [[...BEGUN, noReturnAt(80), operationEnded('failed', 90)], false],
])('an alert advises no put-back that is open or in force (%#)', (events, isAdvised) => {
  const operation = buildOperation(events, APPROVING_VOTES);
  const plan = {
    ...operation.plan,
    kind: 'put-back',
    rotation: { isOut: false, region: APP.standby, healthCheckId: 'c' },
  } as const;
  const progress = describeProgress({ ...operation, plan }, CONFIG, timeAt(100));
  const member = { ...toMember('shop', { service: 'served', was: 'not-served', isStandbyOut: true }), progress };
  expect(JSON.stringify(renderAlert(CONFIG, [member])).includes('/dr put-back')).toBe(isAdvised);
});

test('an alert about an idle standby advises no promote once one is requested', () => {
  const member = toMember('shop', { service: 'at-risk', idleStandby: 'It runs 1 of 6 tasks.' });
  expect(JSON.stringify(renderAlert(CONFIG, [member]))).toContain('starts them');
  expect(JSON.stringify(renderAlert(CONFIG, [{ ...member, progress: toProgress() }]))).not.toContain('starts them');
});

test('a row that shows the move of several applications claims nothing of their users', () => {
  const users = summarizeUsers(buildPlacement({ home: 'lost' }));
  const toClaims = (progress: AlertMember['progress']) =>
    JSON.stringify(
      renderAlert(
        CONFIG,
        ['blog', 'shop'].map((name) => ({ ...toMember(name, { users }), progress })),
      ).blocks,
    );
  expect(toClaims(undefined)).toContain('canWrite');
  expect(toClaims(toProgress(BEGUN, APPROVING_VOTES))).not.toContain('canWrite');
});

test('a row of recovered applications claims only regions that hold for all of them', () => {
  const users = summarizeUsers(buildPlacement());
  const readRegions = (regions: readonly string[]) => {
    const { blocks } = renderAlert(CONFIG, [
      toMember('blog', { service: 'served', users }),
      toMember('shop', { service: 'served', users: { ...users, regions } }),
    ]);
    return readRowClaims(JSON.parse(JSON.stringify(blocks)), 'shop')?.users?.regions;
  };
  expect([readRegions([HOME]), readRegions([HOME, APP.standby])]).toEqual([[HOME], []]);
});
