import { hasGivenUpCall } from '../../../core/approvals/freshness.ts';
import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { isDenied } from '../../../core/base/observed.ts';
import type { DatabasePlan } from '../../../core/data/database-plan.ts';
import { getWriterKind, isHeadless, isInstanceServing } from '../../../core/data/database-state.ts';
import { findDatabaseFailure } from '../../../core/data/failed-database.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import type { Context, CopyProgress, PromotionDecision } from './call-decision.ts';
import { findCallThatMovedWriter, getCallMethod, hasCalledSwitchover, wasFailoverObserved } from './calls.ts';
import { getAge_s, getStuckAfter_s } from './stuck.ts';

/**
 * Ends the step if the target is the writer and one of its instances serves. If no instance reports that in time, ends
 * it as unconfirmed, and `verify` tests whether the target accepts writes.
 */
export function decideIfPromoted(
  observation: DatabaseObserved,
  plan: DatabasePlan,
  context: Context,
): PromotionDecision | undefined {
  const writerKind = getWriterKind(observation, plan.targetArn);
  if (writerKind === undefined) return undefined;
  const { operation, app } = context;
  const adoptionAct = getMoveRules(operation.plan).findAdoptionAct?.(observation);
  if (adoptionAct !== undefined) return { do: 'change', changes: [{ action: { plan }, act: adoptionAct }] };
  const cluster = observation.standbyCluster;
  if (cluster.known && cluster.value.instances.some(isInstanceServing))
    return toCompletionDecision(writerKind, plan, observation, context);
  const failure = cluster.known ? findDatabaseFailure(cluster.value) : undefined;
  if (failure !== undefined)
    return { do: 'pause', why: `${failure}. It has the writer, so repair it in RDS. Muster continues when it serves` };
  const writerArrivedAt = operation.database?.writer === operation.plan.to ? operation.database.at : undefined;
  const stateText = getMoveRules(operation.plan).formatState(observation);
  if (writerArrivedAt === undefined || getAge_s(writerArrivedAt, context) < getStuckAfter_s(app)) {
    const why = `the writer is in ${operation.plan.to} and settles: ${stateText}`;
    return { do: 'wait', why, ...(isDenied(cluster) && { lacksRead: true }) };
  }
  // Pause if the target has no instance. A test write in `verify` would prove nothing, as it may reach the old writer.
  if (cluster.known && isHeadless(cluster.value)) {
    const why = `The database in ${operation.plan.to} has no instance, so it takes no writes. Create one: Muster continues when it is available.`;
    return { do: 'pause', why };
  }
  const completion = toCompletionDecision(writerKind, plan, observation, context);
  if (completion.do !== 'done') return completion;
  return { ...completion, outcome: 'unconfirmed', detail: `${completion.detail}. RDS still says: ${stateText}` };
}

/** Explains why the lag is unknown. Prefers the plan's reason, because the plan's read had a longer timeout. */
const explainUnmeasuredLag = ({ operation: { facts } }: Context): string =>
  facts.lag.known ? 'there was no data point of the replication lag' : facts.lag.why;

/** Describes a move that no standing call of Muster explains. */
function describeAdoption(
  observation: DatabaseObserved,
  context: Context,
): { readonly detail: string; readonly why: string } {
  const { to } = context.operation.plan;
  if (hasCalledSwitchover(context) && wasFailoverObserved(observation, context))
    return {
      detail: `the writer is in ${to}, by a failover that Muster did not call`,
      why: 'a failover by hand took the place of the switchover',
    };

  if (hasGivenUpCall(context.operation))
    return {
      detail: `the writer is in ${to}, although Muster had given up its call`,
      why: 'the database moved after Muster had given up its call',
    };

  return { detail: `the writer was already in ${to}`, why: 'the database was moved before this operation' };
}

function toCompletionDecision(
  writerKind: 'global-writer' | 'standalone',
  databasePlan: DatabasePlan,
  observation: DatabaseObserved,
  context: Context,
): PromotionDecision {
  const { plan } = context.operation;
  const effectiveCall = findCallThatMovedWriter(writerKind, databasePlan, observation, context);
  const adoption = describeAdoption(observation, context);
  const method = getCallMethod(effectiveCall) ?? null;

  const { standbyCluster } = observation;
  const { endpoint, engine, backupRetention_days } = standbyCluster.known ? standbyCluster.value : {};
  const address = endpoint ?? 'the standby cluster’s own endpoint';
  const needsAddress = writerKind === 'standalone' && getMoveRules(plan).changesEndpoint;
  const addressNotice = needsAddress ? `. Give the application its new database address now: ${address}` : '';
  const locationText =
    effectiveCall === undefined
      ? adoption.detail
      : `the writer is in ${plan.to}, by ${getMoveRules({ database: { ...databasePlan, method: method ?? databasePlan.method } }).methodNoun}`;

  const stateBeforeCall = effectiveCall?.change?.before as Partial<CopyProgress> | undefined;
  return {
    do: 'done',
    outcome: effectiveCall === undefined ? 'adopted' : 'done',
    detail: `${locationText}${addressNotice}`,
    data: {
      by: method,
      // The value recorded at the first try remains a valid bound for later tries, because replication only advances.
      copiedUntil: stateBeforeCall?.copiedUntil ?? null,
      why: effectiveCall === undefined ? adoption.why : (stateBeforeCall?.why ?? explainUnmeasuredLag(context)),
      ...(endpoint === undefined ? {} : { endpoint }),
      ...(engine === undefined ? {} : { engine }),
      ...(backupRetention_days === undefined ? {} : { backupRetention_days }),
      ...(writerKind === 'standalone' ? { standalone: true } : {}),
      ...(standbyCluster.known && standbyCluster.value.id !== undefined && { resourceId: standbyCluster.value.id }),
    },
  };
}
