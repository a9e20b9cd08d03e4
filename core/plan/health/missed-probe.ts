import { getApplicationAnswer, type Placement } from '../placement/placement.ts';
import { doChecksPass, getChecks } from './checks.ts';
import { isTargetHealth } from './closed.ts';

export function doesRegionPass(placement: Placement, region: string): boolean {
  const answer = region in placement.regions ? getApplicationAnswer(placement, region) : undefined;
  return answer?.known === true && doChecksPass(getChecks(answer.value));
}

/** Returns whether at most one request speaks against a region that does not pass. Target health rests on several. */
export function isSingleMiss(placement: Placement, region: string): boolean {
  const answer = getApplicationAnswer(placement, region);
  if (!answer.known) return true;
  const { ok, of } = getChecks(answer.value);
  return ok === 0 && of === 1 && !isTargetHealth(answer);
}
