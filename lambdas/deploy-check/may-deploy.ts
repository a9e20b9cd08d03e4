import { formatNamesById } from '../../core/base/people.ts';
import { refuse } from '../../core/base/refusals.ts';
import { hasDatabase } from '../../core/data/kinds.ts';
import { findHomeDatabaseRisk } from '../../core/deploy-check/home-database.ts';
import {
  buildHomeDatabaseBlocker,
  type DeployBlocker,
  type DeployState,
  listDeployBlockers,
} from '../../core/deploy-check/may-deploy.ts';
import { findFenceHolder, findIntentHolder } from '../../core/operation/intent.ts';
import { sanitizeWord } from '../../core/slack/command-arguments.ts';
import type { YesOrNoData } from '../../core/slack/query-result.ts';
import { escapeEntities, quoteText } from '../../core/wording/block-kit.ts';
import { loadActiveLocks } from '../flows/person-locks.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { createFleetLimits, type ObservationLimits, RECHECK_LIMITS } from '../plan/limits.ts';
import { observeTopology } from '../plan/observe.ts';
import type { CommandHandler } from '../slack/commands/handler.ts';
import { createQueryHandler, type Query, type QueryContext } from '../slack/commands/query.ts';
import { showRefusal } from '../slack/commands/respond.ts';

interface MayDeployData extends YesOrNoData {
  readonly hindrances: readonly DeployBlocker[];
}

/** If the ledger cannot be read, the function fails, and the caller is told so. */
export const queryMayDeploy: Query<'may-deploy'> = async function* (context, { application, region }) {
  const { config } = context;
  const names = application === undefined ? Object.keys(config.applications) : [application];
  const states = await Promise.all(names.map((name) => loadDeployState(context, name, region)));
  const { standbyRetry, total_ms } = RECHECK_LIMITS;
  const limits = { ...createFleetLimits(), standbyRetry, total_ms };
  const blockers = (await Promise.all(states.map((state) => collectBlockers(context, state, limits)))).flat();
  const data: MayDeployData = { answer: blockers.length === 0 ? 'yes' : 'no', hindrances: blockers };
  // A lock's reason is text that a user typed, so it is quoted and truncated.
  const formatReason = ({ because, why }: DeployBlocker): string =>
    because === 'lock' ? quoteText(why, 600) : escapeEntities(why);
  const lines = blockers.map((blocker) => `${blocker.application}: ${formatReason(blocker)}`);
  yield {
    data,
    text:
      blockers.length === 0
        ? `*Yes.* Nothing hinders a deploy${region === undefined ? '' : ` to ${region}`}.`
        : `*No.* ${lines.join('\n')}`,
  };
};

/** Refuses a region that the application does not have, so that a typo never gets a yes. */
export const handleMayDeploy: CommandHandler<'may-deploy'> = (context, command, request) => {
  const { application = '', region } = command;
  const app = context.config.applications[application];
  if (region === undefined || app === undefined || region === app.home || region === app.standby)
    return createQueryHandler<'may-deploy'>(queryMayDeploy)(context, command, request);
  const { home, standby } = app;
  return showRefusal(
    context,
    request,
    refuse('unknown-region', { application, word: sanitizeWord(region), home, standby }),
  );
};

/**
 * Adds what AWS shows to the ledger's blockers, because the ledger lacks a move by hand. The watch's record would not do:
 * the watch may be off, and its record stays current for a quarter of an hour after it has stopped.
 */
async function collectBlockers(
  { config }: QueryContext,
  state: DeployState,
  limits: ObservationLimits,
): Promise<readonly DeployBlocker[]> {
  const recorded = listDeployBlockers(state, (id) => formatNamesById(config, [id]));
  const app = config.applications[state.application];
  const isExplained = recorded.some(({ because }) => because !== 'lock');
  if (isExplained || app === undefined || !hasDatabase(app) || state.region === app.standby) return recorded;
  const risk = findHomeDatabaseRisk(app, await observeTopology(state.application, app, limits));
  return risk === undefined ? recorded : [buildHomeDatabaseBlocker(state, app, risk), ...recorded];
}

async function loadDeployState(
  { ledger }: QueryContext,
  application: string,
  region: string | undefined,
): Promise<DeployState> {
  const [{ operations }, locks] = await Promise.all([
    loadOperationsBackTo(ledger, application),
    loadActiveLocks(ledger, application),
  ]);
  const move = findIntentHolder(operations);
  const keptRegion = move?.home.fenceLifted?.cause === 'database-kept' ? move.plan.from : undefined;
  return {
    application,
    region,
    newestOperation: operations[0],
    fenceHolder: findFenceHolder(operations),
    keptRegion,
    locks,
  };
}
