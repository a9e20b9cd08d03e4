import { normalizeTypedName } from '../../../core/base/name-matching.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { toEvents } from '../../../core/events/events.ts';
import { type FollowUp, listFollowUps, withoutRebuildAdvice } from '../../../core/flows/follow-ups.ts';
import { formatFollowUp } from '../../../core/slack/messages/follow-ups.ts';
import { formatPersonName } from '../../../core/slack/messages/state.ts';
import { loadTaskRecords } from '../../flows/task-records.ts';
import { type CommandHandler, requirePerson } from './handler.ts';
import { postToChannelOrWarn, respondWithData, showRefusal } from './respond.ts';

/**
 * `/dr dismiss`: removes an entry from the list of follow-ups, and announces that in the channel. Changes nothing in
 * AWS.
 */
export const handleDismiss: CommandHandler<'dismiss'> = async (context, { application, followUpKind }, request) => {
  const { config, ledger } = context;
  const { id: by } = requirePerson(request);
  const triggerId = request.payload.triggerId;
  const { recentOperations, earlierMoves } = await loadTaskRecords(ledger, application, 1);
  const operations = [...recentOperations, ...earlierMoves];

  let openFollowUps: readonly FollowUp[] = [];
  let dismissed: FollowUp | undefined;
  let isDuplicate = false;
  await ledger.append(ledger.lock(application), (records) => {
    const events = toEvents(records);
    isDuplicate = events.some((event) => event.type === 'follow-up-dismissed' && event.data.command === triggerId);
    openFollowUps = listFollowUps(operations, events, config.applications[application], new Date().toISOString());
    dismissed = openFollowUps.findLast(({ kind }) => kind === normalizeTypedName(followUpKind));
    if (isDuplicate || dismissed === undefined) return undefined;
    return {
      type: 'follow-up-dismissed',
      by,
      data: { kind: dismissed.kind, operation: dismissed.operation, command: triggerId },
    };
  });

  // The command was delivered twice, and the first delivery was answered.
  if (isDuplicate) return;
  if (dismissed === undefined) {
    const [firstFollowUp] = openFollowUps;
    const kindsText = openFollowUps.map(({ kind }) => `\`${kind}\``).join(', ');
    const refusal =
      firstFollowUp === undefined
        ? refuse('nothing-to-dismiss', { application })
        : refuse('entry-unknown', { application, kinds: kindsText, first: firstFollowUp.kind });
    return showRefusal(context, request, refusal);
  }

  const text = `${formatPersonName(config, by)} took this off the list of ${application}: ${formatFollowUp(withoutRebuildAdvice(dismissed), config.deployment.runbookUrl)}`;
  const warning = await postToChannelOrWarn(context, { text, blocks: [] });
  await respondWithData(context, request, {
    data: {
      application,
      dismissed,
      followUps: openFollowUps.filter((followUp) => followUp !== dismissed),
    },
    text: `${warning}\`${dismissed.kind}\` is off the list of ${application}. Muster changed nothing in AWS.`,
  });
};
