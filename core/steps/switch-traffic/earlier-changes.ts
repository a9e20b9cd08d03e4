import { normalizeHostName } from '../../aws/alias.ts';
import {
  listNewestRecordMoves,
  type RecordSetChange,
  rebaseMoveOnCurrentHome,
  withRecordTarget,
} from '../../aws/record-moves.ts';
import { isTargetInSourceRegion, type RecordSetSummary, summarizeRecordSet } from '../../aws/record-sets.ts';
import { getTrafficOfName } from '../../base/config/entrances.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { requireZone, type ZoneTraffic } from '../../base/config/traffic-zone.ts';
import { isSuccessfulMove } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';
import { getApprovedAppOr } from '../../plan/terms.ts';
import { getTrafficRules } from '../../traffic/kinds.ts';

export const isSuccessfulReturn = (operation: Operation, { home }: ApplicationConfig): boolean =>
  isSuccessfulMove(operation) && operation.plan.to === home;

/**
 * Returns the record changes that a failback undoes. Each leads back home, even if people had pointed the name at a
 * maintenance page before the promote. An abort must restore that page, so it uses the changes as recorded. Pure.
 */
export function listChangesToUndo(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
): readonly RecordSetChange[] {
  return listChangesSinceHome(newestFirst, app).map((change) => {
    const { before } = change;
    const traffic = getTrafficOfChange(app, change);
    return before === undefined || isTargetInSourceRegion(summarizeRecordSet(before).target, traffic)
      ? change
      : { ...change, before: withRecordTarget(before, traffic.home, traffic) };
  });
}

/** Returns the application's record sets as Muster found them when it moved them away from home. Pure. */
export function listFormerRecordSets(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
): readonly RecordSetSummary[] {
  const names = getTrafficRules(app.traffic).rewrittenNames.map(normalizeHostName);
  if (names.length === 0) return [];
  return listChangesSinceHome(newestFirst, app)
    .flatMap(({ before }) => (before === undefined ? [] : summarizeRecordSet(before)))
    .filter(({ name }) => names.includes(name));
}

/**
 * Returns Muster's record set changes since the application was last at home. If muster.yaml now names another load
 * balancer for home, the sets to restore point to that one.
 */
function listChangesSinceHome(newestFirst: readonly Operation[], app: ApplicationConfig): readonly RecordSetChange[] {
  const returnIndex = newestFirst.findIndex((operation) => isSuccessfulReturn(operation, app));
  const movesAway = (returnIndex < 0 ? newestFirst : newestFirst.slice(0, returnIndex)).filter(
    ({ plan }) => plan.from === app.home,
  );
  const listRebasedChanges = (operation: Operation): readonly RecordSetChange[] =>
    listRecordSetChanges(operation).map((change) =>
      rebaseMoveOnCurrentHome(
        change,
        getTrafficOfChange(getApprovedAppOr(app, operation), change).home,
        getTrafficOfChange(app, change),
      ),
    );
  return listNewestRecordMoves(movesAway.map(listRebasedChanges));
}

const getTrafficOfChange = ({ traffic }: ApplicationConfig, { after }: RecordSetChange): ZoneTraffic =>
  getTrafficOfName(requireZone(traffic), after.Name ?? '');

/** Returns an operation's Route 53 record set changes, oldest first: the steps', then the reconciler's. */
const listRecordSetChanges = ({ steps, home }: Operation): readonly RecordSetChange[] =>
  [...[...steps.values()].flatMap(({ acts }) => acts), ...home.fenceActs].flatMap(({ change }) => change?.sets ?? []);
