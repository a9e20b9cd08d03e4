import { KIND_TRAITS } from '../base/kinds.ts';
import { isMove } from '../plan/plan.ts';
import type { Operation } from './operation.ts';

/** An operation that was not approved has none: its message tells all of it. */
export const hasReport = ({ plan, ended, rounds }: Operation): boolean =>
  ended !== undefined &&
  (KIND_TRAITS[plan.kind].hasVerdict ||
    (isMove(plan) && rounds.some(({ decision }) => decision?.outcome === 'approved')));
