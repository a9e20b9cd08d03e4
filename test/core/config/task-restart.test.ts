import { expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { restartsTasks } from '../../../core/config/task-restart.ts';
import { createTerms, getApprovedApp } from '../../../core/plan/terms.ts';
import { listGaps } from '../../../core/readiness/checks.ts';
import { shouldStartAfterPromotion } from '../../../core/steps/set-switches/restart.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';

function buildFile(words: readonly ShapeWord[], restartTasks?: boolean): Config {
  const config = buildShape(words);
  return { ...config, applications: { shop: { ...getShop(config), restartTasks } } };
}

const listPoolGaps = (app: ApplicationConfig) => listGaps(app).filter(({ text }) => text.includes('connection pools'));

test.each<[ShapeWord[], isRestarted: boolean, hasGap: boolean]>([
  [['aurora', 'ecs'], true, false],
  [['aurora-cluster', 'ecs', 'name'], true, false],
  [['aurora-cluster', 'ecs', 'switch'], true, false],
  [['aurora-cluster', 'ecs'], false, false],
  [['replica', 'ecs'], false, false],
  [['replica', 'ecs', 'name'], false, false],
  [['no-db', 'ecs', 'switch'], false, false],
  [['aurora', 'no-compute'], false, false],
  [['aurora', 'asg'], false, true],
  [['aurora', 'lambda'], false, true],
  [['aurora-cluster', 'eks', 'name'], false, true],
  [['aurora-cluster', 'eks'], false, false],
  [['replica', 'asg', 'name'], false, false],
])('%j restarts by default: %s; readiness names its pools: %s', (words, isRestarted, hasGap) => {
  const app = getShop(buildFile(words));
  expect([restartsTasks(app), listPoolGaps(app).length > 0]).toEqual([isRestarted, hasGap]);
  expect(shouldStartAfterPromotion(app)).toBe(false);

  for (const restartTasks of [true, false])
    expect([restartsTasks({ ...app, restartTasks }), listPoolGaps({ ...app, restartTasks })]).toEqual([
      restartTasks,
      [],
    ]);
});

test.each([undefined, true, false])('the terms store a boolean for 0.14.0, and keep `restartTasks: %s`', (value) => {
  const terms = JSON.parse(JSON.stringify(createTerms(buildFile(['aurora', 'ecs'], value), 'promote', 'shop')));
  expect([terms.app.restartTasks, getApprovedApp({ request: { terms } })?.restartTasks]).toEqual([
    value === true,
    value,
  ]);
});
