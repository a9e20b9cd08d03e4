import type { Config } from '../base/config/schema.ts';
import { groupBy } from '../base/group-by.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { formatUncountedVote } from '../slack/messages/thread-votes.ts';
import { formatList } from '../wording/block-kit.ts';

/**
 * Returns a line for each vote that did not count, with its applications. Skips the votes in `notifiedKeys`, and
 * returns the deduplication keys of the others in `keys`.
 */
export function buildRefusedVotesNotice(
  members: readonly { readonly operation: Operation; readonly votes: readonly LedgerEvent[] }[],
  notifiedKeys: readonly string[],
  config: Config,
): { readonly lines: readonly string[]; readonly keys: readonly string[] } {
  const refusedVotes = members.flatMap(({ operation, votes }) =>
    votes.flatMap((event) => {
      const key = `${operation.application}/vote/${event.seq}`;
      if (event.type !== 'vote' || notifiedKeys.includes(key)) return [];
      const text = formatUncountedVote(event.data, event.at, operation, config);
      return text === undefined ? [] : [{ key, text, application: operation.application }];
    }),
  );
  const lines = [...groupBy(refusedVotes, ({ text }) => text)].map(([text, sameVotes]) => {
    const names = [...new Set(sameVotes.map(({ application }) => application))];
    return `${names.length === members.length ? 'All applications' : formatList(names, 30)} · ${text}`;
  });
  return { lines, keys: refusedVotes.map(({ key }) => key) };
}
