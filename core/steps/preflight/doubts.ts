import type { ApplicationConfig } from '../../base/config/schema.ts';
import { getStepTitle } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { isServedOnlyByWorkers } from '../../plan/capacity-calls.ts';

const STEPS_THAT_MAKE_HOME_READY = ['await-sync', 'scale-out', 'own-capacity'] as const;

/** Returns why a failback cannot call home ready before it moves users. Empty if it can. Pure. */
export function listHomeReadinessDoubts(operation: Operation, app: ApplicationConfig | undefined): readonly string[] {
  const skippedTitles = STEPS_THAT_MAKE_HOME_READY.filter(
    (step) => operation.steps.get(step)?.outcome === 'skipped',
  ).map((step) => `"${getStepTitle(step, operation)}"`);
  return [
    ...(app !== undefined && isServedOnlyByWorkers(app)
      ? ['home was not checked, because only workers serve users there']
      : []),
    ...(skippedTitles.length === 0 ? [] : [`people skipped ${skippedTitles.join(' and ')}, so home may not be ready`]),
  ];
}
