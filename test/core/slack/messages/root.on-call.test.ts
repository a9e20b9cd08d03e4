import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { renderWatchMessage } from '../../../../core/watch/watch-message.ts';
import { getShop } from '../../fixture.ts';
import { requestedPromote, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

const withGroup = { ...TEAM_CONFIG, slack: { ...TEAM_CONFIG.slack, onCallGroup: 'S0ONCALL' } };
const FIRST = /<!subteam\^S0ONCALL> <@U/;

test('a promote request mentions the on-call group before the approvers, and is otherwise unchanged', () => {
  const streams = requestedPromote();
  const message = renderRootMessage(streams.operation(), withGroup, streams.now);
  expect([message.text, JSON.stringify(message.blocks)]).toEqual([
    expect.stringMatching(FIRST),
    expect.stringMatching(FIRST),
  ]);
  const without = renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now);
  expect(JSON.stringify(message).replaceAll('<!subteam^S0ONCALL> ', '')).toBe(JSON.stringify(without));
});

test.each<[string, Partial<Plan>]>([
  ['a failback', { kind: 'failback' }],
  ['a live drill', { forced: false, drill: { isLive: true } }],
])('the request of %s does not mention the on-call group', (_, change) => {
  const streams = requestedPromote();
  const known = streams.operation();
  const plan = { ...known.plan, ...change };
  const operation: Operation = { ...known, plan, rounds: known.rounds.map((round) => ({ ...round, plan })) };
  expect(renderRootMessage(operation, withGroup, streams.now).text).toMatch(/^APPROVAL NEEDED[^<]*<@U/);
});

test('a running promote does not mention the on-call group', () => {
  const streams = runningPromote();
  expect(JSON.stringify(renderRootMessage(streams.operation(), withGroup, streams.now))).not.toContain('subteam');
});

test.each([
  ['not-served', true],
  ['at-risk', false],
  ['served', false],
] as const)('whether a `%s` alert mentions the on-call group: %s', (service, mentions) => {
  const seen = { service, was: 'served', since: '2026-11-20T23:14:00.000Z', fails: [], works: [], looked: '' } as const;
  expect(FIRST.test(renderWatchMessage(withGroup, 'shop', getShop(), seen).text)).toBe(mentions);
});
