import type { ApplicationConfig } from '../../base/config/schema.ts';
import { getRegionPlacement } from '../placement/placement.ts';
import { toPlacement } from '../placement/to-placement.ts';
import type { Topology } from '../placement/topology.ts';
import { CUT_SHORT_CODE, isAnswerCutShort } from './checks.ts';
import { countTargetChecks } from './count-checks.ts';

/**
 * Returns whether a quick check stopped waiting for a standby that should answer, so that a second check must follow.
 * `isHomeVerdictUnconfirmed` says the same of home. Pure.
 */
export function isStandbyCutShort(app: ApplicationConfig, topology: Topology): boolean {
  const placement = toPlacement(topology, app);
  const hasUsers = placement.dns.known && placement.dns.value.includes(app.standby);
  if (hasUsers && isAnswerCutShort(getRegionPlacement(placement, app.standby).frontDoor)) return true;
  const target = countTargetChecks(app, placement, app.standby);
  return !target.known && target.code === CUT_SHORT_CODE;
}
