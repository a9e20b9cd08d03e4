import type { EventData, LedgerEvent } from '../../events/events.ts';

/**
 * The current state of a finding. `owner` and `due` are null until it is assigned, and `closed` is null while it is
 * open.
 */
export interface Finding {
  readonly id: string;
  readonly operation: string;
  readonly what: string;
  readonly openedAt: string;
  readonly owner: string | null;
  readonly due: string | null;
  readonly closed: { readonly at: string; readonly by: string; readonly how: string } | null;
}

/** Returns the findings of one application from its stream drill#, oldest first. Ignores all other events in it. */
export function foldFindings(events: readonly LedgerEvent[]): readonly Finding[] {
  const findingsById = new Map<string, Finding>();
  const updateIfOpen = (id: string, update: Partial<Finding>): void => {
    const finding = findingsById.get(id);
    if (finding !== undefined && finding.closed === null) findingsById.set(id, { ...finding, ...update });
  };
  for (const { type, data, at, by } of events) {
    switch (type) {
      case 'finding-opened': {
        const { finding: id, operation, what } = data;
        const newFinding = { id, operation, what, openedAt: at, owner: null, due: null, closed: null };
        if (!findingsById.has(id)) findingsById.set(id, newFinding);
        break;
      }
      case 'finding-assigned':
        updateIfOpen(data.finding, { owner: data.owner, due: data.due });
        break;
      case 'finding-closed':
        updateIfOpen(data.finding, { closed: { at, by, how: data.how } });
        break;
    }
  }
  return [...findingsById.values()];
}

export const filterOpenFindings = (findings: readonly Finding[]): readonly Finding[] =>
  findings.filter(({ closed }) => closed === null);

/** Returns the Slack message that lists an operation's findings, or undefined if none has been posted yet. */
export function findFindingsMessage(
  events: readonly LedgerEvent[],
  operationId: string,
): EventData['findings-drawn'] | undefined {
  const messages = events.flatMap(({ type, data }) => (type === 'findings-drawn' ? [data] : []));
  return messages.findLast((message) => message.operation === operationId);
}
