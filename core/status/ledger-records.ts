import { toLocalTime } from '../base/calendar.ts';
import type { Config } from '../base/config/schema.ts';
import { isArmingFinding } from '../checks/finding-ids.ts';
import type { LedgerEvent } from '../events/events.ts';
import { listStandbyFindings } from '../events/readiness.ts';
import { isReadinessOutdated, type VerdictRecords } from '../evidence/verdict/verdict.ts';
import type { VisitJobs } from '../jobs/standby-visit.ts';
import type { Operation } from '../operation/operation.ts';
import { findScheduledRehearsal, getNextRehearsal, type PassedDrill } from '../reminders/due.ts';
import { foldReminders } from '../reminders/fold.ts';
import { findLastPassedDrill, findLaterPipelineDrill } from '../reminders/open-issues.ts';
import { getRehearsalInterval } from '../reminders/round.ts';
import { filterOpenFindings, foldFindings } from '../report/findings/fold.ts';
import type { DrillsStatus, ReadinessStatus, WatchStatus } from './data.ts';

/** The records that a list of applications reads too. */
export interface ListRecords extends VerdictRecords {
  readonly visitJobs?: VisitJobs;
}

/**
 * The ledger records of an application's readiness, drills and watch. They are read in full only for the status of a
 * single application.
 */
export interface StatusLedgerRecords extends ListRecords {
  readonly drillEvents: readonly LedgerEvent[];
  /** The operations that may contain the last drill that passed, newest first. */
  readonly operations: readonly Operation[];
}

/**
 * Returns when the last drill was, when the next is due by the rules of reminders, and which findings are open. Pure.
 */
export function buildDrillsStatus(
  application: string,
  config: Config,
  records: StatusLedgerRecords,
  now: string,
): DrillsStatus {
  const { timeZone } = config.drills;
  const today = toLocalTime(Date.parse(now), timeZone).day;
  const reminders = foldReminders(records.drillEvents);
  const interval = getRehearsalInterval(config, application);
  const lastPassedDrill = findLastPassedDrill(records.operations, config);
  const pipelineDrill = findLaterPipelineDrill(records.operations, config);
  const nextRehearsal = getNextRehearsal(interval, lastPassedDrill, reminders, today);
  const openFindings = filterOpenFindings(foldFindings(records.drillEvents));
  return {
    today,
    passed: lastPassedDrill ? toDrillDay(lastPassedDrill) : null,
    ...(pipelineDrill && { passedInPipeline: toDrillDay(pipelineDrill) }),
    due: interval.every_days === 0 ? null : nextRehearsal.dueOn,
    planned: findScheduledRehearsal(nextRehearsal, reminders, today)?.remindOn ?? null,
    findings: openFindings.length,
    overdue: openFindings.filter(({ due }) => due !== null && due < today).length,
  };
}

const toDrillDay = ({ id, day, hasStartedNothing }: PassedDrill): NonNullable<DrillsStatus['passed']> => ({
  operation: id,
  on: day,
  ...(hasStartedNothing && { hasStartedNothing }),
});

export function buildReadinessStatus(
  { readiness, readinessCheckedAt: checkedAt }: StatusLedgerRecords,
  operations: readonly Operation[],
): ReadinessStatus {
  const findings = listStandbyFindings(readiness);
  const worst = findings.find(({ verdict }) => verdict !== 'warn') ?? findings[0];
  const armingFailure = readiness.findings.find((finding) => finding.verdict === 'fail' && isArmingFinding(finding));
  return {
    isOutdated: isReadinessOutdated(checkedAt, operations),
    lookedAt: checkedAt ?? null,
    passed: readiness.passed.length,
    findings: findings.length,
    worst: worst === undefined ? null : { verdict: worst.verdict, what: worst.what, fix: worst.fix },
    ...(armingFailure && { armingFailure: armingFailure.what }),
  };
}

export const buildWatchStatus = ({ lastAvailabilityChange: change }: StatusLedgerRecords): WatchStatus | null =>
  change === undefined
    ? null
    : {
        service: change.service,
        since: change.since,
        fails: change.fails,
      };
