import { isWriterMove } from '../../../core/data/kinds.ts';
import { isLeaving } from '../../../core/operation/groups/partners.ts';
import { tryCall } from '../../base/errors.ts';
import type { Step, StepContext } from '../../runner/step.ts';
import { loadPartners } from '../partners.ts';

async function findMovingOwner(context: StepContext): Promise<string | undefined> {
  const partners = await tryCall(loadPartners(context, context.operation, () => true));
  if (!partners.ok) return undefined;
  return partners.value.find(({ isBehind, move }) => isBehind && move && isWriterMove(move.plan) && isLeaving(move))
    ?.name;
}

/**
 * Keeps `verify` from calling its wait a stall while a partner's database is on its way, because people could do
 * nothing about it. The step's time limits still apply.
 */
export const withPartnerWriterWait = (
  step: Step,
): Step<{ readonly own: unknown; readonly owner: string | undefined }> => ({
  ...step,
  observe: async (context, previous) => {
    const own = await step.observe(context, previous && { ...previous, observation: previous.observation.own });
    const decision = step.decide(own, context);
    return { own, owner: decision.do === 'wait' && decision.isStalled ? await findMovingOwner(context) : undefined };
  },
  listEventsToRecord: ({ own }, context) => step.listEventsToRecord?.(own, context) ?? [],
  decide: ({ own, owner }, context) => {
    const decision = step.decide(own, context);
    return decision.do === 'wait' && owner !== undefined
      ? { ...decision, isStalled: false, why: `the database of ${owner} is still moving, and ${decision.why}` }
      : decision;
  },
});
