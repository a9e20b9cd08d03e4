import { refuse } from '../../../core/base/refusals.ts';
import { type PersonLock, toEvents } from '../../../core/events/events.ts';
import { findLockToRemove, listActiveLocks } from '../../../core/ledger/person-locks.ts';
import {
  formatUnlockedReply,
  renderUnlockedMessage,
  toLocksData,
  toNoLockRefusalDetails,
} from '../../../core/slack/messages/locks-message.ts';
import { type CommandHandler, requirePerson } from './handler.ts';
import { postToChannelOrWarn, respondWithData, showRefusal } from './respond.ts';

/** `/dr unlock`: removes the caller's own lock, or the named person's. Notifies the channel and the lock's owner. */
export const handleUnlock: CommandHandler<'unlock'> = async (context, { application, personName }, request) => {
  const { id: by } = requirePerson(request);
  const triggerId = request.payload.triggerId;
  let activeLocks: readonly PersonLock[] = [];
  let removedLock: PersonLock | undefined;
  let isDuplicate = false;
  await context.ledger.append(context.ledger.lock(application), (records) => {
    const events = toEvents(records);
    isDuplicate = events.some((event) => event.type === 'lock-lifted' && event.data.command === triggerId);
    activeLocks = listActiveLocks(events);
    removedLock = findLockToRemove(context.config, activeLocks, by, personName);
    return isDuplicate || removedLock === undefined
      ? undefined
      : { type: 'lock-lifted', by, data: { of: removedLock.by, command: triggerId } };
  });
  // The command was delivered twice, and the first delivery was answered.
  if (isDuplicate) return;
  if (removedLock === undefined) {
    const refusal =
      activeLocks.length === 0
        ? refuse('not-locked', { application })
        : refuse('lock-of-others', toNoLockRefusalDetails(context.config, application, activeLocks, personName));
    return showRefusal(context, request, refusal);
  }
  const remainingLocks = activeLocks.filter((lock) => lock !== removedLock);
  const message = renderUnlockedMessage(context.config, application, removedLock, by, remainingLocks);
  await respondWithData(context, request, {
    data: { ...toLocksData(application, remainingLocks), removedLockOf: removedLock.by },
    text: `${await postToChannelOrWarn(context, message)}${formatUnlockedReply(context.config, application, remainingLocks)}`,
  });
};
