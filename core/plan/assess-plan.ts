import type { ApplicationConfig } from '../base/config/schema.ts';
import { assessMove } from './assess-move.ts';
import { listNeeds } from './needs.ts';
import { listPossibleUserRegions } from './placement.ts';
import type { PlanWithFacts } from './plan.ts';
import { proposeMethodForTopology } from './proposal.ts';
import { toPlacement } from './to-placement.ts';
import type { Topology } from './topology.ts';

/**
 * Returns a promote with its assessment. An objection makes Muster propose to stay. If home is lost or the writer has left
 * it, users have nothing to stay for, and the objection is a warning. Pure.
 */
export function withAssessment(
  { plan, facts }: PlanWithFacts,
  app: ApplicationConfig,
  topology: Topology,
): PlanWithFacts {
  const { home, intendedRegion, recordSets } = topology;
  const placement = toPlacement(topology, app);
  const hasWriterLeft = plan.database.method === 'adopt';
  const wasForcedHome =
    intendedRegion === plan.to && !hasWriterLeft && listPossibleUserRegions(placement).join() === plan.from;
  const { placements = [], ...earlier } = { ...topology.earlier, ...(wasForcedHome && { wasForcedHome }) };
  const assessment = assessMove(
    app,
    { ...plan, needs: listNeeds(plan, earlier) },
    {
      placement,
      // A second check asks again for all that is unknown. So what is still unknown has failed twice.
      earlier: { ...earlier, placements: home.samples.length > 1 ? [...placements, placement] : placements },
      recordSets,
      doOnlyApisFail: proposeMethodForTopology(topology) === 'stay',
    },
  );
  const { objections, target } = assessment;
  const shouldStay =
    home.verdict !== 'lost' && objections.some(({ code }) => !hasWriterLeft || code === 'users-served');
  // An open downtime comes with the strategy's own warning about its API.
  const warnings = objections.flatMap(({ code, says }) =>
    shouldStay || (code === 'users-cannot-follow' && facts.isDowntimeOpen) ? [] : [`${says}.`],
  );
  const isTargetUnchecked = !target.known && topology.frontDoors !== undefined;
  const targetNotices = isTargetUnchecked ? [`The application in ${plan.to} was not checked: ${target.why}.`] : [];
  return {
    plan,
    facts: {
      ...facts,
      assessment,
      earlier,
      ...(shouldStay && { stay: objections.map(({ says }) => says).join('. ') }),
      warnings: [...warnings, ...(facts.warnings ?? [])],
      notices: [...warnings, ...facts.notices, ...targetNotices],
    },
  };
}
