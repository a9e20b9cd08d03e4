import type { CacheConfig } from '../../../core/base/config/cache.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import { promoteCaches as definition } from '../../../core/steps/promote-caches/definition.ts';
import { type CacheObserved, createCacheClient } from '../../base/caches.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { toObserved, tryCall } from '../../base/errors.ts';
import { isRetryable } from '../../base/retryable.ts';
import type { Decision, Step, StepChange, StepContext } from '../../engine/runner/step.ts';
import { findOtherWriter } from './shared-writer.ts';

export interface CacheObservation {
  readonly cache: CacheConfig;
  readonly observed: Observed<CacheObserved>;
  /** The application that still writes to it in the region that is left. Left out if there is none. */
  readonly neededBy?: string | undefined;
}

/**
 * Makes the caches of the region that takes over the primaries of their Global Datastores. Users wait for a cache at
 * most until the limit. `verify` finds the faults that a missing cache causes.
 */
export const promoteCaches: Step<readonly CacheObservation[], CacheConfig> = {
  definition,
  limit_s: () => 5 * 60,
  delaysUsers: true,
  atLimit: 'go-on',
  observe: async (context) => {
    const { app, operation } = context;
    const client = createCacheClient(operation.plan.to, getClientOptions(app, STANDARD_RETRY));
    return Promise.all(
      (app.caches ?? []).map(async (cache) => ({
        cache,
        observed: toObserved(await tryCall(client.observe(cache))),
        neededBy: await findOtherWriter(cache.globalDatastore, context),
      })),
    );
  },
  decide: decideCaches,
  perform: (cache, { app, operation }) =>
    createCacheClient(operation.plan.to, getClientOptions(app, STANDARD_RETRY)).promote(cache),
  // While it is being changed it takes no other change (API reference, FailoverGlobalReplicationGroup).
  handleRefusal: ({ globalDatastore }, failure) =>
    isRetryable(failure) ? { do: 'retry', note: { kind: 'cache-busy', globalDatastore } } : undefined,
};

export function decideCaches(
  observations: readonly CacheObservation[],
  { operation, state }: Pick<StepContext, 'operation' | 'state'>,
): Decision<CacheConfig> {
  const { from, to } = operation.plan;
  const movable = observations.filter(({ neededBy }) => neededBy === undefined);
  const pending = movable.filter(
    ({ observed }) => !observed.known || observed.value.primary !== to || observed.value.status === 'modifying',
  );
  const changes = pending.flatMap(({ cache, observed }) =>
    observed.known && observed.value.status !== 'modifying' ? [createPromotionChange(cache, observed.value, to)] : [],
  );
  // Without a database, nothing has closed the abort yet. It would leave users with a cache that takes no writes.
  const closesAbort = getMoveRules(operation.plan).decidingStep === 'switch-traffic';
  if (changes.length > 0)
    return { do: 'change', changes: changes.map((change) => ({ ...change, ...(closesAbort && { closesAbort }) })) };
  const why = pending.map(
    ({ cache, observed }) => `${cache.globalDatastore}: ${observed.known ? observed.value.status : observed.why}`,
  );
  if (why.length > 0) return { do: 'wait', why: why.join('; ') };
  const names = movable.map(({ cache }) => cache.globalDatastore).join(', ');
  const hasActed = (state?.acts.length ?? 0) > 0;
  const unmovedNotes = observations.flatMap(({ cache, neededBy }) =>
    neededBy === undefined
      ? []
      : [`${cache.globalDatastore} stays in ${from}, where ${neededBy} writes to it: it moves with ${neededBy}`],
  );
  const detail = [...(movable.length === 0 ? [] : [`${names}: the cache in ${to} takes writes`]), ...unmovedNotes].join(
    '; ',
  );
  const outcome = unmovedNotes.length > 0 ? 'unconfirmed' : hasActed ? 'done' : 'adopted';
  return { do: 'done', outcome, detail };
}

const createPromotionChange = (
  cache: CacheConfig,
  { primary }: CacheObserved,
  to: string,
): StepChange<CacheConfig> => ({
  action: cache,
  act: { kind: 'promote-cache', globalDatastore: cache.globalDatastore, cache: cache.standby, region: to },
  change: {
    resource: { kind: 'global-datastore', name: cache.globalDatastore },
    region: to,
    before: { primary: primary ?? null },
    after: { primary: to },
  },
});
