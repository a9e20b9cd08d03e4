import { expect, test } from 'vitest';
import { stepActing } from '../../lambdas/steps/fixture.ts';
import { FAILOVER } from '../acts.ts';
import { approvedOperation, buildTestConfig, buildTopology, eventAt, getShop } from '../fixture.ts';
import { buildShopStatus } from '../status-world.ts';
import { buildFailbackTopology } from '../way-home.ts';

const promote = approvedOperation([
  stepActing('promote-database', FAILOVER, 100, undefined, true),
  eventAt({ type: 'operation-ended', by: 'step:close', data: { outcome: 'succeeded', why: '' } }, 200),
  eventAt({ type: 'fence-observed', by: 'muster:reconciler', data: { fence: 'fenced', detail: '', atWork: [] } }, 300),
]);
const OBSERVED = { ...buildTestConfig(), applications: { shop: { ...getShop(), mode: 'observe' as const } } };

test('status reports the fence as abandoned once the mode is lowered to `observe`', () => {
  const scene = { topology: buildFailbackTopology(), recent: [promote] };
  expect(buildShopStatus(scene, buildTestConfig()).fence).toMatchObject({ isConfirmed: true });
  const { fence, followUps } = buildShopStatus(scene, OBSERVED);
  expect(fence).toMatchObject({ isAbandoned: true, isConfirmed: false, canEnd: false });
  expect(followUps[0]).toMatchObject({ kind: 'fence', isAbandoned: true });
});

test('status drops the fence notice after an operator moves the application home by hand', () => {
  const { fence, followUps } = buildShopStatus({ topology: buildTopology('healthy'), recent: [promote] }, OBSERVED);
  expect(fence).toBeNull();
  expect(followUps.map(({ kind }) => kind)).not.toContain('fence');
});
