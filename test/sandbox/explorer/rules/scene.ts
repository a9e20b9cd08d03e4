import type { Rule, Scene } from '../../../../sandbox/explorer/rules/rule.ts';
import type { Stage } from '../../../../sandbox/explorer/stage.ts';
import { readTruth } from '../../../../sandbox/explorer/truth/truth.ts';
import { createBareWorld } from '../../world/bare-world.ts';

const CALM: Partial<Stage> = {
  faults: new Map(),
  firstRecords: [],
  serves: () => true,
  isHindered: () => false,
  wasHindered: () => false,
  isChangedByHand: () => false,
  isMovedAway: () => false,
};

/** Starts a rule for shop in a world without Muster. Whatever the rule times has lasted for an hour. */
export function startRule(rule: Rule | undefined, stage: Partial<Stage>, more: Partial<Scene> = {}) {
  if (rule === undefined) throw new Error('there is no such rule');
  const { world, shop: app } = createBareWorld();
  const failures: string[] = [];
  const hooks = rule({
    stage: { ...CALM, ...stage } as Stage,
    world,
    app,
    setup: {},
    history: [],
    posts: [],
    neededExcuses: [],
    fail: (detail) => failures.push(detail),
    countMinutes: (holds) => (holds ? 60 : 0),
    ...more,
  });
  return { hooks, failures, world, app, truth: readTruth(world, app) };
}
