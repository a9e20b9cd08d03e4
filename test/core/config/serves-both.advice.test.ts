import { expect, test } from 'vitest';
import { findServesBothObstacle } from '../../../core/config/serves-both.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';

test.each<[ShapeWord[], string | undefined]>([
  [['ecs', 'weighted'], undefined],
  [['ecs', 'weighted', 'replica'], 'database.kind: rds-replica'],
  [['ecs', 'weighted', 'cold'], 'services.0.idle.desired: 0'],
  [['ecs', 'weighted', 'table', 'one-region'], 'data.0.writes: one-region'],
  [['ecs', 'failover'], 'traffic.routing: failover'],
  [['ecs', 'stop'], 'traffic.strategy: stop'],
])('beside %j, the obstacle to `serves: both` is %s', (words, obstacle) => {
  expect(findServesBothObstacle(getShop(buildShape(words)))).toBe(obstacle);
});
