import { getPhase, isAwaitingDecision } from '../../core/approvals/phase.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { formatRefusal, refuse } from '../../core/base/refusals.ts';
import { formatPlainSummary } from '../../core/slack/messages/root.ts';
import { buildThreadUpdate, packThreadLines, type ThreadCursor } from '../../core/slack/messages/thread.ts';
import type { QueryResult } from '../../core/slack/query-result.ts';
import { buildOperationScreen } from '../../core/terminal/operation-screen.ts';
import type { WatchCommandData } from '../../core/watch/command-data.ts';
import { escapeEntities, formatBold } from '../../core/wording/block-kit.ts';
import { type Ledger, loadOperationWithHistory } from '../ledger/ledger.ts';
import { loadRecentOperations } from '../ledger/recent-operations.ts';
import type { Query } from '../slack/commands/query.ts';

/** Only this many of the thread's last messages are shown, because Slack accepts 40,000 characters in one response. */
const MAX_THREAD_MESSAGES = 8;

/** Returns what an operation does now and what has happened, as its message and thread show it, but without Slack. */
export const queryWatch: Query<'watch'> = async function* (
  { config, ledger },
  { operation: requestedId, newestOfApp = '', upTo },
) {
  const id = requestedId ?? (await loadRecentOperations(ledger, newestOfApp, 1)).operations[0]?.id;
  const progress = id === undefined ? undefined : await loadProgress(ledger, id, config, parseCursor(upTo));
  if (progress !== undefined) {
    yield progress;
    return;
  }
  const refusal =
    id === undefined
      ? refuse('nothing-running', { application: newestOfApp })
      : refuse('unknown-operation', { word: id.slice(0, 60) });
  yield { data: { refused: refusal.code }, text: escapeEntities(formatRefusal(refusal)) };
};

function parseCursor(upTo = '0/0'): ThreadCursor {
  const [opSeq = 0, voteSeq = 0] = upTo.split('/').map(Number);
  return { opSeq, voteSeq };
}

async function loadProgress(
  ledger: Ledger,
  id: string,
  config: Config,
  cursor: ThreadCursor,
): Promise<QueryResult<WatchCommandData> | undefined> {
  const loaded = await loadOperationWithHistory(ledger, id);
  if (loaded?.operation.request.requestedAt === undefined) return undefined;

  const { operation, history } = loaded;
  const now = new Date().toISOString();
  const update = buildThreadUpdate(operation, history, cursor, config);
  const phase = getPhase(operation, config, now);
  const summary = formatPlainSummary(operation, config, now);

  const { opSeq, voteSeq } = update.cursor;
  const data = {
    operation: {
      id,
      application: operation.application,
      kind: operation.plan.kind,
      phase: phase.phase,
      says: summary,
      needsPeople: isAwaitingDecision(phase),
      outcome: operation.ended?.outcome ?? null,
    },
    lines: update.lines,
    upTo: `${opSeq}/${voteSeq}`,
  };
  return {
    data,
    appendix: buildOperationScreen(operation, history, cursor, config, now),
    text: [
      formatBold(escapeEntities(summary)),
      ...packThreadLines(update.lines, operation).slice(-MAX_THREAD_MESSAGES),
    ].join('\n'),
  };
}
