import { KIND_TRAITS } from '../base/kinds.ts';
import type { Operation } from '../operation/operation.ts';
import { formatDrillJobs } from '../plan/standby-jobs.ts';
import { formatAct } from '../wording/acts.ts';
import { formatFailedAdjustment } from '../wording/resources.ts';

/** Returns what a drill changed and Muster has not seen restored. Empty while the drill runs. */
export function listDrillLeftovers({ plan, ended, steps, rollback }: Operation): readonly string[] {
  if (KIND_TRAITS[plan.kind].changeOutcome !== 'rolled-back' || ended === undefined) return [];
  const actTexts = [...steps.values()].flatMap(({ acts }) =>
    acts.flatMap(({ act }) => (act.kind === 'repeat-bounds' ? [] : formatAct(act))),
  );
  return rollback?.left.map(formatFailedAdjustment) ?? actTexts.map((actText) => `not taken back yet: ${actText}`);
}

/** Returns a paragraph for each queue in which a drill has left jobs. */
export const listDrillJobs = ({ plan, ended }: Operation): readonly string[] =>
  (ended?.leftJobs ?? []).map((jobs) => formatDrillJobs(plan.to, jobs));
