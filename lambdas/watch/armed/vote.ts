import { createVotingContext, evaluateQuorum } from '../../../core/approvals/quorum.ts';
import { toEvents } from '../../../core/events/events.ts';
import { findOpenVetoWindow, MUSTER_IDENTITY, type VetoPoll } from '../../../core/operation/armed.ts';
import { foldAbort } from '../../../core/operation/folds/abort.ts';
import { decideVetoWindow } from '../../../core/watch/armed/veto-window.ts';
import { wakeExecution } from '../../aws/executions.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { readArmedFacts } from './facts.ts';

const MUSTER_VOTER = { identity: MUSTER_IDENTITY, slackUser: MUSTER_IDENTITY, click: 'armed' };

/**
 * Approves an automatic promote with the vote `armed` once the time for a veto is over, or aborts it if home responds
 * again. If Muster leaves the decision to people, it records a refused vote. The decision is made inside the ledger
 * append, so an earlier decline always wins.
 */
export async function settleVetoWindow(deps: Dependencies, poll: VetoPoll): Promise<void> {
  const [{ ledger }, id] = [deps, poll.armed];
  let windowResult: Awaited<ReturnType<typeof decideOpenVetoWindow>>;
  await ledger.append(ledger.vote(id), async () => {
    windowResult = await decideOpenVetoWindow(deps, poll);
    if (windowResult === undefined) return undefined;
    const { decision, round } = windowResult;
    if (decision.does === 'wait' || decision.does === 'stop') return undefined;
    const verdict =
      decision.does === 'move' ? { accepted: true } : { accepted: false, refusal: decision.why, reason: decision.says };
    const data = {
      ...MUSTER_VOTER,
      round: round.round,
      planHash: round.planHash,
      choice: 'armed',
      ...verdict,
    } as const;
    return { type: 'vote', by: MUSTER_IDENTITY, data };
  });
  if (windowResult === undefined || windowResult.decision.does === 'wait') return;
  const { decision, round } = windowResult;
  if (decision.does === 'stop') {
    await ledger.append(ledger.abort(id), (records) => {
      const { standingNoReturns, isOperationEnding, abort } = foldAbort(toEvents(records));
      const data = { ...MUSTER_VOTER, reason: decision.reason };
      return standingNoReturns.length > 0 || isOperationEnding || abort
        ? undefined
        : { type: 'abort-accepted', by: MUSTER_IDENTITY, data };
    });
  }
  if (round.taskToken !== undefined) await wakeExecution(deps.environment, round.taskToken);
}

/** Returns undefined if the operation has no open veto window, or if it is decided. */
async function decideOpenVetoWindow({ config, ledger }: Dependencies, { armed: id, ...poll }: VetoPoll) {
  const operation = await loadOperation(ledger, id);
  const window = operation && findOpenVetoWindow(operation);
  const app = operation && config.applications[operation.application];
  if (operation === undefined || window === undefined || app === undefined) return undefined;
  const facts = await readArmedFacts(ledger, operation.application, app, id);
  if (evaluateQuorum(createVotingContext(config, operation), window.round, facts.now).state !== 'pending')
    return undefined;
  return { round: window.round, decision: decideVetoWindow(operation, window, facts, poll) };
}
