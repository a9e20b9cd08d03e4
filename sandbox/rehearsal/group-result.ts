import { listGroupMembers } from '../../core/config/groups.ts';
import type { OperationOutcome } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { World } from '../world/world.ts';
import { measure, round } from './measure.ts';

/** The part of `--json` about a group. Times that end with `At_s` or `at_s` are seconds from zero. */
export interface GroupResult {
  readonly name: string;
  /** How often people asked for a move. */
  readonly requests: number;
  /** The counted votes of each question, the requester's included. */
  readonly approvals: readonly { readonly by: string; readonly at_s: number }[];
  /**
   * The time spent waiting for people: from the command to the deciding vote, plus the time to answer each later
   * question.
   */
  readonly people_s: number | null;
  /** From the first approval until the last application serves. Null if one never does. */
  readonly servedAfter_s: number | null;
  readonly applications: readonly {
    readonly name: string;
    readonly wave: number;
    /**
     * `refused` if the application was left out of the move. `failed` if its operation was still open when the scenario
     * ended.
     */
    readonly outcome: OperationOutcome;
    /** Why the application was left out of the group's move. */
    readonly why?: string;
    /** When Muster first changed the application after the approval, apart from pre-warming. */
    readonly movedAt_s: number | null;
    /** When the standby first served a write for the application, according to the simulator. */
    readonly servedAt_s: number | null;
  }[];
}

export function measureGroup(world: World, name: string, zero_ms: number, commanded_ms: number): GroupResult {
  const toSeconds = (at: string): number => round((Date.parse(at) - zero_ms) / 1000);
  const operations = world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .filter(({ plan, request }) => plan.kind === 'promote' && request.requestedAt !== undefined);
  const applications = listGroupMembers(world.config, name).map(({ application, wave }) => {
    const operation = operations.findLast((candidate) => candidate.application === application);
    const running = world.applications.find((candidate) => candidate.name === application);
    const [movedAt] = [...(operation?.steps.values() ?? [])]
      .flatMap(({ step, acts }) => (step === 'prewarm' ? [] : acts.map(({ at }) => at)))
      .toSorted();
    const leftOut = operations
      .flatMap(({ request }) => request.group?.leftOut ?? [])
      .find((one) => one.application === application);
    return {
      name: application,
      wave,
      outcome: operation === undefined ? 'refused' : (operation.ended?.outcome ?? 'failed'),
      ...(operation === undefined && leftOut && { why: leftOut.why }),
      movedAt_s: movedAt === undefined ? null : toSeconds(movedAt),
      servedAt_s: (running && measure(world, running, operation, zero_ms, undefined).rto_s) ?? null,
    } as const;
  });
  const votes = operations.flatMap((operation) => listCountedVotes(world, operation));
  const once = votes
    .toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at))
    .filter((vote, index, all) => all.findIndex(({ click }) => click === vote.click) === index);
  const approvedAt = once.findLast((vote) => vote.round === 1)?.at ?? once.at(-1)?.at;
  const later = once.filter((vote, index) => vote.round > 1 && once[index + 1]?.round !== vote.round);
  const later_ms = later.reduce((sum, { at, askedAt }) => sum + Date.parse(at) - Date.parse(askedAt), 0);
  const served = applications.flatMap(({ servedAt_s }) => servedAt_s ?? []);
  const isServed = approvedAt !== undefined && served.length === applications.length;
  return {
    name,
    requests: new Set(operations.map(({ id, request }) => request.group?.id ?? id)).size,
    approvals: once.map(({ by, at }) => ({ by, at_s: toSeconds(at) })),
    people_s: approvedAt === undefined ? null : round((Date.parse(approvedAt) - commanded_ms + later_ms) / 1000),
    servedAfter_s: isServed ? round(Math.max(...served) - toSeconds(approvedAt)) : null,
    applications,
  };
}

/** The votes of a group that one click wrote have the same `click`, and its requests the same group. */
function listCountedVotes(world: World, { id, request, rounds }: Operation) {
  const votes = (world.ledger().get(world.streams.vote(id)) ?? []).flatMap(({ event }) =>
    event.type === 'vote' && event.data.accepted && event.data.choice.startsWith('approve') ? [event] : [],
  );
  return rounds.flatMap(({ round: number, askedAt, decision }) =>
    (decision?.outcome === 'approved' ? decision.by : []).map((by) => {
      const vote = votes.find(({ data }) => data.round === number && data.identity === by);
      const at = vote?.at ?? request.requestedAt ?? askedAt;
      return { by, at, askedAt, round: number, click: vote?.data.click ?? request.group?.id ?? id };
    }),
  );
}
