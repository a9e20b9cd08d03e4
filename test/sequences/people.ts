import type { VoteChoice } from '../../core/events/events.ts';
import type { ApprovalRound } from '../../core/operation/folds/rounds.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { Plan } from '../../core/plan/plan.ts';
import { castVote } from '../core/fixture.ts';
import { readOperation, record } from './ledger.ts';
import type { World } from './world.ts';

export const findOpenRequest = ({ rounds }: Operation): ApprovalRound | undefined =>
  rounds.slice(-1).find(({ decision }) => decision === undefined);

export const isPaused = ({ steps }: Operation): boolean => steps.get('promote-database')?.pause !== undefined;

export const hasQuestion = (operation: Operation): boolean =>
  findOpenRequest(operation) !== undefined || isPaused(operation);

/** Returns the limit that the approvers of a plan read. A switchover promises to lose nothing. */
export const getPromisedLoss_s = ({ database, maxLoss_s }: Plan): number | null =>
  database.method === 'switchover' ? 0 : maxLoss_s;

export function answerQuestion(world: World, choice: Extract<VoteChoice, 'approve' | 'decline' | 'retry'>): void {
  const request = readOperation(world).rounds.at(-1);
  if (request === undefined) throw new Error('the operation has no request');

  const subject = { round: request.round, ...(choice === 'retry' && { step: 'promote-database' as const }) };
  for (const person of choice === 'approve' ? ['ana', 'bo'] : ['bo'])
    record(world, castVote(person, choice, world.now_s, request.plan, subject).event, 'vote');

  if (choice !== 'approve') return;
  world.approvedAt_s = world.now_s;
  world.approvedLoss_s = getPromisedLoss_s(request.plan);
}

export function requestAbort(world: World): void {
  const isPending = readOperation(world).noReturn !== undefined;
  const data = { identity: 'bo', slackUser: 'U0BO', click: 'abort', ...(isPending && { isPending }) };

  record(world, { type: 'abort-accepted', by: 'bo', data }, 'abort');
  world.isAbortRequested = true;
}
