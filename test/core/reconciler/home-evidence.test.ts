import { expect, test } from 'vitest';
import { findSignOfAppAtHome } from '../../../core/reconciler/home-evidence.ts';
import { APPROVING_VOTES, approvedAt, buildOperation } from '../../lambdas/reconciler/operations.ts';
import { stepDone } from '../../lambdas/steps/fixture.ts';
import { HOME, STANDBY } from '../fixture.ts';
import { AT_HOME, AWAY, buildWorkloadPlacement, type WorkloadScene } from '../placed.ts';

const early = buildOperation(approvedAt(60), APPROVING_VOTES);
const routed = buildOperation([...approvedAt(60), stepDone('switch-traffic', 300)], APPROVING_VOTES);

test.each<[WorkloadScene, string | null | undefined]>([
  [AWAY, null],
  [{ ...AT_HOME, home: 'lost' }, null],
  [{ ...AWAY, writer: HOME }, `the writer is in ${HOME}`],
  [{ ...AWAY, writer: null }, undefined],
  [{ ...AWAY, writer: 'unknown' }, undefined],
  [{ ...AWAY, home: 'apis-silent' }, undefined],
  [{ writer: 'none', users: [STANDBY] }, null],
  [{ writer: 'none', users: [HOME] }, `users are sent to ${HOME}`],
  [{ writer: 'none', users: [HOME, STANDBY] }, undefined],
  [{ writer: 'none', users: 'unknown' }, undefined],
])('after traffic has moved, the state %j gives this evidence that the application is back home: %s', (where, sign) => {
  expect(findSignOfAppAtHome(routed, buildWorkloadPlacement(where), false)).toBe(sign);
});

test('reports that home claims to be the writer although the standby claims so too', () => {
  expect(findSignOfAppAtHome(routed, buildWorkloadPlacement(AWAY), true)).toBe(`${HOME} names itself as the writer`);
});

test('without a database, a responding home may still run the application until traffic has moved', () => {
  expect(findSignOfAppAtHome(early, buildWorkloadPlacement({ writer: 'none', users: [STANDBY] }), false)).toBe(
    `${HOME} answers`,
  );
});
