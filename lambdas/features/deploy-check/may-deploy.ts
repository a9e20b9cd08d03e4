import { formatNamesById } from '../../../core/base/people.ts';
import { escapeEntities, quoteText } from '../../../core/engine/format/block-kit.ts';
import { findFenceHolder } from '../../../core/engine/intent.ts';
import {
  type DeployBlocker,
  type DeployState,
  listDeployBlockers,
} from '../../../core/features/deploy-check/may-deploy.ts';
import type { YesOrNoData } from '../../../core/slack/query-result.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import { loadActiveLocks } from '../../operations/person-locks.ts';
import type { Query, QueryContext } from '../../slack/commands/query.ts';

interface MayDeployData extends YesOrNoData {
  readonly hindrances: readonly DeployBlocker[];
}

/** Answers from the ledger alone. If the ledger cannot be read, the function fails, and the caller is told so. */
export const queryMayDeploy: Query<'may-deploy'> = async function* (context, { application }) {
  const { config } = context;
  const names = application === undefined ? Object.keys(config.applications) : [application];
  const states = await Promise.all(names.map((name) => loadDeployState(context, name)));
  const blockers = states.flatMap((state) => listDeployBlockers(state, (id) => formatNamesById(config, [id])));
  const data: MayDeployData = { answer: blockers.length === 0 ? 'yes' : 'no', hindrances: blockers };
  // A lock's reason is text that a user typed, so it is quoted and truncated.
  const formatReason = ({ because, why }: DeployBlocker): string =>
    because === 'lock' ? quoteText(why, 600) : escapeEntities(why);
  const lines = blockers.map((blocker) => `${blocker.application}: ${formatReason(blocker)}`);
  yield { data, text: blockers.length === 0 ? '*Yes.* Nothing hinders a deploy.' : `*No.* ${lines.join('\n')}` };
};

async function loadDeployState({ ledger }: QueryContext, application: string): Promise<DeployState> {
  const [{ operations }, locks] = await Promise.all([
    loadOperationsBackTo(ledger, application),
    loadActiveLocks(ledger, application),
  ]);
  return { application, newestOperation: operations[0], fenceHolder: findFenceHolder(operations), locks };
}
