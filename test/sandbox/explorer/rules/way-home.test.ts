import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { SAMPLE_EVERY_MS } from '../../../../sandbox/explorer/rules/rule.ts';
import { WAY_HOME } from '../../../../sandbox/explorer/rules/way-home.ts';
import { MINUTE_MS, type Stage } from '../../../../sandbox/explorer/stage.ts';
import { createBareWorld, STANDBY } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const withFault = (what: string): Partial<Stage> => ({
  faults: new Map([[what, { hinders: [], end: () => undefined }]]),
});
const REBUILD = { plan: { kind: 'failback' }, steps: new Map(), rounds: [] };
const SKIPPED = { ...REBUILD, steps: new Map([['switch-traffic', { outcome: 'skipped' }]]) };

test.each([
  { name: 'a skipped switch is no excuse', open: SKIPPED, fails: true },
  {
    name: 'people must move the records that they have changed',
    open: SKIPPED,
    stage: { isChangedByHand: () => true },
  },
  { name: 'a standby without capacity is no excuse', stage: withFault('tasks-do-not-start'), fails: true },
  { name: 'users at home need no change of records', stage: withFault('records-refused'), fails: true },
  { name: 'users in the standby need one', stage: withFault('records-refused'), seen: { routedTo: STANDBY } },
  { name: 'the way home needs home’s APIs', stage: withFault('home-apis-silent') },
  { name: 'a lost home is no exit', stage: { serves: () => false } },
  { name: 'people must try what is offered', stage: { obeyedAt_ms: 0 } },
  { name: 'the way home may take 16 minutes', minutes: 16 },
  { name: 'all users must fail', seen: { failingShare: 0.9 } },
  { name: 'slow approvers do not count', open: { ...REBUILD, rounds: [{}] } },
  { name: 'a rebuild of the database that has every write is no exit', open: REBUILD, fails: true },
  { name: 'a copy of the standby’s writes may take longer', open: REBUILD, seen: { committedIn: [STANDBY] } },
])('exit-serves-users: $name', ({ stage, seen, open, minutes = 17, fails = false }) => {
  const { shop: app } = createBareWorld();
  const { hooks, failures, truth } = startRule(
    WAY_HOME['exit-serves-users'],
    { app, obeyedAt_ms: Infinity, ...stage },
    { app },
  );
  const sample = { ...truth, routedTo: app.config.home, committedIn: [], failingShare: 1, ...seen };
  for (let ms = 0; ms < minutes * MINUTE_MS; ms += SAMPLE_EVERY_MS)
    hooks.onSample?.(sample, open as unknown as Operation);
  expect(failures.length > 0).toBe(fails);
});
