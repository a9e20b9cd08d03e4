import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Posted } from '../../../../sandbox/explorer/rules/claims.ts';
import { WAVES } from '../../../../sandbox/explorer/rules/waves.ts';
import { MINUTE_MS, type Stage } from '../../../../sandbox/explorer/stage.ts';
import { createBareWorld, STANDBY } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const ASKED_AT = '2026-11-20T02:54:00.000Z';
const ASKED_MS = Date.parse(ASKED_AT);
const group = { id: 'failback-all-1', members: [{ operation: 'failback-shop-1' }] };
const MEMBER = {
  id: 'failback-shop-1',
  request: { group, requestedAt: ASKED_AT },
  rounds: [{ askedAt: ASKED_AT, votes: [] }],
};
const SKIPPED = { ...MEMBER, rounds: [{ votes: [{ choice: 'skip' }] }] };

test.each([
  { name: 'a writer that has left alone breaks it', fails: true },
  { name: 'both may be in one region', isTogether: true },
  { name: 'people may skip the wait', moves: [SKIPPED] },
  {
    name: 'a skip of an earlier move is no consent',
    moves: [{ ...SKIPPED, request: { requestedAt: '2026-11-20T02:00:00.000Z' } }, MEMBER],
    fails: true,
  },
  { name: 'a fault may hold one of them', stage: { faults: new Map([['rds-throttled', {}]]) } },
  { name: 'people may move one by hand', stage: { isChangedByHand: () => true } },
])('partners-stay-together: $name', ({ isTogether, moves = [MEMBER], stage, fails = false }) => {
  const { world, shop: app, blog } = createBareWorld();
  const { hooks, failures, truth } = startRule(
    WAVES['partners-stay-together'],
    { app, listOperations: () => moves, ...stage } as unknown as Stage,
    { app, world, setup: { partner: 'second-user' } },
  );
  hooks.onSample?.({ ...truth, writer: isTogether ? blog.config.home : STANDBY }, undefined);
  expect(failures).toHaveLength(fails ? 1 : 0);
});

test.each([
  { name: 'a mention of its approver is enough', text: '<@U0BO>' },
  { name: 'a mention of another team is not', text: '<@U0CHEN>', fails: true },
  { name: 'a post from before the question is not', text: '<@U0BO>', askedLater_min: 2, fails: true },
  { name: 'Slack may be down', text: '', stage: { wasHindered: () => true } },
])('wave-calls-people: $name', ({ text, askedLater_min = 0, stage = {}, fails = false }) => {
  const { world, shop: app } = createBareWorld({}, (config) => ({
    ...config,
    applications: Object.fromEntries(
      Object.entries(config.applications).map(([name, one]) => [name, { ...one, approvers: ['ana', 'bo'] }]),
    ),
  }));
  const { messages, spec } = world.slack.workspace;
  const author = { user: spec.botUserId, fromApp: true, by: 'muster-notify' };
  messages.post({ ...author, channel: world.config.slack.channel, text, blocks: [] });

  const { hooks, failures, truth } = startRule(WAVES['wave-calls-people'], stage, { app, world });
  const askedAt = new Date(ASKED_MS + askedLater_min * MINUTE_MS).toISOString();
  const member = { ...MEMBER, rounds: [{ askedAt }] } as unknown as Operation;
  hooks.onSample?.({ ...truth, at_ms: ASKED_MS + 6 * MINUTE_MS }, member);
  expect(failures).toHaveLength(fails ? 1 : 0);
});

test.each([
  { name: 'a new post announces the end', isNew: true },
  { name: 'an edit does not', isNew: false },
])('wave-calls-people: $name', ({ isNew }) => {
  const { world } = createBareWorld();
  const member = { ...MEMBER, ended: { at: ASKED_AT } } as unknown as Operation;
  const { hooks, failures, truth } = startRule(
    WAVES['wave-calls-people'],
    { listOperations: () => [member], now_ms: () => ASKED_MS + 10 * MINUTE_MS },
    {
      world: { ...world, operation: () => member },
      posts: [{ at_ms: ASKED_MS + 2_000, isInChannel: true, isNew } as Posted],
    },
  );
  hooks.onEnd?.(truth, undefined);
  expect(failures).toHaveLength(isNew ? 0 : 1);
});
