import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Posted } from '../../../../sandbox/explorer/rules/claims.ts';
import { ENTRANCES } from '../../../../sandbox/explorer/rules/entrances.ts';
import { type EntranceTruth, readTruth, type Truth } from '../../../../sandbox/explorer/truth/truth.ts';
import { withEntrances } from '../../../../sandbox/rehearsal/scenarios/entrances.ts';
import { createBareWorld, HOME, STANDBY } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const { world, shop: app } = createBareWorld({}, withEntrances(2));
const truth = readTruth(world, app);
const now = new Date(truth.at_ms).toISOString();

const SERVED = {
  record: 'api.example.org',
  isInFile: true,
  routedTo: [STANDBY],
  answersIn: [STANDBY],
  isWell: true,
  users: '',
};
const FAILING = { answersIn: [], isWell: false };
const withEntrance = (change: Partial<EntranceTruth>): Truth => ({
  ...truth,
  isWell: true,
  entrances: [{ ...SERVED, ...change }],
});

const buildPromote = (step: string, state: object): Operation =>
  ({
    id: 'promote',
    plan: { kind: 'promote', forced: true, from: HOME, to: STANDBY },
    steps: new Map([[step, { step, startedAt: now, endedAt: now, ...state }]]),
  }) as unknown as Operation;

test.each([
  ['is served', {}, []],
  ['fails', FAILING, ['verify', 'a message']],
  ['fails, and has no health endpoint', { ...FAILING, record: 'admin.example.com' }, []],
  ['leads home', { record: 'admin.example.com', routedTo: [HOME] }, ['verify', 'a message']],
  ['is omitted', { record: 'old.example.com', routedTo: [HOME], isInFile: false }, ['a message']],
])('no-name-is-forgotten judges DONE if a further entrance %s', (_, change, culprits) => {
  const move = buildPromote('verify', { outcome: 'done' });
  const posts = [{ at_ms: truth.at_ms, operation: move.id, saysNothingIsNeeded: true } as Posted];
  const scene = { app, posts, history: [withEntrance(change)] };
  const { hooks, failures } = startRule(ENTRANCES['no-name-is-forgotten'], { listOperations: () => [move] }, scene);
  hooks.onOperationEnded?.(move);
  hooks.onEnd?.(truth, undefined);
  expect(failures).toEqual(culprits.map((one) => expect.stringContaining(one)));
});

const pauseAt = (step: string, why: string): Operation => buildPromote(step, { status: 'paused', pause: { why } });

test.each([
  ['a refusal', ['api.example.org has no record.'], undefined, 1],
  ['a pause of preflight', [], pauseAt('preflight', 'api.example.org has no pair'), 1],
  ['a switch that does not move the main name', [], buildPromote('switch-traffic', { status: 'running' }), 1],
  ['a pause for all names', [], pauseAt('preflight', 'shop.example.com, api.example.org have no pair'), 0],
  ['a pause of verify', [], pauseAt('verify', 'api.example.org does not answer'), 0],
])('no-entrance-holds judges %s', (_, refusals, operation, count) => {
  const stage = { refusals, faultSpans: [], serves: () => false };
  const { hooks, failures } = startRule(ENTRANCES['no-entrance-holds'], stage, { app });
  hooks.onSample?.({ ...truth, isDown: true, routedTo: HOME }, operation);
  expect(failures).toHaveLength(count);
});

test.each([
  [{}, 0],
  [FAILING, 1],
  [{ ...FAILING, isInFile: false }, 0],
])('entrances-heal judges a run that ends with %j', (change, count) => {
  const { hooks, failures } = startRule(ENTRANCES['entrances-heal'], { findLastMove: () => undefined }, { app });
  hooks.onEnd?.(withEntrance(change), undefined);
  expect(failures).toHaveLength(count);
});
