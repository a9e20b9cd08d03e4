import { randomUUID } from 'node:crypto';
import { checkDeletionQuorum } from '../../core/approvals/deletion-quorum.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../../core/base/kinds.ts';
import { withManualAdvice } from '../../core/base/manual-advice.ts';
import { checkMode } from '../../core/base/mode.ts';
import { type Refusal, refuse } from '../../core/base/refusals.ts';
import { err, ok, type Result } from '../../core/base/result.ts';
import { VERSION } from '../../core/base/version.ts';
import { parseKeptDatabase } from '../../core/data/dispute.ts';
import { type EventData, type EventType, type PlanChoice, toEvents } from '../../core/events/events.ts';
import { type ReadinessNotice, toReadinessNotice, withoutReplicationFindings } from '../../core/events/readiness.ts';
import { listDrillFailures } from '../../core/evidence/drill-results.ts';
import { evaluateReadiness, isReadinessOutdated } from '../../core/evidence/verdict/verdict.ts';
import { fingerprintChoices, isAwaitingRecheck, readDraft } from '../../core/operation/folds/drafts.ts';
import { listDirectPartners } from '../../core/operation/groups/partners.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getOperationConfig } from '../../core/operation/self-test.ts';
import { planPromote } from '../../core/plan/assessment/assess-plan.ts';
import { withMoveDoubt } from '../../core/plan/assessment/watch-findings.ts';
import { NO_GROWTH } from '../../core/plan/capacity/load.ts';
import { isStandbyCutShort } from '../../core/plan/health/standby-recheck.ts';
import { toPlacement } from '../../core/plan/placement/to-placement.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { isMove } from '../../core/plan/plan.ts';
import { createTerms } from '../../core/plan/terms.ts';
import { diagnoseLatestUsers } from '../../core/steps/diagnosis/doubts.ts';
import { findReasonToFinishFirst } from '../../core/steps/diagnosis/way-back.ts';
import { toObserved, tryCall } from '../base/errors.ts';
import { readReadinessWithDrills } from '../evidence/drill-results.ts';
import { readWaveWarning } from '../evidence/earlier-waves.ts';
import { readLastReadinessRun } from '../evidence/readiness-history.ts';
import { withTestWrite } from '../evidence/test-write.ts';
import { createVerdictReader } from '../evidence/verdict-records.ts';
import { withWaitingJobs } from '../jobs/count-jobs.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { loadRecentOperations } from '../ledger/recent-operations.ts';
import { INTERACTIVE_LIMITS } from '../plan/limits.ts';
import { resampleHome } from '../plan/observe.ts';
import { getPlanner } from '../plan/planners.ts';
import { type PlanChoices, planChoices } from './choices.ts';
import { readPlanningHistory } from './history.ts';
import {
  checkTakeover,
  ensureLockHolderExecution,
  findLockHolder,
  isPaused,
  refuseAlreadyRunning,
  shouldYieldLock,
} from './operation-lock.ts';

export interface PlanInput {
  /** The id of the new operation (`createOperationId`). */
  readonly id: string;
  readonly kind: OperationKind;
  readonly application: string;
  readonly requester: string;
  readonly isLiveDrill: boolean;
  /** The free text after the command. It may also say which database to keep (`parseKeptDatabase`). */
  readonly reason?: string;
}

/** The plans of an operation, and the configuration that they were made with. */
type Draft = Pick<EventData['operation-drafted'], 'application' | 'terms' | 'readiness' | 'verdict'> & {
  readonly choices: PlanChoices;
};

interface RecheckableDraft {
  readonly draft: Draft;
  /**
   * Checks home again, and calls `onChange` if the plan changes. Returns a refusal if the draft was waiting for this
   * check and no plan is possible.
   */
  recheck(onChange: () => Promise<unknown>): Promise<Refusal | undefined>;
}

/** Observes both regions and plans an operation, for `recordDraft`. If no plan is possible, it records the refusal. */
export async function planOperation(deps: Dependencies, input: PlanInput): Promise<Result<RecheckableDraft, Refusal>> {
  const { id, application, requester } = input;
  const app = deps.config.applications[application];
  if (app === undefined) {
    return err(
      refuse('unknown-application', {
        word: application,
        known: Object.keys(deps.config.applications).join(', '),
      }),
    );
  }

  const draftResult = await planDraft(deps, input, app);
  if (draftResult.ok) return draftResult;

  const data = { application, requester, code: draftResult.failure.code, why: draftResult.failure.sentence };
  await deps.ledger.append(deps.ledger.op(id), (records) =>
    records.length > 0 ? undefined : { type: 'operation-refused', by: requester, data },
  );
  return draftResult;
}

async function planDraft(
  deps: Dependencies,
  input: PlanInput,
  app: ApplicationConfig,
): Promise<Result<RecheckableDraft, Refusal>> {
  const { id, kind, application, isLiveDrill } = input;
  const modeRefusal = checkMode(deps.config, application, kind, isLiveDrill);
  if (modeRefusal !== undefined) return err(modeRefusal);

  // This read does not delay the dialog, because it runs beside the slower observation of both regions.
  const pendingReadiness =
    KIND_TRAITS[kind].sides.to === 'standby' ? readReadinessNotice(deps, application, app) : undefined;
  const lockHolder = await findLockHolder(deps, application);
  const takeoverRefusal = lockHolder && checkTakeover(deps, lockHolder, input.requester);
  // If the lock depends on home's state, someone who may take it gets the answer after the observation.
  if (lockHolder !== undefined && !shouldYieldLock(lockHolder, kind, takeoverRefusal === undefined)) {
    await Promise.all([ensureLockHolderExecution(deps, lockHolder), pendingReadiness]);
    return err(refuseAlreadyRunning(deps, lockHolder));
  }
  if (takeoverRefusal !== undefined) {
    await pendingReadiness;
    return err(takeoverRefusal);
  }

  const observe = withTestWrite(getPlanner(kind).observe, { ledger: deps.ledger, name: application });
  const terms = createTerms(deps.config, kind, application);
  const observation = observe(application, app, INTERACTIVE_LIMITS);
  let [topology, history, readiness, records, homeFindings, waveWarning] = await Promise.all([
    KIND_TRAITS[kind].movesTo === null
      ? observation
      : withWaitingJobs(deps.ledger, app, KIND_TRAITS[kind].sides.from, observation),
    readPlanningHistory(deps.ledger, application, app, kind),
    pendingReadiness,
    KIND_TRAITS[kind].hasVerdict
      ? tryCall(createVerdictReader(deps.ledger)(application, app)).then(toObserved)
      : undefined,
    getPlanner(kind).checkHome?.(application, app),
    KIND_TRAITS[kind].movesTo === 'home' ? readWaveWarning(deps, application) : undefined,
  ]);
  if (lockHolder !== undefined && !shouldYieldLock(lockHolder, kind, topology.home.verdict === 'lost'))
    return err(refuseAlreadyRunning(deps, lockHolder));

  const keptDatabase = isLiveDrill ? undefined : parseKeptDatabase(app, input.reason ?? '');
  const databasePartners = listDirectPartners(deps.config, application, undefined);
  const planFrom = (observed: Topology): Result<PlanChoices, Refusal> =>
    withLockHolderWarning(
      planChoices(
        kind,
        application,
        app,
        { ...observed, ...history, keptDatabase, homeFindings, waveWarning, databasePartners },
        terms,
        isLiveDrill,
      ),
      lockHolder,
      lockHolder && KIND_TRAITS[kind].takesLockFrom === lockHolder.plan.kind && keptDatabase === undefined
        ? findReasonToFinishFirst(lockHolder)
        : undefined,
    );

  const firstChoices = planFrom(topology);
  // One timeout must neither refuse a failback nor mark the standby as failing. A draft shows no plan until its
  // recheck.
  const shouldResampleHome = firstChoices.ok
    ? isStandbyCutShort(app, topology) && !isAwaitingRecheck(firstChoices.value[0])
    : firstChoices.failure.code === 'home-unreachable' && topology.accessError === undefined;
  if (shouldResampleHome)
    for await (const sample of resampleHome(application, app, topology, observe)) topology = sample;
  const choices = shouldResampleHome ? planFrom(topology) : firstChoices;
  if (!choices.ok) return withManualAdvice(choices, application, app);
  const quorumRefusal = checkDeletionQuorum(choices.value[0].plan, terms, input.requester);
  if (quorumRefusal !== undefined) return err(quorumRefusal);

  const recheck: RecheckableDraft['recheck'] = async (onChange) => {
    let [lastValidChoice] = choices.value;
    let newestChoices: Result<PlanChoices, Refusal> = choices;
    for await (const sample of resampleHome(application, app, topology, observe)) {
      newestChoices = planFrom({ ...sample, draftLoad: choices.value[0].facts.load ?? NO_GROWTH });
      const outcome = await recordRecheck(deps, id, newestChoices);
      if (outcome === 'over') return undefined;
      if (newestChoices.ok) [lastValidChoice] = newestChoices.value;
      if (outcome === 'news') await onChange();
    }
    return !newestChoices.ok && isAwaitingRecheck(lastValidChoice) ? newestChoices.failure : undefined;
  };

  const promote = records && planPromote(application, app, { ...topology, ...history });
  const verdict =
    records &&
    evaluateReadiness(app, {
      now: topology.at,
      records,
      placement: toPlacement(topology, app),
      earlier: history.earlier,
      // Ignore a refused promote plan, because one slow response can cause it. The drill checks the database again.
      ...(promote?.ok && { promote }),
    });

  return ok({
    draft: {
      application,
      choices: choices.value,
      terms,
      ...(readiness === undefined ? {} : { readiness }),
      ...(verdict && { verdict }),
    },
    recheck,
  });
}

/** Records a draft, which `requestOperation` can then start. If a command is delivered twice, the first draft wins. */
export async function recordDraft(
  { config, ledger }: Dependencies,
  id: string,
  draft: Draft & Pick<EventData['operation-drafted'], 'requester' | 'requesterSlack' | 'viewId' | 'nonce'>,
): Promise<void> {
  const data = {
    kind: draft.choices[0].plan.kind,
    tool: VERSION,
    nonce: randomUUID(),
    channel: getOperationConfig(config, id).slack.channel,
    ...draft,
  };
  await ledger.append(ledger.op(id), (records) =>
    records.length > 0 ? undefined : { type: 'operation-drafted', by: draft.requester, data },
  );
}

/**
 * Returns what the hourly check found, or undefined if the ledger did not answer. The dialog then shows the plan
 * without it.
 */
export async function readReadinessNotice(
  { ledger }: Pick<Dependencies, 'ledger'>,
  application: string,
  app: ApplicationConfig,
): Promise<ReadinessNotice | undefined> {
  const readResult = await tryCall(
    Promise.all([readReadinessWithDrills(ledger, application), readLastReadinessRun(ledger, application)]),
  );
  if (!readResult.ok) return undefined;

  const [recorded, { at: checkedAt, tables }] = readResult.value;
  const lasting = withoutReplicationFindings(recorded);
  const recent =
    lasting.findings.length < recorded.findings.length
      ? await tryCall(loadRecentOperations(ledger, application))
      : undefined;
  const successes = recent?.ok ? recent.value.operations.filter(({ ended }) => ended?.outcome === 'succeeded') : [];

  return {
    ...toReadinessNotice(
      isReadinessOutdated(checkedAt, successes) ? lasting : recorded,
      checkedAt ?? null,
      listDrillFailures(app, recorded.drills),
    ),
    ...(tables.length === 0 ? {} : { tables }),
  };
}

/**
 * Records the plans that result from another check of home, unless the draft was already requested or ended. The
 * request is appended to the same stream, so whichever comes first wins. request.ts rejects a dialog that shows an
 * older revision.
 */
async function recordRecheck(
  deps: Dependencies,
  id: string,
  choices: Result<PlanChoices, Refusal>,
): Promise<'news' | 'same' | 'over'> {
  // If the plan is no longer possible, the request itself is refused with the reason.
  if (!choices.ok) return 'same';

  let result: 'news' | 'same' | 'over' = 'over';
  await deps.ledger.append(deps.ledger.op(id), (records) => {
    const draftChoices = readDraft(toEvents(records))?.choices;
    result = 'over';
    if (draftChoices === undefined || records.some(({ event }) => DRAFT_CLOSING_EVENTS.has(event.type)))
      return undefined;

    // A plan that replaces the waiting dialog does not count as changed, because the requester has seen no plan yet.
    const [wasAwaiting, isAwaiting] = [isAwaitingRecheck(draftChoices[0]), isAwaitingRecheck(choices.value[0])];
    const hasShownPlanChanged =
      !wasAwaiting && (isAwaiting || fingerprintChoices(choices.value) !== fingerprintChoices(draftChoices));
    result = hasShownPlanChanged || wasAwaiting !== isAwaiting ? 'news' : 'same';
    return { type: 'draft-seen-again', by: 'muster', data: { choices: choices.value, isNews: hasShownPlanChanged } };
  });
  return result;
}

const DRAFT_CLOSING_EVENTS: ReadonlySet<EventType> = new Set(['operation-requested', 'operation-ended']);

/** Warns the requester of a move that it ends the running operation. With `stay`, advises against that. */
function withLockHolderWarning(
  choices: Result<PlanChoices, Refusal>,
  lockHolder: Operation | undefined,
  stay: string | undefined,
): Result<PlanChoices, Refusal> {
  if (lockHolder === undefined || !choices.ok) return choices;

  const notice = isMove(lockHolder.plan)
    ? `This request ends the ${isPaused(lockHolder) ? 'paused' : 'running'} ${lockHolder.plan.kind} at once, even if no one approves it. Its changes stay (${lockHolder.id}).`
    : KIND_TRAITS[lockHolder.plan.kind].changeOutcome === 'kept'
      ? `This ends the ${lockHolder.plan.kind} that runs now (${lockHolder.id}).`
      : `This ends the drill that runs now. The move does not wait for its clean-up (${lockHolder.id}).`;

  const [firstChoice, ...otherChoices] = choices.value.map((choice): PlanChoice => {
    const { facts } = choice;
    const warnings = [notice, ...(facts.warnings ?? [])];
    const users = facts.users && { users: withMoveDoubt(facts.users, diagnoseLatestUsers(lockHolder)) };
    const notices = [notice, ...facts.notices];
    return { ...choice, facts: { ...(stay && { stay }), ...facts, ...users, notices, warnings } };
  });
  return firstChoice === undefined ? choices : ok([firstChoice, ...otherChoices]);
}
