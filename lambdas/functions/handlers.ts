import { findGroupName } from '../../core/config/groups.ts';
import type { CommandName, CommandOf } from '../../core/slack/commands.ts';
import { queryCost } from '../features/cost/cost.ts';
import { queryMayDeploy } from '../features/deploy-check/may-deploy.ts';
import { handleDismiss } from '../features/follow-ups/dismiss.ts';
import { queryGroupPlan, queryGroupWatch } from '../features/groups/queries.ts';
import { showGroupPlan } from '../features/groups/request.ts';
import { handleLock } from '../features/locks/lock.ts';
import { handleUnlock } from '../features/locks/unlock.ts';
import { queryReadiness } from '../features/readiness/readiness.ts';
import { queryHistory } from '../features/report/history.ts';
import { queryReport } from '../features/report/report.ts';
import { queryPlan } from '../features/status/plan.ts';
import { queryStatus } from '../features/status/status.ts';
import { queryWatch } from '../features/status/watch.ts';
import { handleDrill } from '../slack/commands/drill.ts';
import type { CommandHandler, CommandRequest } from '../slack/commands/handler.ts';
import { handleHelp } from '../slack/commands/help.ts';
import { queryHandler } from '../slack/commands/query.ts';
import { showPlan } from '../slack/commands/show-plan.ts';
import { handleUnfence } from '../slack/commands/unfence.ts';
import { forwardVote } from '../slack/commands/vote.ts';
import type { RequestContext } from '../slack/context.ts';

/** The handler of each row of `COMMANDS`. A row without a handler does not compile. */
export const HANDLERS: { readonly [Name in CommandName]: CommandHandler<Name> } = {
  status: queryHandler(queryStatus),
  plan: queryHandler(queryPlan),
  readiness: queryHandler(queryReadiness),
  promote: showPlan,
  failback: showPlan,
  approve: forwardVote,
  'approve-alone': forwardVote,
  decline: forwardVote,
  retry: forwardVote,
  skip: forwardVote,
  abort: forwardVote,
  watch: queryHandler(queryWatch),
  unfence: handleUnfence,
  drill: handleDrill,
  report: queryHandler(queryReport),
  history: queryHandler(queryHistory),
  cost: queryHandler(queryCost),
  lock: handleLock,
  unlock: handleUnlock,
  dismiss: handleDismiss,
  'may-deploy': queryHandler(queryMayDeploy),
  help: handleHelp,
};

/** What takes their place if the command names a group. */
const GROUP_HANDLERS: { readonly [Name in CommandName]?: CommandHandler<Name> } = {
  plan: queryHandler(queryGroupPlan),
  promote: showGroupPlan,
  watch: queryHandler(queryGroupWatch),
};

export function runCommandHandler<Name extends CommandName>(
  context: RequestContext,
  command: CommandOf<Name>,
  request: CommandRequest,
): Promise<void> {
  const named: { name: string; application?: string | undefined; operation?: string; newestOf?: string } = command;
  const isGroup = findGroupName(context.config, named.application ?? named.operation ?? named.newestOf) !== undefined;
  const groupHandler = isGroup ? GROUP_HANDLERS[command.name] : undefined;
  return (groupHandler ?? HANDLERS[command.name])(context, command, request);
}
