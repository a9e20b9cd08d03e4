import { hasFront } from '../aws/front.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { listBalancedServicesIdleAtZero } from '../plan/capacity/idle-services.ts';
import { ENTRANCE_PLACES, type EntranceHealth, type EntrancePlace } from '../plan/health/entrance-health.ts';

export interface EntranceAnswer {
  /**
   * `refused`: a status that may be meant for Muster alone (`isEntranceRefusalStatus`). `dropped`: no connection.
   * `inconclusive`: a fence or the other region answered.
   */
  readonly kind: 'passes' | 'fails' | 'refused' | 'dropped' | 'inconclusive';
  readonly detail: string;
  /** True if no missing writer explains the failure. */
  readonly isRejected?: boolean;
}

export type EntranceAnswers = Readonly<Partial<Record<EntrancePlace, EntranceAnswer | undefined>>>;

/** What the run observed of the main entrance. */
interface Situation {
  readonly at: string;
  readonly isDown: boolean;
  readonly isAtHome: boolean;
}

type Evaluation = Pick<EntranceHealth, 'state' | 'detail'>;

const CLOSED: Evaluation = { state: 'unseen', detail: 'it is closed to Muster' };

/** Returns an entrance's health after one run. An answer that proves nothing keeps the last state. Pure. */
export function updateEntrance(
  entrance: ApplicationConfig,
  answers: EntranceAnswers,
  earlier: readonly EntranceHealth[],
  { at, isAtHome, isDown }: Situation,
): readonly EntranceHealth[] {
  const evaluate = (place: EntrancePlace, last: EntranceHealth | undefined): Evaluation | undefined => {
    const answer = answers[place];
    if (answer?.kind === 'passes') return { state: 'passes', detail: answer.detail };
    // An outage has its own alert, and the standby may then fail only because the writer at home does.
    if (answer === undefined || answer.kind === 'inconclusive' || isDown) return undefined;
    // Once the standby has the users, both requests go to the same load balancer.
    if (place === 'users') return evaluatePublicFailure(answer, isAtHome ? answers.standby : undefined, last);
    return isAtHome ? evaluateStandbyFailure(answer, answers.users, last?.hasPassed === true, entrance) : undefined;
  };
  return ENTRANCE_PLACES.flatMap((place) => {
    const last = earlier.find((one) => one.place === place);
    const next = evaluate(place, last);
    if (next === undefined || next.state === last?.state) return last ?? [];
    const { hasPassed = false, isReported = false } = last ?? {};
    const subject = { record: entrance.traffic.record, url: entrance.verify.healthUrl, place };
    return { ...subject, ...next, since: at, hasPassed: hasPassed || next.state === 'passes', isReported };
  });
}

function evaluatePublicFailure(
  { kind, detail }: EntranceAnswer,
  standby: EntranceAnswer | undefined,
  last: EntranceHealth | undefined,
): Evaluation {
  const mayHaveAllowList = standby === undefined ? last?.state === 'unseen' : standby.kind === 'dropped';
  if (kind === 'refused' || (kind === 'dropped' && mayHaveAllowList)) return CLOSED;
  return last?.hasPassed ? { state: 'fails', detail } : { state: 'unseen', detail: `it has never passed (${detail})` };
}

function evaluateStandbyFailure(
  { kind, detail, isRejected }: EntranceAnswer,
  users: EntranceAnswer | undefined,
  hasPassed: boolean,
  app: ApplicationConfig,
): Evaluation | undefined {
  if (listBalancedServicesIdleAtZero(app).length > 0) return { state: 'unseen', detail: 'its service may be idle' };
  // Without a front, a pass at the public name shows that home admits Muster. Teams close both regions alike.
  const shouldAdmit = hasPassed || (users?.kind === 'passes' && !hasFront(app));
  if (kind !== 'fails' && (!shouldAdmit || users?.kind === kind)) return CLOSED;
  if (app.verify.needsWriter === true && !isRejected) return { state: 'unseen', detail: 'it may need the writer' };
  return hasPassed || users?.kind === 'passes' ? { state: 'fails', detail } : undefined;
}
