import { doesStatusPass } from '../../core/aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getOtherSide, SIDES, type Side } from '../../core/base/side.ts';
import type { EndpointAnswers } from '../../core/checks/check.ts';
import { hasFront } from '../../core/plan/health/closed.ts';
import { type ApplicationAnswer, askApplication } from '../aws/application-request.ts';
import { resolveFirstAddress } from '../aws/web.ts';

const TIMEOUT_MS = 3_000;

/** Probes the health endpoint for the hourly checks. Never rejects. */
export async function observeEndpointAnswers(app: ApplicationConfig): Promise<EndpointAnswers> {
  // Request the public name twice. The first request warms any CDN cache, so the second reveals caching.
  const [home, standby] = await Promise.all([askHealth(app, 'home'), askHealth(app, 'standby'), askHealth(app)]);
  const front = await askHealth(app);
  const answers = { home, standby, front };
  return {
    closedSides: SIDES.filter((side) => answers[side]?.isTurnedAway && !isAdmitted(answers[getOtherSide(side)])),
    statuses: { home: getStatus(home), standby: getStatus(standby) },
    unnamedPlaces: [...SIDES, 'front' as const].filter((place) => passesUnnamed(app, place, answers[place])),
    isFrontCached: front?.ok && doesStatusPass(front.value.status) ? front.value.isCached : undefined,
  };
}

/**
 * Requests the health endpoint at a side's load balancer, or at the public name if `side` is omitted. Returns undefined
 * if the name does not resolve, or Muster cannot send the request.
 */
async function askHealth(app: ApplicationConfig, side?: Side): Promise<ApplicationAnswer | undefined> {
  const { healthUrl: url, resolvers } = app.verify;
  const hostname = side === undefined ? new URL(url).hostname : app.traffic[side].target;
  const address = await resolveFirstAddress(resolvers, hostname, TIMEOUT_MS).catch(() => undefined);
  if (address === undefined) return undefined;
  const purpose = side === undefined ? 'user' : 'probe';
  const answer = await askApplication(app, { purpose, url, address, timeout_ms: TIMEOUT_MS });
  return answer.isUnsent ? undefined : answer;
}

const getStatus = (answer: ApplicationAnswer | undefined): number | undefined =>
  answer?.ok ? answer.value.status : undefined;

function passesUnnamed(app: ApplicationConfig, place: Side | 'front', answer: ApplicationAnswer | undefined): boolean {
  if (!answer?.ok || !doesStatusPass(answer.value.status)) return false;
  const { hasCdnMark, region } = answer.value;
  if (place === 'front') return hasFront(app) && region === undefined;
  // A target that is a CDN leads to whichever region has the users.
  return !hasCdnMark && region !== app[place];
}

const isAdmitted = (answer: ApplicationAnswer | undefined): boolean =>
  answer?.ok === true && !answer.isTurnedAway && !answer.value.isFence;
