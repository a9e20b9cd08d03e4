import {
  doesStatusPass,
  isEntranceRefusalStatus,
  mayLackWriter,
  omitRateLimited,
} from '../../core/aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { CONCLUSIVE_WAIT_MS, doChecksPass } from '../../core/plan/health/checks.ts';
import type { EntrancePlace } from '../../core/plan/health/entrance-health.ts';
import type { EntranceAnswer } from '../../core/watch/entrances.ts';
import { createLimiter } from '../base/limiter.ts';
import { type HealthSample, sampleHealth } from '../plan/health-requests.ts';

// Together these take at most 400 of `applicationSockets`, so no batch is cut short or waits past its deadline.
const singleChecks = createLimiter(100);
const batches = createLimiter(30);

/** Requests an entrance's `healthUrl`. Returns undefined if Muster could not send all requests, or not in time. */
export const checkEntrance = (
  entrance: ApplicationConfig,
  place: EntrancePlace,
  checkCount: number,
  startBy_ms: number,
): Promise<EntranceAnswer | undefined> =>
  (checkCount === 1 ? singleChecks : batches).run(async () => {
    if (Date.now() > startBy_ms) return undefined;
    const side = place === 'users' ? undefined : place;
    return toAnswer(await sampleHealth(entrance, side, { timeout_ms: CONCLUSIVE_WAIT_MS, checkCount }), checkCount);
  });

function toAnswer({ health, replies }: HealthSample, checkCount: number): EntranceAnswer | undefined {
  if (health.known && health.value.hasNoAddress)
    return { kind: 'fails', detail: health.value.detail, isRejected: true };
  if (replies.length < checkCount) return undefined;
  if (!health.known || health.value.result === 'fenced') return { kind: 'inconclusive', detail: '' };
  const isRejected = health.value.isRedirect === true || !mayLackWriter(health.value);
  if (replies.every(({ status = 0 }) => isEntranceRefusalStatus(status)))
    return { kind: 'refused', detail: health.value.detail, isRejected };
  const admitted = omitRateLimited(replies);
  const failed = admitted.filter(({ status = 0 }) => !doesStatusPass(status));
  const { detail } = failed[0]?.answer ?? health.value;
  if (health.value.isTurnedAway) return { kind: 'dropped', detail, isRejected };
  const doesPass = doChecksPass({ ok: admitted.length - failed.length, of: admitted.length });
  return { kind: doesPass ? 'passes' : 'fails', detail, isRejected };
}
