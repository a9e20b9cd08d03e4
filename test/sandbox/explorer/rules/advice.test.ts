import { expect, test } from 'vitest';
import { ADVICE } from '../../../../sandbox/explorer/rules/advice.ts';
import type { Truth } from '../../../../sandbox/explorer/truth/truth.ts';
import type { World } from '../../../../sandbox/world/world.ts';
import { startRule } from './scene.ts';

test.each([
  ['*shop serves users from us-east-1,* its home.', 1],
  ['*shop passes its health check in us-east-1,* its home.', 1],
  ['*shop passes its health check.*', 1],
  ['*shop passes its health check, but the cart fails.*', 0],
  ['*shop does not serve users.*', 0],
])('while all users fail, the status "%s" breaks %i rules', (text, count) => {
  const message = { text, blocks: [], files: [], ephemeralFor: 'U0ANA' };
  const workspace = { onChange: (listen: (change: object) => void) => listen({ kind: 'message', message }) };
  const world = { slack: { workspace } } as World;
  const history = [{ at_ms: 0, isDown: true } as Truth];

  const { failures } = startRule(ADVICE['status-is-true'], { now_ms: () => 0 }, { world, history });
  expect(failures).toHaveLength(count);
});
