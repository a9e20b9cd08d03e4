import { START_WITHOUT_WRITER_FIX } from '../../aws/capacity.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isRoutedByHand } from '../../base/config/traffic-zone.ts';
import { mayDrill, mayMove } from '../../base/mode.ts';
import type { DrillResults, StandbyHealth } from '../../events/standby-evidence.ts';
import type { StoredReason } from '../../events/verdict.ts';
import { isServedOnlyByWorkers } from '../../plan/capacity/capacity-calls.ts';
import { quoteFix } from '../../wording/block-kit.ts';
import { capitalize } from '../../wording/text.ts';
import { doDrillFailuresCount } from '../drill-results.ts';
import { adviseRepair, type FailedCheck } from './drill-advice.ts';
import { formatLookup } from './format.ts';
import { listColdServices } from './standby-health.ts';

/** Returns the failures of drills that no later drill has cleared. */
export function listDrillReasons(app: ApplicationConfig, results: DrillResults): readonly StoredReason[] {
  const { failures, unreadDrill } = results;
  if (!doDrillFailuresCount(app)) return [];
  const source = 'drill-check';
  const reasons = failures.map(
    ({ what, ...check }): StoredReason => ({
      source,
      verdict: 'fail',
      what,
      ...adviseFailure(app, { ...check, says: what }),
    }),
  );
  if (unreadDrill === undefined) return reasons;
  return [...reasons, { source, verdict: 'unknown', what: `Muster cannot read ${unreadDrill}`, ...adviseDrill(app) }];
}

type Advice = Pick<StoredReason, 'fix' | 'lookup' | 'needsDrill'>;

function adviseFailure(app: ApplicationConfig, check: FailedCheck): Advice {
  const { action, lookup, needsTasks } = adviseRepair(app, check);
  if (needsTasks && isServedOnlyByWorkers(app))
    return { fix: 'add last-drill to readiness.leaveOut, because a drill starts no workers' };
  if (needsTasks && lacksScaleOut(app)) return adviseDrill(app);

  // Smoke tests count too, because a pod that is not ready gets no request.
  const mayLackWriter =
    app.verify.needsWriter === true && (check.step === 'smoke-tests' || check.name.startsWith('start of '));
  const writerNote = mayLackWriter ? `. If the cause is the read-only database, ${START_WITHOUT_WRITER_FIX}` : '';
  return { fix: `${action}, and repeat the drill${writerNote}`, lookup, needsDrill: true };
}

/** Returns the advice for a check of the drill that has just ended, in mrkdwn. `repeatCommand` starts the next. */
export function formatDrillAdvice(app: ApplicationConfig, check: FailedCheck, repeatCommand: string): string {
  const { fix, lookup, needsDrill } = adviseFailure(app, check);
  const lookupText = lookup ? ` ${formatLookup(lookup)}` : '';
  return `${quoteFix(capitalize(fix))}.${lookupText}${needsDrill ? ` Then run ${repeatCommand}.` : ''}`;
}

const lacksScaleOut = (app: ApplicationConfig): boolean =>
  listColdServices(app).length > 0 && app.drill?.scaleOut_percent === undefined;

/** Returns how to get a drill that can see the standby serve. */
export function adviseDrill(app: ApplicationConfig, health?: StandbyHealth): Advice {
  const { drill, listener, verify } = app;
  const how = isRoutedByHand(app.traffic) ? ' by hand' : ' once you have set mode: move';
  const practise = `practise a real move${mayMove(app) ? '' : how}`;
  if (isServedOnlyByWorkers(app))
    return { fix: `${practise}, because only a move starts its workers (docs/guides/drills.md)` };
  if (health?.state === 'closed')
    return { fix: `${practise}, because no drill can reach its load balancer (docs/guides/drills.md)` };
  const { host } = new URL(verify.healthUrl);
  const hasSmokeTest = drill?.smokeTests.some((test) => test.kind === 'http' && new URL(test.url).host === host);
  const missing = [
    ...(mayDrill(app) ? [] : ['mode: drill']),
    ...(lacksScaleOut(app) ? ['drill.scaleOut_percent'] : []),
    ...(listener !== undefined && drill?.host === undefined ? ['drill.host'] : []),
    ...(verify.needsWriter === true && !hasSmokeTest ? [`a page of ${host} under drill.smokeTests`] : []),
  ];
  return missing.length === 0
    ? { fix: 'run a drill', needsDrill: true }
    : { fix: `set ${missing.join(' and ')} in muster.yaml, deploy, and run a drill` };
}
