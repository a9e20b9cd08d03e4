import { expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { updateRoutingHistory } from '../../../core/evidence/placement-history.ts';
import type { Placement } from '../../../core/plan/placement/placement.ts';
import { HOME, STANDBY, timeAt } from '../fixture.ts';

function observe(at_s: number, result: 'silent' | 'ok', leadsTo: string | null = STANDBY): Placement {
  const at = timeAt(at_s);
  return {
    at,
    dns: { ...(leadsTo === null ? unknown('') : known([leadsTo])), at },
    users: { ...unknown(''), at },
    regions: { [HOME]: { frontDoor: { ...known({ result, detail: '' }), at }, services: {}, workers: {} } },
  };
}
const ROUTED = observe(0, 'ok', HOME);

test.each([
  ['never had users', false, [observe(0, 'ok')]],
  ['had users', true, [ROUTED]],
  ['was healthy without users for under ten minutes', true, [ROUTED, observe(60, 'ok'), observe(659, 'ok')]],
  ['was so for ten minutes', false, [ROUTED, observe(60, 'ok'), observe(300, 'ok', null), observe(660, 'ok')]],
  ['recovered twice', true, [ROUTED, observe(60, 'ok'), observe(120, 'silent'), observe(660, 'ok')]],
])('DNS is evidence about a lost home that %s: %s', (_, isEvidence, placements) => {
  const history = [...placements, observe(700, 'silent')].reduce(updateRoutingHistory, {});
  expect(history.routedWhileUp?.includes(HOME)).toBe(isEvidence);
});
