import { expect, test } from 'vitest';
import type { TrafficObserved } from '../../../core/aws/topology.ts';
import { known } from '../../../core/base/observed.ts';
import { getUserAccess } from '../../../core/plan/placement.ts';
import { toRoutingPlacement } from '../../../core/plan/to-placement.ts';
import { shop } from '../fixture.ts';
import { AWAY, placed } from '../placed.ts';

test.each<[Omit<TrafficObserved, 'addresses'>, boolean]>([
  [{ answer: 'standby' }, true],
  [{ answer: 'standby', isIncomplete: true }, false],
  [{ answer: 'mixed', isPartlyElsewhere: true }, false],
])('one answer of the application speaks for all users only if the resolvers agree: %j', (seen, isKnown) => {
  const placement = placed(AWAY);
  const traffic = { ...known({ ...seen, addresses: [] }), at: placement.at };
  expect(getUserAccess({ ...placement, ...toRoutingPlacement(traffic, placement.users, shop()) }).known).toBe(isKnown);
});
