import type { FailedAdjustment } from '../../../core/aws/changes.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { capacityAct, FAILOVER, parseResource } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  castVote,
  eventAt,
  foldEvents,
  hashText,
  listRequestEvents,
  timeAt,
} from '../../core/fixture.ts';

/** Returns the time that is so many seconds after the operation's draft. */
export const timeAt_ms = (seconds: number): number => Date.parse(timeAt(seconds));
/** The plan and the facts of a promote out of a lost home. */
export const FORCED_PROMOTE = buildPlanAndFacts('lost');

type Timed = ReturnType<typeof eventAt>;

/** Builds a forced promote that was requested at second 5, followed by the events in `more`. */
export const buildOperation = (more: readonly Timed[] = [], votes: readonly Timed[] = []): Operation =>
  foldEvents([...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), ...more], votes);

/** Lists the event with which ana and bo approve the first round. */
export const approvedAt = (seconds: number): readonly Timed[] => [
  eventAt(
    {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
    },
    seconds,
  ),
];
/** The vote that `approvedAt` rests on. Ana's request counts as the other one. */
export const APPROVING_VOTES = [castVote('bo', 'approve', 59, FORCED_PROMOTE.plan)];

/** Builds the event that ends the operation with this outcome. */
export const operationEnded = (
  outcome: Extract<NewEvent, { type: 'operation-ended' }>['data']['outcome'],
  seconds: number,
): Timed => eventAt({ type: 'operation-ended', by: 'step:close', data: { outcome, why: 'so it went' } }, seconds);

/** Builds the event that ends the step `fence` with this result. Any result but `fenced` ends it as `unconfirmed`. */
export const fenceStepDone = (fence: string, seconds: number): Timed =>
  eventAt(
    {
      type: 'step-done',
      by: 'step:fence',
      data: {
        step: 'fence',
        outcome: fence === 'fenced' ? 'done' : 'unconfirmed',
        detail: fence,
        data: { fence },
      },
    },
    seconds,
  );

/** The capacity of the standby's `web` before an operation. */
export const IDLE = { min: 1, desired: 1, max: 2 };
const afterwards = { min: 4, desired: 6, max: 24 };

/** Builds the event in which `prewarm` scales up the standby's `web`. */
export const prewarmed = (seconds: number): Timed =>
  eventAt(
    {
      type: 'step-acting',
      by: 'step:prewarm',
      data: {
        step: 'prewarm',
        act: capacityAct('ecs web', 'us-west-2', [4, 6, 24]),
        change: { resource: parseResource('ecs web'), region: 'us-west-2', before: IDLE, after: afterwards },
      },
    },
    seconds,
  );

/** Builds the event in which a drill's `scale-test` scales up the standby's `web`. */
export const scaledForTest = (seconds: number): Timed =>
  eventAt(
    {
      type: 'step-acting',
      by: 'step:scale-test',
      data: {
        step: 'scale-test',
        act: capacityAct('ecs web', 'us-west-2', [3, 3, 24]),
        change: {
          resource: parseResource('ecs web'),
          region: 'us-west-2',
          before: IDLE,
          after: { min: 3, desired: 3, max: 24 },
        },
      },
    },
    seconds,
  );

/** Builds the event in which `fence` scales home's `web` to zero. */
export const homeStopped = (seconds: number): Timed =>
  eventAt(
    {
      type: 'step-acting',
      by: 'step:fence',
      data: {
        step: 'fence',
        act: capacityAct('ecs web', 'us-east-1', [0, 0, 24]),
        change: {
          resource: parseResource('ecs web'),
          region: 'us-east-1',
          before: afterwards,
          after: { min: 0, desired: 0, max: 24 },
        },
      },
    },
    seconds,
  );

/** Builds the event that precedes the call of the failover, after which no one can abort. */
export const noReturnAt = (seconds: number): Timed =>
  eventAt(
    {
      type: 'step-acting',
      by: 'step:promote-database',
      data: { step: 'promote-database', act: FAILOVER, noReturn: true },
    },
    seconds,
  );

export const undone = (left: readonly FailedAdjustment[], seconds: number): Timed =>
  eventAt({ type: 'operation-undone', by: 'step:close', data: { done: [], left } }, seconds);

export const hash = hashPlan(FORCED_PROMOTE.plan, hashText);

/** Builds a forced promote that succeeded at second 400. `fence` is the result of its step `fence`. */
export const promoted = (fence: string, more: readonly Timed[] = []): Operation =>
  buildOperation(
    [...approvedAt(60), fenceStepDone(fence, 70), noReturnAt(80), operationEnded('succeeded', 400), ...more],
    APPROVING_VOTES,
  );

/** Builds the event of ana's `/dr unfence`. */
export const fenceLiftedAt = (seconds: number, restores = true): Timed =>
  eventAt(
    { type: 'fence-lifted', by: 'ana', data: { cause: 'said-so', why: 'home is the only writer', restores } },
    seconds,
  );
