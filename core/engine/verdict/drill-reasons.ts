import { START_WITHOUT_WRITER_FIX } from '../../aws/capacity.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { mayDrill, mayMove } from '../../base/mode.ts';
import { isServedOnlyByWorkers } from '../../plan/capacity/capacity-calls.ts';
import { doDrillFailuresCount } from '../drill-results.ts';
import type { DrillResults, StandbyHealth } from '../standby-evidence.ts';
import type { Reason } from './reasons.ts';
import { listColdServices } from './standby-health.ts';

/** Returns the failures of drills that no later drill has cleared. */
export function listDrillReasons(app: ApplicationConfig, { failures, unreadDrill }: DrillResults): readonly Reason[] {
  if (!doDrillFailuresCount(app)) return [];
  const source = 'drill-check';
  const advice: Advice = isServedOnlyByWorkers(app)
    ? { fix: 'add last-drill to readiness.leaveOut, because a drill starts no workers' }
    : lacksScaleOut(app)
      ? adviseDrill(app)
      : { fix: 'repair it, and repeat the drill', needsDrill: true };

  // Smoke tests count too, because a pod that is not ready gets no request.
  const startAdvice = app.verify.needsWriter === true && {
    fix: `${advice.fix}. If the cause is the read-only database, ${START_WITHOUT_WRITER_FIX}`,
  };
  const reasons = failures.map(
    ({ step, what }): Reason => ({
      source,
      verdict: 'fail',
      what,
      ...advice,
      ...((step === 'scale-test' || step === 'smoke-tests') && startAdvice),
    }),
  );
  if (unreadDrill === undefined) return reasons;
  return [...reasons, { source, verdict: 'unknown', what: `Muster cannot read ${unreadDrill}`, ...adviseDrill(app) }];
}

type Advice = Pick<Reason, 'fix' | 'needsDrill'>;

const lacksScaleOut = (app: ApplicationConfig): boolean =>
  listColdServices(app).length > 0 && app.drill?.scaleOut_percent === undefined;

/** Returns how to get a drill that can see the standby serve. */
export function adviseDrill(app: ApplicationConfig, health?: StandbyHealth): Advice {
  const { drill, listener, verify } = app;
  const practise = `practise a real move${mayMove(app) ? '' : ' once you have set mode: move'}`;
  if (isServedOnlyByWorkers(app)) return { fix: `${practise}, because only a move starts its workers` };
  if (health?.state === 'closed') return { fix: `${practise}, because no drill can reach its load balancer` };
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
