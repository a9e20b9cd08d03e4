import { KIND_TRAITS } from '../base/kinds.ts';
import { isMove } from '../plan/plan.ts';
import type { Operation } from './operation.ts';

/**
 * Returns whether the operation has a report. A move that was never approved has none, because its message says
 * everything.
 */
export const hasReport = ({ plan, ended, rounds }: Operation): boolean =>
  ended !== undefined &&
  (KIND_TRAITS[plan.kind].hasVerdict ||
    (isMove(plan) && rounds.some(({ decision }) => decision?.outcome === 'approved')));
