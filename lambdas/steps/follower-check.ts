import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { getWriterKind, getWriterMovement } from '../../core/data/database-state.ts';
import { getDatabaseRules } from '../../core/data/kinds.ts';
import { parseRdsResourceName } from '../../core/data/rebuild.ts';
import { formatRepeatCommand } from '../../core/plan/requests.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import type { Decision, Step, StepContext } from '../runner/step.ts';

/** Returns why the plan's target will never follow the writer, with the next action. Undefined if it may. */
export function findLostFollowerReason(
  database: DatabaseObserved,
  { app, operation: { application, plan } }: Pick<StepContext, 'app' | 'operation'>,
): string | undefined {
  const { targetArn = '' } = plan.database;
  const writerKind = getWriterKind(database, targetArn);
  if (writerKind === 'global-writer') return undefined;
  if (writerKind === 'standalone') {
    const cause = `${parseRdsResourceName(targetArn)} was promoted outside Muster, and no longer follows the writer`;
    return `${cause}. Abort, and type /dr status ${application}`;
  }
  const blocker = getDatabaseRules(app).syncRules?.findSyncBlocker(database, targetArn);
  return blocker && `${blocker}. Abort, and type ${formatRepeatCommand(plan)} for a plan that fits`;
}

async function findFollowerObstacle(context: StepContext): Promise<Decision<never, never> | undefined> {
  const { app, configuredApp, operation, state } = context;
  const { database, to } = operation.plan;
  if (to !== configuredApp.home || database.method !== 'switchover' || database.targetArn === undefined)
    return undefined;
  const observed = await getDatabaseClient(app).observe(getClientOptions(app, STANDARD_RETRY));
  if (observed === undefined) return undefined;
  if (!observed.known)
    return { do: 'wait', why: `Muster cannot see the database in ${to} (${observed.why})`, isStalled: true };
  const why = findLostFollowerReason(observed.value, context);
  if (why !== undefined) {
    const options = { noSkipReason: 'both regions could take writes' };
    return {
      do: 'pause',
      why,
      options,
      neverResumes: true,
      ...(!state?.pause?.noSkipReason && { replacesPause: true }),
    };
  }
  // During a promotion, RDS still names the source. Only the status shows it.
  return getWriterMovement(observed.value) === 'settled'
    ? undefined
    : { do: 'wait', why: `AWS is changing the database in ${to}, which may be a promotion` };
}

type CheckedObservation = { readonly obstacle: Decision<never, never> } | { readonly own: unknown };

/**
 * Lets a failback's step start home's capacity only while home's database follows the writer. Every poll checks that,
 * because a pause or a parallel step can put hours between `await-sync` and the start.
 */
export const withFollowerCheck = (step: Step): Step<CheckedObservation> => ({
  ...step,
  observe: async (context, previous) => {
    // The check comes first, because an own step calls the team's function while it observes.
    const obstacle = await findFollowerObstacle(context);
    if (obstacle !== undefined) return { obstacle };
    const ownPrevious =
      previous && 'own' in previous.observation ? { ...previous, observation: previous.observation.own } : undefined;
    return { own: await step.observe(context, ownPrevious) };
  },
  listEventsToRecord: (observation, context) =>
    'own' in observation ? (step.listEventsToRecord?.(observation.own, context) ?? []) : [],
  decide: (observation, context) =>
    'own' in observation ? step.decide(observation.own, context) : observation.obstacle,
});
