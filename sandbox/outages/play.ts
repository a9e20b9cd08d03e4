import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import type { Pause } from '../../core/operation/folds/pauses.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { Message } from '../../simulator/slack/model.ts';
import type { Played } from '../explorer/play.ts';
import { PLAIN_ACT, PLAIN_TROUBLE, type Run } from '../explorer/run.ts';
import type { Stage } from '../explorer/stage.ts';
import { sumLost_min } from '../explorer/truth/avoided.ts';
import { isTouched, OUTAGE_MINUTES, type PastOutage } from '../world/past-outages.ts';

export const REACT_MINUTES = 5;
export const NOTICE_MINUTES = 15;

/** Which application a past outage meets, and how. */
export interface Circumstances {
  readonly application: string;
  readonly app: ApplicationConfig;
  readonly hits: Side;
  readonly isAsleep: boolean;
}

export function buildOutageRun(outage: PastOutage, { app, hits, isAsleep }: Circumstances, seed: string): Run {
  const people = isAsleep || hits === 'standby' || !isTouched(outage, app) ? 'absent' : 'approve';
  const troubles = [{ ...PLAIN_TROUBLE, what: `${hits}:${outage.name}`, lasts_min: OUTAGE_MINUTES }];
  return {
    seed,
    setup: {},
    acts: [{ ...PLAIN_ACT, notice_min: NOTICE_MINUTES, react_min: REACT_MINUTES, waitsOut: true, people, troubles }],
  };
}

/** What happened in a played outage. Times count from its start, and are null if the outage ended first. */
export interface Outcome {
  readonly paged_s: number | null;
  /** Until Muster's first new message in the channel. */
  readonly told_s: number | null;
  readonly failed_min: number;
  readonly waiting_min: number;
  /** The part of `failed_min` in which no user could write. */
  readonly down_min: number;
  /** True if every write succeeded just before the outage ended. */
  readonly isServedInOutage: boolean;
  /** True if, before any move, a health check sent users to a standby in which they could not write. */
  readonly isStandbyReadOnly: boolean;
  /** True if, for most of the time before any move, a health check had all users in a standby that served them. */
  readonly isServedByStandby: boolean;
  /** The move that succeeded or passed its point of no return. */
  readonly move: Operation | undefined;
  /** The last request, or else the last plan that people read. */
  readonly attempt: Operation | undefined;
  /** The last pause of a step during the outage. */
  readonly pause: Pause | undefined;
  /** Why people last failed to request a move. */
  readonly refusal: string | undefined;
}

export function getOutageSpan({ faultSpans: [span] }: Stage): Stage['faultSpans'][number] {
  if (span === undefined) throw new Error('the outage did not begin');
  return span;
}

/** Returns the messages that all people see without opening a thread, as they were first posted. Oldest first. */
export function listChannelPosts({ world }: Stage): { readonly at_ms: number; readonly message: Message }[] {
  const { messages, spec } = world.slack.workspace;
  return spec.channels
    .flatMap(({ id }) => messages.ever(id))
    .filter(
      ({ broadcast, ephemeralFor, thread_ts }) => ephemeralFor === undefined && (thread_ts === undefined || broadcast),
    )
    .flatMap((message) =>
      message.revisions.slice(0, 1).map((first) => ({ at_ms: first.at_ms, message: { ...message, ...first } })),
    )
    .sort((a, b) => a.at_ms - b.at_ms);
}

const roundToTenth = (value: number): number => Number(value.toFixed(1));

export function readOutcome({ stage, cost }: Played): Outcome {
  const { world, app, history } = stage;
  const span = getOutageSpan(stage);
  if (cost === undefined) throw new Error('the run did not wait for the outage to end');
  const isInOutage = (at_ms: number): boolean => span.from_ms <= at_ms && at_ms < span.to_ms;
  const findFirst_s = (times_ms: readonly number[]): number | null => {
    const first_ms = times_ms.find(isInOutage);
    return first_ms === undefined ? null : Math.round((first_ms - span.from_ms) / 1000);
  };
  const drafts = world.operationIds().flatMap((id) => world.operation(id) ?? []);
  const requested_ms = Date.parse(stage.listOperations()[0]?.request.requestedAt ?? '') || span.to_ms;
  const beforeMove = history.filter(({ at_ms }) => at_ms < requested_ms);
  const inStandby = beforeMove.filter(({ routedTo }) => routedTo === app.config.standby);
  return {
    paged_s: findFirst_s(stage.pagedAt_ms),
    told_s: findFirst_s(listChannelPosts(stage).map(({ at_ms }) => at_ms)),
    failed_min: roundToTenth(cost.lost_min),
    waiting_min: roundToTenth(cost.twinLost_min),
    down_min: roundToTenth(sumLost_min(history.filter(({ isDown }) => isDown))),
    isServedInOutage: history.findLast(({ at_ms }) => isInOutage(at_ms))?.isWell === true,
    isStandbyReadOnly: inStandby.some(({ isDown }) => isDown),
    isServedByStandby: inStandby.filter(({ isWell }) => isWell).length > beforeMove.length / 2,
    move: stage.findLastMove(app),
    attempt: stage.listOperations().at(-1) ?? drafts.findLast(({ application }) => application === app.name),
    pause: stage.pauses.findLast(({ at }) => isInOutage(Date.parse(at))),
    refusal: stage.refusals.at(-1),
  };
}
