import { isLoadBalancerName } from '../../core/aws/alias.ts';
import { type EntranceApp, listEntranceApps } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { sampleHealth } from './health-requests.ts';

/**
 * Returns a further entrance whose target at home answers a request, whatever the status. Home is then not lost. DNS
 * is no evidence, because a broken record also leads to a home that is.
 */
export async function findEntranceAnsweringAtHome(
  app: ApplicationConfig,
  timeout_ms: number,
): Promise<string | undefined> {
  const entrances = listEntranceApps(app);
  const answers = await Promise.all(entrances.map((entrance) => doesAnswerAtHome(entrance, timeout_ms)));
  return entrances[answers.indexOf(true)]?.traffic.record;
}

async function doesAnswerAtHome(app: EntranceApp, timeout_ms: number): Promise<boolean> {
  // Without a `healthUrl`, the request goes to the name's root.
  const { replies } = await sampleHealth(app, 'home', { timeout_ms, checkCount: 1, hasOneDeadline: true });
  const isOwnBalancer = isLoadBalancerName(app.traffic.home.target);
  // Any other target may be a CDN, which answers in place of a lost origin.
  return replies.some(
    ({ answer, isCachedPass, isGatewayError, side }) =>
      answer.result !== 'silent' && (isOwnBalancer || !(isCachedPass || isGatewayError || side === 'standby')),
  );
}

/** Returns whether the entrance's target at home turns Muster away. While it serves users, that shows an allow list. */
export async function isClosedAtHome(app: EntranceApp, timeout_ms: number): Promise<boolean> {
  const { health } = await sampleHealth(app, 'home', { timeout_ms, checkCount: 1 });
  return health.known && health.value.isTurnedAway === true;
}
