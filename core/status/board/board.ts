import type { Config } from '../../base/config/schema.ts';
import { groupBy } from '../../base/group-by.ts';
import { countMovableMembers } from '../../config/groups.ts';
import { pickByMove } from '../../plan/assessment/next-move.ts';
import { type BoardEntry, STANDBY_CONDITIONS } from './entry.ts';
import { getStateRank, isAsBadAs } from './states.ts';
import { formatBoardVerdict } from './verdict.ts';

/** From this many, applications with the same facts share a row although they are in no group. */
const MIN_SHARED_ROW_SIZE = 3;
/** On a board that would have more rows than this, two applications share a row too. They then lose their own buttons. */
const MAX_UNCROWDED_ROWS = 3;

/** The applications that one cause affects, with one next step. */
export interface BoardRow {
  /** Worst first. Only the members of a group's operation may differ in their state. */
  readonly entries: readonly BoardEntry[];
  /** The entry whose action and operation the row shows. */
  readonly lead: BoardEntry;
  /** The group that the row's promote would move, with all its movable members. */
  readonly promotedGroup: { readonly name: string; readonly size: number } | undefined;
}

/** The overview of several applications. Slack's messages, the Home tab and the terminal all draw it. */
export interface Board {
  readonly verdict: string;
  /** Worst first. */
  readonly entries: readonly BoardEntry[];
  /** Worst first. Ready applications have no row, and while users may fail, neither has what can wait. */
  readonly rows: readonly BoardRow[];
}

/** Returns the board of all applications, or of the group `groupName`. Pure. */
export function buildBoard(unsorted: readonly BoardEntry[], config: Config, groupName?: string): Board {
  const entries = unsorted.toSorted(
    (a, b) =>
      getStateRank(a.state) - getStateRank(b.state) ||
      a.application.localeCompare(b.application, 'en', { numeric: true }),
  );
  const limit = entries.some(({ state }) => isAsBadAs(state, 'may-be-down')) ? 'running' : 'drill-due';
  const pressing = entries.filter(({ state }) => isAsBadAs(state, limit));
  const spacious = listRows(pressing, config, groupName, MIN_SHARED_ROW_SIZE);
  const rows = spacious.length > MAX_UNCROWDED_ROWS ? listRows(pressing, config, groupName, 2) : spacious;
  return { verdict: formatBoardVerdict(entries, groupName), entries, rows };
}

function listRows(
  entries: readonly BoardEntry[],
  config: Config,
  groupName: string | undefined,
  minSharedSize: number,
): readonly BoardRow[] {
  const groups = listGroupsToPromote(entries, config, groupName);
  const findGroup = (entry: BoardEntry): BoardRow['promotedGroup'] =>
    groups.find(({ movers }) => movers.includes(entry));
  const toRow = (lead: BoardEntry, members: readonly BoardEntry[]): BoardRow => ({
    entries: members,
    lead,
    promotedGroup: findGroup(lead),
  });
  const getRank = (row: BoardRow): number => Math.min(...row.entries.map(({ state }) => getStateRank(state)));

  return [...groupBy(entries, (entry) => getRowKey(entry, findGroup(entry)?.name)).values()]
    .flatMap((alike) => {
      const lead = chooseLead(alike);
      if (lead === undefined) return [];
      const isOneRow =
        alike.length >= minSharedSize || lead.state === 'drill-due' || (findGroup(lead) ?? lead.operation);
      return isOneRow ? [toRow(lead, alike)] : alike.map((entry) => toRow(entry, [entry]));
    })
    .toSorted((a, b) => getRank(a) - getRank(b) || b.entries.length - a.entries.length);
}

/** Of a group's operation, returns the member that needs people, or else the one that has come furthest. */
const chooseLead = (alike: readonly BoardEntry[]): BoardEntry | undefined =>
  alike.find(({ action }) => action !== undefined) ??
  alike.toSorted((a, b) => (b.operation?.startedStepCount ?? 0) - (a.operation?.startedStepCount ?? 0))[0];

/** Returns the groups in which several members need a promote, those with the most first. */
function listGroupsToPromote(
  entries: readonly BoardEntry[],
  config: Config,
  groupName: string | undefined,
): readonly { readonly name: string; readonly size: number; readonly movers: readonly BoardEntry[] }[] {
  const needsPromote = ({ action }: BoardEntry): boolean =>
    action !== 'request' && action !== 'runbook' && pickByMove(action, { promote: true }) === true;
  return Object.entries(config.groups ?? {})
    .filter(([name]) => groupName === undefined || name === groupName)
    .map(([name, waves]) => ({
      name,
      size: countMovableMembers(config, name),
      movers: entries.filter((entry) => needsPromote(entry) && waves.flat().includes(entry.application)),
    }))
    .filter(({ movers }) => movers.length > 1)
    .toSorted((a, b) => b.movers.length - a.movers.length);
}

/** Returns a key that is the same for the entries that may share a row. Their times may differ. */
function getRowKey(entry: BoardEntry, promotedGroup: string | undefined): string {
  const { action, application, caution, note, operation, state, target, taskDue_ms, users } = entry;
  if (state === 'drill-due') return JSON.stringify([state, action]);
  if (operation?.group !== undefined) return JSON.stringify([operation.kind, operation.group]);
  // A take-out names a region, which the picker does not ask for.
  if (operation !== undefined || action === 'take-out') return application;
  return JSON.stringify([state, users, target, note, caution, taskDue_ms === undefined, action, promotedGroup]);
}

/** Returns the part of the board that a second check has changed for the reader, or undefined if there is none. Pure. */
export function findBoardChange(before: Board, after: Board): Board | undefined {
  const hasChanged = ({ action, application, note, state, target }: BoardEntry): boolean => {
    const earlier = before.entries.find((entry) => entry.application === application);
    if (state !== earlier?.state || action !== earlier.action) return true;
    // In an outage, a note may quote a timeout that differs between two checks. So only its appearance counts there.
    if (note !== undefined && (state === 'attention' ? note !== earlier.note : earlier.note === undefined)) return true;
    const isWorse = target.side === 'Standby' && target.condition !== STANDBY_CONDITIONS.ready;
    return isWorse && target.condition !== earlier.target.condition;
  };

  const changed = after.entries.filter(hasChanged);
  if (changed.length === 0) return undefined;
  const rows = after.rows.filter((row) => row.entries.some((entry) => changed.includes(entry)));
  return { verdict: after.verdict, entries: changed, rows };
}
