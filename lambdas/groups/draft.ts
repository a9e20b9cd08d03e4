import { formatModeLine } from '../../core/base/mode.ts';
import { type Refusal, refuse } from '../../core/base/refusals.ts';
import { err, ok, type Result } from '../../core/base/result.ts';
import { listGroupMembers } from '../../core/config/groups.ts';
import { type EventData, toEvents } from '../../core/events/events.ts';
import { type GroupRequest, isWaveRequest, type LeftOutMember } from '../../core/events/group-request.ts';
import type { GroupDraft } from '../../core/groups/group-modals.ts';
import { findLeftOutReason, formatOwnMoveAdvice } from '../../core/groups/lines.ts';
import { pickLargestHome } from '../../core/groups/wave-offer.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { hashText } from '../base/digest.ts';
import { isBusyRefusal } from '../flows/operation-lock.ts';
import { loadActiveLocks } from '../flows/person-locks.ts';
import { loadOperations } from '../ledger/ledger.ts';
import type { RequestContext } from '../slack/context.ts';
import { keepSharedDatabasesTogether } from './shared-databases.ts';

/** An application of the request, and what its planning has left in the ledger. */
interface PlannedEntry {
  readonly member: GroupRequest['members'][number];
  readonly draft: Operation | undefined;
  readonly refusal: EventData['operation-refused'] | undefined;
}

/** Returns the entries of a request. A wave's id does not name the wave, but only that wave was planned under it. */
async function loadPlannedEntries({ config, ledger }: RequestContext, id: string): Promise<readonly PlannedEntry[]> {
  const members = listGroupMembers(config, id);
  const ids = members.map(({ operation }) => operation);
  const drafts = await loadOperations(ledger, ids);
  const entries = await Promise.all(
    members.map(async (member, index): Promise<PlannedEntry> => {
      const draft = drafts[index];
      const [firstEvent] = draft === undefined ? toEvents(await ledger.read(ledger.op(member.operation))) : [];
      return { member, draft, refusal: firstEvent?.type === 'operation-refused' ? firstEvent.data : undefined };
    }),
  );
  if (!isWaveRequest({ id })) return entries;

  const wave = (entries.find(({ draft, refusal }) => draft ?? refusal) ?? entries[0])?.member.wave;
  return entries.filter(({ member }) => member.wave === wave);
}

function findLeftOut({ config }: RequestContext, { member, draft, refusal }: PlannedEntry): LeftOutMember | undefined {
  const { application, wave } = member;
  const why = draft
    ? findLeftOutReason(draft)
    : (formatModeLine(application, config.applications[application]) ??
      refusal?.why ??
      'Muster could not plan it in time.');
  if (why === undefined) return undefined;

  if (refusal?.code === 'already-promoted' || refusal?.code === 'already-home')
    return { application, wave, why, isInStandby: true };
  return { application, wave, why, ...(refusal !== undefined && isBusyRefusal(refusal) && { isAwaited: true }) };
}

/** Leaves out of a wave the members that are locked, and those whose home is another region than most have. */
async function narrowWave(
  { ledger }: RequestContext,
  group: GroupRequest,
  drafts: readonly Operation[],
): Promise<GroupRequest> {
  const candidates = drafts.filter(({ id }) => group.members.some(({ operation }) => operation === id));
  const locksByCandidate = await Promise.all(candidates.map(({ application }) => loadActiveLocks(ledger, application)));
  const unlocked = candidates.filter((_, index) => locksByCandidate[index]?.length === 0);
  const kept = pickLargestHome(unlocked, ({ plan }) => plan.to);

  const leftOut = group.members.flatMap(({ application, wave, operation }) => {
    const draft = candidates.find(({ id }) => id === operation);
    if (draft === undefined || kept.includes(draft)) return [];
    const why = unlocked.includes(draft) ? `Its home is ${draft.plan.to}.` : 'It is locked.';
    return { application, wave, why: `${why} ${formatOwnMoveAdvice(draft.plan)}` };
  });
  const members = group.members.filter(({ operation }) => kept.some(({ id }) => id === operation));
  return { ...group, members, leftOut: [...group.leftOut, ...leftOut] };
}

async function chooseMembers(
  context: RequestContext,
  { id, name }: Pick<GroupRequest, 'id' | 'name'>,
  entries: readonly PlannedEntry[],
): Promise<GroupRequest> {
  const drafts = entries.flatMap(({ draft }) => draft ?? []);
  const leftOutByEntry = entries.map((entry) => findLeftOut(context, entry));
  const members = entries.flatMap(({ member }, index) => (leftOutByEntry[index] ? [] : member));
  const planned: GroupRequest = { id, name, members, leftOut: leftOutByEntry.filter((one) => one !== undefined) };

  const group = isWaveRequest(planned) ? await narrowWave(context, planned, drafts) : planned;
  const choices = drafts.flatMap(({ request }) => request.choices[0] ?? []);
  return keepSharedDatabasesTogether(context, group, choices);
}

/**
 * Loads the drafts of a group. Once any draft has been requested, the member list recorded with it is final, so that a
 * retried submission requests the remaining members.
 */
export async function loadGroupDraft(
  context: RequestContext,
  id: string,
  name: string,
): Promise<Result<GroupDraft, Refusal>> {
  const entries = await loadPlannedEntries(context, id);
  const drafts = entries.flatMap(({ draft }) => draft ?? []);
  const group =
    drafts.find(({ request }) => request.group !== undefined)?.request.group ??
    (await chooseMembers(context, { id, name }, entries));

  const members = group.members.flatMap(({ operation }) => drafts.find((draft) => draft.id === operation) ?? []);
  if (members.length === 0) {
    const reasons = group.leftOut.slice(0, 5).map((entry) => `${entry.application}: ${entry.why}`);
    const refusal = refuse('group-cannot-move', { group: name, why: reasons.join(' ') });
    return err(
      isWaveRequest(group) ? { ...refusal, next: `\`/dr failback ${name}\` lists their own failbacks.` } : refusal,
    );
  }

  const { ledger } = context;
  const locksByMember = await Promise.all(members.map(({ application }) => loadActiveLocks(ledger, application)));
  const shownRevisions = members.map((member) => [
    member.id,
    member.request.revision,
    member.request.choices[0]?.planHash,
  ]);
  return ok({
    group,
    members,
    locksByMember,
    fingerprint: hashText(JSON.stringify([shownRevisions, locksByMember])).slice(0, 36),
  });
}
