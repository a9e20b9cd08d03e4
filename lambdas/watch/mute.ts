import { refuse } from '../../core/base/refusals.ts';
import { toEvents } from '../../core/events/events.ts';
import { findActiveMute } from '../../core/evidence/mute.ts';
import { locateApplication } from '../../core/operation/location.ts';
import { formatMutedPost, formatMutedReply, formatUnmutedPost } from '../../core/watch/mute-message.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { type CommandHandler, requirePerson } from '../slack/commands/handler.ts';
import { postToChannelOrWarn, respondWithData, showRefusal } from '../slack/commands/respond.ts';

/** `/dr mute`: records a mute or its end, and announces that in the channel. */
export const handleMute: CommandHandler<'mute'> = async (context, { application, duration_min, reason }, request) => {
  const { config, ledger } = context;
  const app = config.applications[application];
  if (app === undefined) throw new Error(`muster.yaml has no application ${application}`);
  const { id: by } = requirePerson(request);
  const command = request.payload.triggerId;
  const { operations } = await loadOperationsBackTo(ledger, application);
  const now = new Date().toISOString();
  let isDuplicate = false;
  const { records, appended } = await ledger.append(ledger.lock(application), (lockRecords) => {
    const events = toEvents(lockRecords);
    isDuplicate = events.some(({ data }) => 'command' in data && data.command === command);
    if (isDuplicate) return undefined;
    if (duration_min === null)
      return findActiveMute(events, operations, now) && { type: 'mute-lifted', by, data: { reason, command } };
    const until = new Date(Date.parse(now) + duration_min * 60_000).toISOString();
    return { type: 'mute-set', by, data: { until, reason, command } };
  });
  // The command was delivered twice, and the first delivery was answered.
  if (isDuplicate) return;
  if (appended === undefined) return showRefusal(context, request, refuse('not-muted', { application }));
  const mute = findActiveMute(toEvents(records), operations, now);
  const isAway = locateApplication(app, operations) === 'standby';
  const [text, reply] = mute
    ? [formatMutedPost(config, application, mute), formatMutedReply(application, app, mute, isAway)]
    : [formatUnmutedPost(config, application, by), `${application} is no longer muted.`];
  await respondWithData(context, request, {
    data: { application, muted: mute !== undefined, ...(mute && { mute }) },
    text: `${await postToChannelOrWarn(context, { text, blocks: [] })}${reply}`,
  });
};
