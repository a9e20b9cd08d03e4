import { toLocalTime } from '../../base/calendar.ts';
import type { Config } from '../../base/config/schema.ts';
import type { LedgerEvent } from '../../engine/ledger.ts';
import type { Operation } from '../../engine/operation.ts';
import type { Readiness } from '../../engine/readiness.ts';
import { filterOpenFindings, foldFindings } from '../findings/fold.ts';
import { findPlannedDate, getNextRehearsal } from '../reminders/due.ts';
import { foldReminders } from '../reminders/fold.ts';
import { findLastPassedDrill } from '../reminders/open-issues.ts';
import { getRehearsalInterval } from '../reminders/round.ts';
import type { WatchEvents } from '../watch/availability.ts';
import type { DrillsStatus, ReadinessStatus, WatchStatus } from './data.ts';

/** The ledger's other records of an application. They are read only if the caller asked about one application. */
export interface ApplicationRecords {
  /** The events of the stream drill#. */
  readonly drills: readonly LedgerEvent[];
  /** The operations that may contain the last drill that passed, newest first. */
  readonly operations: readonly Operation[];
  readonly readiness: Readiness;
  /** When readiness was last checked. Undefined if it never was. */
  readonly readinessCheckedAt: string | undefined;
  /** The watch's last record, written before people were told. Undefined if there is none. */
  readonly watch: WatchEvents['service-changed'] | undefined;
}

/**
 * Returns when the last drill was, when the next is due by the rules of reminders, and which findings are open. Pure.
 */
export function buildDrillsStatus(
  application: string,
  config: Config,
  records: ApplicationRecords,
  now: string,
): DrillsStatus {
  const { timeZone } = config.drills;
  const today = toLocalTime(Date.parse(now), timeZone).day;
  const reminders = foldReminders(records.drills);
  const interval = getRehearsalInterval(config, application);
  const passed = findLastPassedDrill(records.operations, config);
  const nextRehearsal = getNextRehearsal(interval, passed, reminders, today);
  const openFindings = filterOpenFindings(foldFindings(records.drills));
  return {
    today,
    passed: passed === undefined ? null : { operation: passed.id, on: passed.on },
    due: interval.every_days === 0 ? null : nextRehearsal.due,
    planned: findPlannedDate(nextRehearsal, reminders, today)?.on ?? null,
    findings: openFindings.length,
    overdue: openFindings.filter(({ due }) => due !== null && due < today).length,
  };
}

export function buildReadinessStatus(
  { readiness, readinessCheckedAt }: ApplicationRecords,
  movedAt?: string,
): ReadinessStatus {
  const [worst] = readiness.findings;
  return {
    isOutdated: readinessCheckedAt !== undefined && movedAt !== undefined && readinessCheckedAt < movedAt,
    lookedAt: readinessCheckedAt ?? null,
    passed: readiness.passed.length,
    findings: readiness.findings.length,
    worst: worst === undefined ? null : { verdict: worst.verdict, what: worst.what, fix: worst.fix },
  };
}

export const buildWatchStatus = ({ watch }: ApplicationRecords): WatchStatus | null =>
  watch === undefined ? null : { service: watch.service, since: watch.since, fails: watch.fails };
