import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { mayMove } from '../../../core/base/mode.ts';
import type { Refusal } from '../../../core/base/refusals.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { doChecksPass, getChecks, isAnswerCutShort } from '../../../core/plan/health/checks.ts';
import { refuseServesHome } from '../../../core/plan/rotation.ts';
import { sanitizeWord } from '../../../core/slack/command-arguments.ts';
import { HealthObserver } from '../../plan/health-observer.ts';
import { INTERACTIVE_LIMITS, type ObservationLimits, RECHECK_LIMITS } from '../../plan/limits.ts';
import { observeStandbyPin } from '../../traffic/rotation.ts';
import type { CommandHandler } from './handler.ts';
import { showRefusal } from './respond.ts';
import { showPlan } from './show-plan.ts';

/**
 * `/dr take-out`: shows the plan that takes a region out of rotation. For home, that plan is a promote. Starts no
 * operation.
 */
export const handleTakeOut: CommandHandler<'take-out'> = async (context, command, request) => {
  const { application, region, reason } = command;
  const app = context.config.applications[application];
  if (app === undefined) throw new Error(`there is no application ${application}`);
  // Let `showPlan` refuse because of the mode. The refusals below would suggest moves that the mode forbids too.
  if (!mayMove(app)) return showPlan(context, command, request);
  if (!servesBoth(app)) return showRefusal(context, request, refuseServesHome(application, app));
  if (region === app.standby) return showPlan(context, command, request);
  const { home, standby } = app;
  if (region !== home) {
    const why =
      region === ''
        ? '`/dr take-out` needs the region to take out'
        : `${application} does not run in \`${sanitizeWord(region)}\``;
    return showRefusal(context, request, refuse('region-missing', { application, home, standby, why }));
  }
  const refusal = await checkStandbyCanTakeOver(application, app);
  return refusal === undefined
    ? showPlan(context, { name: 'promote', application, reason }, request)
    : showRefusal(context, request, refusal);
};

/** Returns a refusal if home serves and the standby does not. If home fails, the promote's own assessment decides. */
async function checkStandbyCanTakeOver(
  application: string,
  app: ApplicationConfig,
  { checkCount, home_ms }: ObservationLimits = INTERACTIVE_LIMITS,
): Promise<Refusal | undefined> {
  const health = new HealthObserver(app, { timeout_ms: home_ms, checkCount, canReadServices: true });
  const [home, standby, pin] = await Promise.all([
    health.observeRegion('home'),
    health.observeRegion('standby'),
    observeStandbyPin(app, home_ms),
  ]);
  if (!home.known || !doChecksPass(getChecks(home.value))) return undefined;
  if ([home, standby].some(isAnswerCutShort)) return checkStandbyCanTakeOver(application, app, RECHECK_LIMITS);
  const refuseLastRegion = (why: string, advice: string): Refusal =>
    refuse('last-region', { application, region: app.home, why, advice });
  if (pin?.known === true && pin.value)
    return refuseLastRegion(`${app.standby} is OUT`, `Type \`/dr put-back ${application}\` first.`);
  return standby.known && standby.value.result !== 'ok'
    ? refuseLastRegion(
        `The application fails in ${app.standby} (${standby.value.detail})`,
        `To take that one out, type \`/dr take-out ${application} ${app.standby}\`.`,
      )
    : undefined;
}
