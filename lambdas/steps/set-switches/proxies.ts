import { FAILED_PROXY_REASONS } from '../../../core/aws/proxy-health.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { hasSwitches } from '../../../core/drivers/switches.ts';
import { isWriterMoved } from '../../../core/steps/set-switches/restart.ts';
import type { RebuildCall } from '../../data/database-client.ts';
import type { ProxyObserved } from '../../data/proxies.ts';
import type { Decision, Step, StepContext } from '../../runner/step.ts';
import { handleProxyRefusal, listRegistrations, observeProxies } from '../proxies.ts';
import { waitForEarlierStep } from './step.ts';

/** Undefined until the writer has moved. */
type Proxies = Observed<readonly ProxyObserved[]> | undefined;

const isRegistration = (action: object): action is RebuildCall =>
  (action as Partial<RebuildCall>).act?.kind === 'register-proxy';

/**
 * Extends `set-switches` to point the proxies of a deleted database at the new writer, and to wait until they reach it.
 * A read replica can be a target only after its promotion (RDS User Guide, "Quotas and limitations for RDS Proxy").
 */
export const withProxyTargets = <Own, Action extends object>(
  step: Step<Own, Action>,
): Step<{ readonly own: Own; readonly proxies: Proxies }, Action | RebuildCall> => ({
  ...(step as Step<never, never>),
  observe: async (context, previous) => {
    const [own, proxies] = await Promise.all([
      step.observe(context, previous && { ...previous, observation: previous.observation.own }),
      isWriterMoved(context.operation) ? observeProxies(context, context.operation.plan.proxies ?? []) : undefined,
    ]);
    return { own, proxies };
  },
  listEventsToRecord: ({ own }, context) => step.listEventsToRecord?.(own, context) ?? [],
  decide: ({ own, proxies }, context) => {
    const { app, operation } = context;
    if (operation.plan.proxies === undefined) return step.decide(own, context);
    if (operation.steps.get('promote-database')?.outcome === 'failed') return { do: 'stop' };

    if (!hasSwitches(app)) return decideProxies(proxies, context, true);

    const switches = step.decide(own, context);
    return combine<Action | RebuildCall>(switches, decideProxies(proxies, context, switches.do === 'done'));
  },
  perform: (action, context) => (isRegistration(action) ? action.apply() : step.perform(action, context)),
  handleRefusal: (action, failure, context) =>
    isRegistration(action) ? handleProxyRefusal(failure) : step.handleRefusal?.(action, failure, context),
});

function decideProxies(proxies: Proxies, context: StepContext, areSwitchesSet: boolean): Decision<RebuildCall> {
  if (proxies === undefined) return waitForEarlierStep('the proxy waits for the new writer');
  if (!proxies.known) return { do: 'wait', why: `the proxy cannot be seen (${proxies.why})`, hasReadFailed: true };

  const changes = listRegistrations(proxies.value, context);
  if (changes.length > 0) return { do: 'change', changes, canStall: true };

  const awaited = proxies.value.filter(({ health, leadsTo }) => leadsTo === 'database' && health !== 'AVAILABLE');
  const causes = awaited.map(({ health, name }) => `the proxy ${name} does not reach the new database (${health})`);
  const isStalled = awaited.some(({ health }) => FAILED_PROXY_REASONS.includes(health));
  const advice = isStalled ? '. Check its secret, and the security groups of both' : '';
  if (awaited.length > 0) return { do: 'wait', why: `${causes.join('; ')}${advice}`, every_s: 3, isStalled };

  // A test write through such a proxy may succeed, so no later step would notice. A Skip ends the whole step, so ask last.
  const stray = proxies.value.find(({ leadsTo }) => leadsTo === 'elsewhere');
  if (stray !== undefined && areSwitchesSet) {
    const why = `the proxy ${stray.name} points to another database, which could get users’ writes. Skip only if the application no longer uses that proxy. If nothing else uses it, remove its target with aws rds deregister-db-proxy-targets, and Muster registers the new one`;
    return { do: 'wait', why, every_s: 3, isStalled: true };
  }

  const details = proxies.value.map(
    ({ leadsTo, name }) => `the proxy ${name} ${leadsTo === 'database' ? 'reaches the new database' : 'is gone'}`,
  );
  return { do: 'done', outcome: 'done', detail: details.join('; ') };
}

/** Neither part waits for the other, because the tasks behind a switch may become healthy only through the proxy. */
function combine<Action>(switches: Decision<Action>, proxies: Decision<Action>): Decision<Action> {
  if (switches.do === 'change' && proxies.do === 'change')
    return { ...switches, changes: [...switches.changes, ...proxies.changes] };
  if (switches.do === 'done' && proxies.do === 'done')
    return { ...switches, detail: `${switches.detail}; ${proxies.detail}` };

  const isProxyToBlame = switches.do === 'wait' && proxies.do === 'wait' && proxies.isStalled === true;
  return switches.do === 'done' || proxies.do === 'change' || isProxyToBlame ? proxies : switches;
}
