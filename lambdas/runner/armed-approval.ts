import { withMainEntranceOnly } from '../../core/base/config/entrances.ts';
import type { EventData } from '../../core/events/events.ts';
import { isApprovedByMuster } from '../../core/operation/armed.ts';
import { findHomeLostAgainAt } from '../../core/operation/flapping-home.ts';
import type { ApprovalRound } from '../../core/operation/folds/rounds.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { hasOnlyFailedCalls } from '../../core/operation/stall.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { observeTraffic } from '../aws/traffic.ts';
import { INTERACTIVE_LIMITS } from '../plan/limits.ts';
import { sampleHome } from '../plan/observe.ts';
import type { HomeProbe, StepDependencies } from './dependencies.ts';
import type { StepContext } from './step.ts';

type Context = Pick<StepContext, 'configuredApp' | 'operation' | 'now_ms'> & Pick<StepDependencies, 'probeHome'>;

interface ArmedObjection {
  readonly why: string;
  readonly isHomeBack?: true;
  /** True if the objection is only that home could not be checked. A later check may clear it. */
  readonly hasReadFailed?: true;
  /** Home's answer to this check, which the ledger does not have yet. */
  readonly homeAnswer?: EventData['home-observed'];
}

const probeHomeAndResolvers: HomeProbe = (app) =>
  Promise.all([sampleHome(app, INTERACTIVE_LIMITS), observeTraffic(withMainEntranceOnly(app))]);

/** As long as the watch's five checks take, which an armed promote needs in order to begin. */
const LOST_AGAIN_FOR_S = 60;

/**
 * Returns whether home's return during a failing call is over. `findExcessLossAtCall` then checks the database's loss
 * before each try. Nothing checks the loss of other data stores again, so people decide about those.
 */
const isReturnOver = (operation: Operation, now_ms: number): boolean =>
  hasOnlyFailedCalls(operation) &&
  (operation.facts.data ?? []).length === 0 &&
  secondsSince(findHomeLostAgainAt(operation), now_ms) >= LOST_AGAIN_FOR_S;

/**
 * Returns why Muster's automatic approval is no longer valid, or undefined if it is valid or people approved. Probes
 * home and the DNS resolvers again unless `wasHomeJustChecked`, so that wrong monitoring records alone cannot move a
 * database.
 */
export async function findArmedObjection(
  { configuredApp: app, operation, now_ms, probeHome = probeHomeAndResolvers }: Context,
  wasHomeJustChecked = false,
): Promise<ArmedObjection | undefined> {
  if (!isApprovedByMuster(operation)) return undefined;
  const homeBackObjection = { why: `${app.home} is no longer silent`, isHomeBack: true } as const;
  if (operation.home.answeredAt !== undefined && !isReturnOver(operation, now_ms)) return homeBackObjection;
  // An unanswered offer of the fallback leaves the approved call as it is.
  const isMereOffer = ({ askedBy, decision, isRenewal }: ApprovalRound): boolean =>
    askedBy === 'step:promote-database' && !isRenewal && decision?.outcome !== 'declined';
  if (!operation.rounds.slice(1).every(isMereOffer)) return { why: 'people were asked since Muster’s own approval' };
  if (operation.request.locksSinceRequest.length > 0) return { why: 'a person has locked the application' };
  if (wasHomeJustChecked) return undefined;
  const [homeSample, traffic] = await probeHome(app);
  if (homeSample.accessError !== undefined)
    return { why: `${app.home} cannot be checked (${homeSample.accessError})`, hasReadFailed: true };
  if (homeSample.verdict !== 'lost')
    return {
      ...homeBackObjection,
      homeAnswer: { verdict: homeSample.verdict, says: 'it answered the check before a try' },
    };
  const isRoutedToStandby = traffic.known && traffic.value.answer === 'standby' && !traffic.value.hasSilentResolver;
  return isRoutedToStandby ? undefined : { why: `not all resolvers point to ${app.standby}` };
}
