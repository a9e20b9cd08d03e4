import type { FailedAdjustment } from '../../../core/aws/changes.ts';
import type { NewEvent } from '../../../core/engine/ledger/ledger.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { FAILOVER, resource, setCapacity } from '../../core/acts.ts';
import { digest, fold, later, opening, planned, timed, vote } from '../../core/fixture.ts';

export const at_ms = (seconds: number): number => Date.parse(later(seconds));
export const lost = planned('lost');

type Timed = ReturnType<typeof timed>;

/** A forced promote that was requested at second 5, with the events since. */
export const operationWith = (more: readonly Timed[] = [], votes: readonly Timed[] = []): Operation =>
  fold([...opening(lost.plan, lost.facts), ...more], votes);

export const approvedBy = (seconds: number): readonly Timed[] => [
  timed(
    {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
    },
    seconds,
  ),
];
export const approvals = [vote('bo', 'approve', 59, lost.plan)];

export const end = (
  outcome: Extract<NewEvent, { type: 'operation-ended' }>['data']['outcome'],
  seconds: number,
): Timed => timed({ type: 'operation-ended', by: 'step:close', data: { outcome, why: 'so it went' } }, seconds);

export const fenceStep = (fence: string, seconds: number): Timed =>
  timed(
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

/** The standby's `web` before an operation. */
export const IDLE = { min: 1, desired: 1, max: 2 };
const afterwards = { min: 4, desired: 6, max: 24 };

/** The standby's `web` was pre-warmed. */
export const prewarmed = (seconds: number): Timed =>
  timed(
    {
      type: 'step-acting',
      by: 'step:prewarm',
      data: {
        step: 'prewarm',
        act: setCapacity('ecs web', 'us-west-2', [4, 6, 24]),
        change: { resource: resource('ecs web'), region: 'us-west-2', before: IDLE, after: afterwards },
      },
    },
    seconds,
  );

/** A rehearsal started tasks of the standby's `web`. */
export const scaledForTest = (seconds: number): Timed =>
  timed(
    {
      type: 'step-acting',
      by: 'step:scale-test',
      data: {
        step: 'scale-test',
        act: setCapacity('ecs web', 'us-west-2', [3, 3, 24]),
        change: {
          resource: resource('ecs web'),
          region: 'us-west-2',
          before: IDLE,
          after: { min: 3, desired: 3, max: 24 },
        },
      },
    },
    seconds,
  );

/** Home's `web` was stopped. */
export const homeStopped = (seconds: number): Timed =>
  timed(
    {
      type: 'step-acting',
      by: 'step:fence',
      data: {
        step: 'fence',
        act: setCapacity('ecs web', 'us-east-1', [0, 0, 24]),
        change: {
          resource: resource('ecs web'),
          region: 'us-east-1',
          before: afterwards,
          after: { min: 0, desired: 0, max: 24 },
        },
      },
    },
    seconds,
  );

export const noReturn = (seconds: number): Timed =>
  timed(
    {
      type: 'step-acting',
      by: 'step:promote-database',
      data: { step: 'promote-database', act: FAILOVER, noReturn: true },
    },
    seconds,
  );

export const undone = (left: readonly FailedAdjustment[], seconds: number): Timed =>
  timed({ type: 'operation-undone', by: 'step:close', data: { done: [], left } }, seconds);

export const hash = hashPlan(lost.plan, digest);

/** A forced promote that succeeded at second 400, with what the fence step said of home. */
export const promoted = (fence: string, more: readonly Timed[] = []): Operation =>
  operationWith([...approvedBy(60), fenceStep(fence, 70), noReturn(80), end('succeeded', 400), ...more], approvals);

export const lifted = (seconds: number, restores = true): Timed =>
  timed(
    { type: 'fence-lifted', by: 'ana', data: { cause: 'said-so', why: 'home is the only writer', restores } },
    seconds,
  );
