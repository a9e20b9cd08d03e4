import type { Observed } from '../../core/base/observed.ts';
import { listFormerProxies } from '../../core/steps/snapshot-stale/proxies.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { type AwsCallFailure, toFailureCause, toObserved, tryCall } from '../base/errors.ts';
import { isRetryableRefusal } from '../base/retryable.ts';
import type { RebuildCall } from '../data/database-client.ts';
import { createProxyClient, type ProxyClient, type ProxyObserved } from '../data/proxies.ts';
import type { RefusalHandling, StepChange, StepContext } from '../runner/step.ts';

type Context = Pick<StepContext, 'configuredApp' | 'operation'>;

export const getTargetProxyClient = ({ configuredApp, operation }: Context): ProxyClient =>
  createProxyClient(configuredApp, operation.plan.to, getClientOptions(configuredApp, STANDARD_RETRY));

export const observeProxies = (
  context: Context,
  names: readonly string[] = listFormerProxies(context.operation),
): Promise<Observed<readonly ProxyObserved[]>> =>
  tryCall(Promise.all(names.map((name) => getTargetProxyClient(context).observe(name)))).then(toObserved);

/** Returns the calls that fill each empty proxy. One that people have deleted, or pointed elsewhere, is left alone. */
export const listRegistrations = (proxies: readonly ProxyObserved[], context: Context): StepChange<RebuildCall>[] =>
  proxies
    .filter(({ leadsTo }) => leadsTo === 'nothing')
    .map(({ name }) => {
      const { database, register } = getTargetProxyClient(context);
      const act = { kind: 'register-proxy', proxy: name, database } as const;
      return { act, action: { act, apply: () => register(name) } };
    });

/** Retries while the database or the proxy is busy. If another tool was faster, the next read shows its target. */
export function handleProxyRefusal(failure: AwsCallFailure): RefusalHandling | undefined {
  const { code } = toFailureCause(failure);
  if (!isRetryableRefusal(failure) && !/^(InvalidDBProxyState|DBProxyTargetAlreadyRegistered)/.test(code))
    return undefined;
  const words = `RDS refuses the proxy’s target for now (${code}): Muster tries again`;
  return { do: 'retry', note: { kind: 'proxy-waits', words } };
}
