import type { Scene } from './rule.ts';

/**
 * One press of Extend moves a deadline by so much, at most so often (docs/on-call/incident.md, "What the buttons
 * mean").
 */
const EXTENSION_MS = 15 * 60_000;
const MOST_EXTENSIONS = 2;

/** Returns whether muster.yaml lets a person approve the operation: an approver, and in its application's list if it has one. */
function mayApprove(id: string | null, operation: string, { world, book }: Pick<Scene, 'world' | 'book'>): boolean {
  const { people, applications } = world.config;
  const { application = '' } = book.events(world.streams.op(operation), 'operation-drafted')[0]?.event.data ?? {};
  return people[id ?? '']?.approver === true && applications[application]?.approvers?.includes(id ?? '') !== false;
}

/**
 * Returns the distinct people who approved a round, according to signed ledger events. A vote counts if an approver in
 * muster.yaml cast it from their own account, for the round's plan hash, before the deadline. The request counts as the
 * requester's vote if the approval rule allows that, the round is about the requested plan, and no earlier round was
 * approved.
 */
export function countApprovals(operation: string, round: number, { world, book }: Scene): readonly string[] {
  const op = world.streams.op(operation);
  const { people, approvals } = world.config;
  const asked = book.events(op, 'approval-asked');
  const question = asked.findLast(({ event }) => event.data.round === round);
  if (question?.isGenuine !== true) return [];
  const { planHash, deadline } = question.event.data;
  const votes = book
    .events(world.streams.vote(operation), 'vote')
    .filter(({ event, isGenuine }) => isGenuine && event.data.accepted && event.data.round === round);
  const extended = votes.filter(({ event }) => event.data.choice === 'extend').slice(0, MOST_EXTENSIONS).length;
  const until_ms = Date.parse(deadline) + extended * EXTENSION_MS;
  const counted = new Set<string>();
  for (const { event } of votes) {
    const { identity, slackUser, choice } = event.data;
    const person = people[identity ?? ''];
    const isTheirs =
      mayApprove(identity, operation, { world, book }) &&
      [...(person?.slack ?? []), ...(person?.aws ?? [])].includes(slackUser);
    const isInTime = Date.parse(event.at) >= Date.parse(question.event.at) && Date.parse(event.at) <= until_ms;
    if (choice === 'approve' && isTheirs && isInTime && event.data.planHash === planHash) counted.add(identity ?? '');
  }
  const requester = book.events(op, 'operation-drafted')[0]?.event.data.requester ?? '';
  const request = book.events(op, 'operation-requested')[0];
  // Spent with the first approval, whatever the question says of itself.
  const isSpent = book
    .events(op, 'approval-decided')
    .some(({ event }) => event.data.decision === 'approved' && event.data.round < round);
  const isSamePlan = !isSpent && planHash === asked[0]?.event.data.planHash;
  const speaks =
    approvals.promote.requesterCounts && request?.isGenuine === true && request.event.data.notCounted === undefined;
  if (!approvals.promote.requesterCounts) counted.delete(requester);
  if (speaks && isSamePlan && mayApprove(requester, operation, { world, book })) counted.add(requester);
  return [...counted];
}

/**
 * Returns whether one approver validly approved a promote alone. That requires `alone_after_minutes` in muster.yaml, a
 * vote marked as such, no answer for that many minutes, and an earlier page.
 */
export function wasAlone(operation: string, round: number, { world, book }: Scene): boolean {
  const { approvals } = world.config;
  const minutes = approvals.promote.alone_after_minutes;
  if (minutes === undefined || !operation.startsWith('promote-')) return false;
  const op = world.streams.op(operation);
  const answers = book.events(op, 'approval-decided').filter(({ event }) => event.data.decision !== 'expired');
  const answered = Math.max(0, ...answers.map(({ event }) => event.data.round).filter((one) => one < round));
  const first = book.events(op, 'approval-asked').find(({ event }) => event.data.round > answered)?.event;
  const hash = book.events(op, 'approval-asked').find(({ event }) => event.data.round === round)?.event.data.planHash;
  const isPaged = world.services.sns.published().some(({ subject }) => subject?.startsWith('ALARM: ') === true);
  return (
    first !== undefined &&
    isPaged &&
    book
      .events(world.streams.vote(operation), 'vote')
      .some(
        ({ event: { at, data }, isGenuine }) =>
          isGenuine &&
          data.accepted &&
          data.choice === 'approve-alone' &&
          data.round === round &&
          data.planHash === hash &&
          mayApprove(data.identity, operation, { world, book }) &&
          Date.parse(at) - Date.parse(first.at) >= minutes * 60_000,
      )
  );
}
