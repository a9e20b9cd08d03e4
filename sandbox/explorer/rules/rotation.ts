import type { Operation } from '../../../core/operation/operation.ts';
import type { Rule } from './rule.ts';

/** Muster's last look at the region that gains users is some seconds old. */
const LAST_LOOK_MS = 30_000;

/** What must hold where both regions serve. */
export const ROTATION: Readonly<Record<string, Rule>> = {
  /** No take-out or put-back leads users into a region that fails every request, or is lost. */
  'rotates-into-health': ({ stage, app, history, fail }) => ({
    onChange: ({ action, caller }) => {
      const plan = stage.findOpenOperation(app)?.plan;
      if (
        !['UpdateHealthCheck', 'UpdateEndpointGroup'].includes(action) ||
        !caller.name.endsWith('-set-rotation') ||
        plan === undefined
      )
        return undefined;
      const since_ms = stage.now_ms() - LAST_LOOK_MS;
      const isLost = !stage.serves(plan.to) && (stage.lostAt_ms.get(plan.to) ?? 0) < since_ms;
      const recentShares = history
        .filter(({ at_ms }) => at_ms >= since_ms)
        .map(({ faultShares }) => faultShares[plan.to]);
      // A fault may have ended since the history's last sample.
      if (isLost || [...recentShares, app.application.faultShare(plan.to)].every((share) => share === 1))
        fail(`the ${plan.kind} leads users to ${plan.to}, which serves no one`);
      return undefined;
    },
  }),
};

/** Returns whether a region is still taken out: a take-out has set the pin, and no put-back has succeeded since. */
export const isLeftOut = (operations: readonly Operation[]): boolean =>
  operations.findLast(({ plan, noReturn, ended }) =>
    plan.kind === 'take-out' ? noReturn !== undefined : plan.kind === 'put-back' && ended?.outcome === 'succeeded',
  )?.plan.kind === 'take-out';
