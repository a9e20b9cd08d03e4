import { formatList, quoteText } from '../engine/format/block-kit.ts';
import { quoteStepTitle } from '../engine/format/text.ts';
import { isBackHomeWithoutFailback } from '../engine/intent.ts';
import type { Operation } from '../engine/operation.ts';
import type { StepId } from '../engine/steps.ts';
import { listSkippedServices } from '../steps/scale-out/skipped.ts';
import { wereLateWorkersStarted } from '../steps/switch-workers/started-later.ts';

/** Muster does not return to these. Skipped traffic, copies and infrastructure code have entries of their own. */
const STEPS_LEFT_TO_PEOPLE: readonly StepId[] = [
  'stop-writes',
  'own-capacity',
  'restart-tasks',
  'own-ready',
  'switch-listener',
  'promote-caches',
  'own-served',
];

/** Returns what is still open of the steps that people skipped, in sentences. Undefined if nothing is. */
export function formatSkippedWork(move: Operation): string | undefined {
  if (isBackHomeWithoutFailback(move)) return undefined;
  const isSkipped = (step: StepId): boolean => move.steps.get(step)?.outcome === 'skipped';
  const unstartedParts = [
    ...listSkippedServices(move).map(({ name }) => quoteText(name)),
    ...(isSkipped('switch-workers') && !wereLateWorkersStarted(move) ? ['the workers'] : []),
  ];
  const titles = STEPS_LEFT_TO_PEOPLE.filter(isSkipped).map((step) => `"${quoteStepTitle(step, move)}"`);
  const sentences = [
    unstartedParts.length > 0 &&
      `*Not yet at the approved capacity in ${move.plan.to}:* ${formatList(unstartedParts, 4)}. Muster tries every minute, for a day after the move.`,
    titles.length > 0 && `*Skipped, so finish by hand:* ${formatList(titles, 3)}.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}
