import { refuse } from '../../../core/base/refusals.ts';
import { type PersonLock, toEvents } from '../../../core/engine/ledger.ts';
import { findLockToRemove, listActiveLocks } from '../../../core/engine/person-locks.ts';
import {
  describeOthersLocks,
  formatUnlockedReply,
  renderUnlockedMessage,
  toLocksData,
} from '../../../core/features/locks/locks-message.ts';
import { type CommandHandler, requirePerson } from '../../slack/commands/handler.ts';
import { postToChannel, respondWithData, showRefusal } from '../../slack/commands/respond.ts';

/**
 * `/dr unlock`: removes the caller's own lock, or the named person's. The channel reads it, and so does the lock's
 * owner.
 */
export const handleUnlock: CommandHandler<'unlock'> = async (context, { application, personName }, request) => {
  const { id: by } = requirePerson(request);
  const command = request.payload.triggerId;
  let activeLocks: readonly PersonLock[] = [];
  let removed: PersonLock | undefined;
  let isRepeated = false;
  await context.ledger.append(context.ledger.lock(application), (records) => {
    const events = toEvents(records);
    isRepeated = events.some((event) => event.type === 'lock-lifted' && event.data.command === command);
    activeLocks = listActiveLocks(events);
    removed = findLockToRemove(activeLocks, by, personName);
    return isRepeated || removed === undefined
      ? undefined
      : { type: 'lock-lifted', by, data: { of: removed.by, command } };
  });
  // The command was delivered twice, and the first delivery was answered.
  if (isRepeated) return;
  if (removed === undefined) {
    const refusal =
      activeLocks.length === 0
        ? refuse('not-locked', { application })
        : refuse('lock-of-others', describeOthersLocks(context.config, application, activeLocks, personName));
    return showRefusal(context, request, refusal);
  }
  const remaining = activeLocks.filter((lock) => lock !== removed);
  const message = renderUnlockedMessage(context.config, application, removed, by, remaining);
  await respondWithData(context, request, {
    data: { ...toLocksData(application, remaining), removedLockOf: removed.by },
    text: `${await postToChannel(context, message)}${formatUnlockedReply(context.config, application, remaining)}`,
  });
};
