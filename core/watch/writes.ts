import { formatLeadsTo } from '../drivers/switch-state.ts';
import type { Probe } from '../plan/placement/home.ts';
import { listStraySwitches, listWriteRegions, type Placement } from '../plan/placement/placement.ts';
import { getPossibleUserAccess, WRITE_DOUBT_CODE } from '../plan/placement/user-access.ts';
import { findFailedChecks } from './failed-checks.ts';

/**
 * Returns probes for a failed test write, and for misdirected `switches` entries that may explain it. Empty while
 * writes succeed: only the readiness check then reports such a switch.
 */
export function listTestWriteProbes(placement: Placement): readonly Probe[] {
  const { write } = placement;
  if (write?.known === true && write.value.isAccepted) return [];
  const toFailure = (what: string, detail: string): Probe => ({ part: 'database', what, result: 'failing', detail });
  return [
    ...(placement.writeWarning === undefined ? [] : [toFailure('test write', placement.writeWarning)]),
    ...(write?.known === true ? [toFailure('test write', write.value.detail)] : []),
    ...listStraySwitches(placement).map((stray) =>
      toFailure(`switch ${stray.name}`, `points to ${formatLeadsTo(stray)}`),
    ),
  ];
}

/**
 * Returns advice for when the health endpoint passes but writes fail or are in doubt, with no sign that a move would
 * help.
 */
export function findWriteAdvice(placement: Placement, intendedRegion: string): string | undefined {
  const { write } = placement;
  // Failed health checks explain a failed write, and a move may cure them.
  if (placement.writeWarning !== undefined && findFailedChecks(placement, intendedRegion) === undefined)
    return 'Try a write yourself. If it fails, read the application’s log before you move anything. If it works, repair `verify.writeUrl`.';
  const access = getPossibleUserAccess(placement);
  const isInDoubt = !access.known && access.code === WRITE_DOUBT_CODE;
  if (!isInDoubt && (write?.known !== true || write.value.isAccepted)) return undefined;
  const names = listStraySwitches(placement).map(({ name }) => name);
  const region = listWriteRegions(placement).join();
  if (names.length > 0 && region === intendedRegion)
    return `Set the switch ${names.join(' and ')} to ${region} again, and stop the tool that changed it, such as an apply of your infrastructure code.`;
  return isInDoubt ? 'Try a write yourself before you move anything.' : undefined;
}
