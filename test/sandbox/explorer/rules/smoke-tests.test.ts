import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Posted } from '../../../../sandbox/explorer/rules/claims.ts';
import { PAGES } from '../../../../sandbox/explorer/rules/smoke-tests.ts';
import { readTruth, type Truth } from '../../../../sandbox/explorer/truth/truth.ts';
import { createBareWorld, HOME, STANDBY } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const { world, shop: app } = createBareWorld();
const truth = readTruth(world, app);
const now = new Date(truth.at_ms).toISOString();

const withBrokenPages = (...brokenPagesIn: string[]): Truth => ({ ...truth, isWell: true, brokenPagesIn });

const buildPromote = (step: string, state: object, forced = false): Operation =>
  ({
    id: 'promote',
    plan: { kind: 'promote', forced, from: HOME, to: STANDBY },
    facts: { observedAt: now },
    rounds: [],
    noReturn: { at: now },
    steps: new Map([[step, { step, startedAt: now, endedAt: now, ...state }]]),
  }) as unknown as Operation;

test.each([
  ['the target’s page is broken', [STANDBY], 'done', 1],
  ['people have skipped the question', [STANDBY], 'skipped', 0],
  ['both regions’ pages are broken', [HOME, STANDBY], 'done', 0],
  ['no page is broken', [], 'done', 0],
])('asks-before-broken-page judges a planned move if %s', (_, regions, outcome, failureCount) => {
  const scene = { app, history: [withBrokenPages(...regions)] };
  const { hooks, failures } = startRule(PAGES['asks-before-broken-page'], { app, faultSpans: [] }, scene);
  hooks.onOperationEnded?.(buildPromote('preflight', { outcome }));
  expect(failures).toHaveLength(failureCount);
});

test.each([
  [`The smoke test front fails only in ${STANDBY}`, 1],
  ['the database cannot be seen', 0],
])('no-page-holds-rescue judges the pause "%s"', (why, failureCount) => {
  const { hooks, failures } = startRule(PAGES['no-page-holds-rescue'], {});
  hooks.onSample?.({ ...truth, isDown: true }, buildPromote('fence', { status: 'paused', pause: { why } }, true));
  expect(failures).toHaveLength(failureCount);
});

test.each([
  [STANDBY, 1],
  [HOME, 0],
])('broken-page-is-named judges DONE if a page fails in %s', (region, failureCount) => {
  const move = buildPromote('verify', { outcome: 'done' });
  const posts = [{ at_ms: truth.at_ms, operation: move.id, saysNothingIsNeeded: true } as Posted];
  const scene = { app, posts, history: [withBrokenPages(region)] };
  const { hooks, failures } = startRule(PAGES['broken-page-is-named'], { listOperations: () => [move] }, scene);
  hooks.onEnd?.(truth, undefined);
  expect(failures).toHaveLength(failureCount);
});
