import type { ApplicationConfig } from '../base/config/schema.ts';
import { findIntentHolder, isMoveUnderWay } from '../operation/intent.ts';
import { isRoutedAway, locateApplication } from '../operation/location.ts';
import type { Operation } from '../operation/operation.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { formatList } from '../wording/block-kit.ts';

/** An application that fails back before another, because it is in an earlier wave of `group`. */
export interface EarlierMember {
  readonly application: string;
  readonly group: string;
  readonly state: 'home' | 'away' | 'unknown';
}

/**
 * Returns whether an application has yet to come home. The watch's placement counts as well as the operations, because
 * Route 53 or a person can move users without an operation. Pure.
 */
export function hasYetToComeHome(
  app: ApplicationConfig,
  operationsNewestFirst: readonly Operation[],
  placement: Placement | undefined,
): boolean {
  if (locateApplication(app, operationsNewestFirst, placement) === 'standby') return true;

  const lastMove = findIntentHolder(operationsNewestFirst);
  if (lastMove !== undefined && isMoveUnderWay(lastMove)) return true;

  // Right after a failback, the watch's newest record may still show the standby.
  if (placement === undefined || placement.at < (lastMove?.ended?.at ?? '')) return false;
  return isRoutedAway(app, summarizeUsers(placement).routedTo);
}

/** Returns the advice to wait for earlier waves, without a full stop. */
export const formatWaitUntilHome = (names: readonly string[]): string =>
  `Wait until ${formatList(names, 3)} ${names.length === 1 ? 'is' : 'are'} home`;

/** Returns the warning of a failback's plan, or undefined if all earlier waves are home. Pure. */
export function formatWaveWarning(members: readonly EarlierMember[]): string | undefined {
  const awaited = members.filter(({ state }) => state !== 'home');
  if (awaited.length === 0) return undefined;

  const names = [...new Set(awaited.map(({ application }) => application))];
  const groups = [...new Set(awaited.map(({ group }) => group))];
  const verb = awaited.some(({ state }) => state === 'away') ? 'is still' : 'may still be';
  return `${formatWaitUntilHome(names)}, because an earlier wave of ${groups.length === 1 ? 'the group' : 'the groups'} ${formatList(groups, 3)} ${verb} away.`;
}
