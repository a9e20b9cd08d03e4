import type { Day } from '../../core/base/calendar.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { withManualAdvice } from '../../core/base/manual-advice.ts';
import { toEvents } from '../../core/events/events.ts';
import { hasDecidedPlacement } from '../../core/operation/intent.ts';
import { locateApplication } from '../../core/operation/location.ts';
import { areUsersPromoted } from '../../core/operation/rotation.ts';
import { foldReminders } from '../../core/reminders/fold.ts';
import {
  findLastDrillRequestTime,
  findLastMoveDay,
  findLastMoveIssue,
  findLastPassedDrill,
  findTakeOutIssue,
  formatLastRecovery,
  listFindingIssues,
  listLockIssues,
  toPinIssue,
} from '../../core/reminders/open-issues.ts';
import type { ApplicationReminders } from '../../core/reminders/round.ts';
import { filterOpenFindings, foldFindings } from '../../core/report/findings/fold.ts';
import { readCurrentPlacement } from '../evidence/placement-history.ts';
import { loadActiveLocks } from '../flows/person-locks.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { loadBackToPassedDrill } from './passed-drill.ts';

/** An application's reminder state, plus the background facts that a reminder message shows. */
export interface RehearsalHistory extends ApplicationReminders {
  readonly lastRecoveryText: string | undefined;
  readonly openFindingCount: number;
}

/** Loads an application's drill history from the ledger, however far back its last drill was. */
export async function loadRehearsalHistory(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  application: string,
  today: Day,
): Promise<RehearsalHistory> {
  const { timeZone } = config.drills;
  const app = config.applications[application];
  const [records, locks, operations, moveHistory, watched] = await Promise.all([
    ledger.read(ledger.drill(application)),
    loadActiveLocks(ledger, application),
    loadBackToPassedDrill({ config, ledger }, application),
    loadOperationsBackTo(ledger, application, hasDecidedPlacement),
    readCurrentPlacement(ledger, application),
  ]);
  const events = toEvents(records);

  const lastMoveIssue =
    app && findLastMoveIssue(application, app, moveHistory.operations, timeZone, today, watched?.placement);
  const isAway = app !== undefined && locateApplication(app, moveHistory.operations, watched?.placement) === 'standby';

  const isBusy = operations[0] !== undefined && operations[0].ended === undefined;
  const outIssue =
    findTakeOutIssue(moveHistory.operations, timeZone) ??
    (app !== undefined &&
    servesBoth(app) &&
    watched?.placement.isStandbyOut &&
    !isBusy &&
    !areUsersPromoted(moveHistory.operations)
      ? toPinIssue(application, app.standby)
      : undefined);

  return {
    application,
    lastPassedDrill: findLastPassedDrill(operations, config),
    lastDrillRequestedAt: findLastDrillRequestTime(operations, config),
    lastMoveDay: findLastMoveDay(moveHistory.operations, timeZone),
    reminders: foldReminders(events),
    openIssues: [
      ...withManualAdvice([lastMoveIssue, outIssue], application, app).filter((issue) => issue !== undefined),
      ...listLockIssues(config, application, locks, timeZone),
      ...listFindingIssues(config, events, today),
    ],
    // Drill reminders pause while an operation runs, or while the application has left home and has no standby.
    isRehearsalOnHold: lastMoveIssue !== undefined || isBusy || isAway,
    lastRecoveryText: formatLastRecovery(moveHistory.operations, app, timeZone, today),
    openFindingCount: filterOpenFindings(foldFindings(events)).length,
  };
}
