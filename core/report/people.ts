import type { Config } from '../base/config/schema.ts';
import { formatNamesById } from '../base/people.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';

/** A vote as the report lists it. The report includes refused votes. */
export interface ReportedVote {
  readonly at: string;
  readonly who: string;
  readonly choice: string;
  readonly step: string | null;
  /** Why the vote was refused. Null if it counted. */
  readonly refusal: string | null;
  readonly reason: string | null;
}

export interface Participant {
  readonly name: string;
  readonly roles: readonly string[];
}

const formatVoter = (personId: string | null, slackUser: string, config: Config): string =>
  personId === null ? `Slack account ${slackUser}` : formatNamesById(config, [personId]);

export const listReportedVotes = (votes: readonly LedgerEvent[], config: Config): readonly ReportedVote[] =>
  votes.flatMap((event) => {
    if (event.type !== 'vote') return [];
    const { identity, slackUser, choice, step = null, accepted, refusal = 'refused', reason } = event.data;
    const who = formatVoter(identity, slackUser, config);
    return [{ at: event.at, who, choice, step, refusal: accepted ? null : refusal, reason: reason || null }];
  });

export function listParticipants(
  operation: Operation,
  votes: readonly LedgerEvent[],
  config: Config,
): readonly Participant[] {
  const rolesByName = new Map<string, Set<string>>();
  const addRole = (name: string, role: string): void => {
    rolesByName.set(name, (rolesByName.get(name) ?? new Set()).add(role));
  };
  addRole(formatNamesById(config, [operation.request.requester]), 'requester');
  for (const id of operation.rounds.flatMap(({ decision }) => (decision?.outcome === 'approved' ? decision.by : []))) {
    addRole(formatNamesById(config, [id]), 'approver');
  }
  for (const event of votes) {
    if (event.type !== 'vote' || !event.data.accepted) continue;
    const { identity, slackUser, choice } = event.data;
    addRole(formatVoter(identity, slackUser, config), ROLE_BY_CHOICE[choice]);
  }
  return [...rolesByName].map(([name, roles]) => ({ name, roles: [...roles] }));
}

const ROLE_BY_CHOICE = {
  approve: 'approver',
  'approve-alone': 'decided alone',
  armed: 'decided by itself (armed)',
  decline: 'declined it',
  abort: 'aborted it',
  retry: 'decided in a pause',
  skip: 'decided in a pause',
  extend: 'gave more time',
} as const;
