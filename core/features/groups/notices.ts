import type { Config } from '../../base/config/schema.ts';
import { groupBy } from '../../base/group-by.ts';
import { listEligibleApprovers } from '../../engine/approvals.ts';
import { formatList } from '../../engine/format/block-kit.ts';
import { getHomeRegion } from '../../engine/format/text.ts';
import type { GroupRequest } from '../../engine/group-request.ts';
import type { LedgerEvent } from '../../engine/ledger.ts';
import type { Operation } from '../../engine/operation.ts';
import {
  formatMissingCredentialsNotice,
  formatRoute53WaitNotice,
  listNextActions,
} from '../../slack/messages/next-action.ts';
import { formatMentionPrefix } from '../../slack/messages/state.ts';

/** A reply in the group's thread about what running members need. */
export interface GroupNotice {
  /** Recorded once it is posted. */
  readonly keys: readonly string[];
  readonly lines: readonly string[];
  readonly isBroadcast: boolean;
}

/**
 * Returns what is due and not yet in `notifiedKeys`, for members without a message of their own. People are mentioned
 * once for each wave and kind of action. Each new address is a line in the thread. Pure.
 */
export function listGroupNotices(
  group: GroupRequest,
  members: readonly { readonly operation: Operation; readonly op: readonly LedgerEvent[] }[],
  notifiedKeys: readonly string[],
  config: Config,
): readonly GroupNotice[] {
  const actions = members.flatMap(({ operation, op: events }) => {
    const wave = group.members.find((member) => member.operation === operation.id)?.wave;
    return listNextActions(operation).map(({ kind, statusSentence, shouldNotifyOn }) => {
      const keys = { waveKey: `${kind}/wave-${wave}`, memberKey: `${kind}/${operation.id}` };
      return { operation, kind, sentence: statusSentence, isDue: events.some(shouldNotifyOn), ...keys };
    });
  });
  const addressActions = actions.filter(
    ({ kind, isDue, memberKey }) => kind === 'new-address' && isDue && !notifiedKeys.includes(memberKey),
  );
  const addressNotice = {
    keys: addressActions.map(({ memberKey }) => memberKey),
    lines: addressActions.map(({ sentence }) => `• ${sentence}`),
    isBroadcast: false,
  };
  const broadcasts = [...groupBy(actions, ({ waveKey }) => waveKey)].flatMap(([waveKey, waveActions]) => {
    const dueAction = waveActions.find(({ isDue }) => isDue);
    if (dueAction === undefined || notifiedKeys.includes(waveKey)) return [];
    const operations = waveActions.map(({ operation }) => operation);
    const names = formatList(
      operations.map(({ application }) => application),
      3,
    );
    const abortableGroupName = operations.some(({ noReturn }) => noReturn === undefined) ? group.name : undefined;
    const { plan } = dueAction.operation;
    const text = {
      'route53-wait': formatRoute53WaitNotice(names, plan.to, abortableGroupName),
      'no-credentials': formatMissingCredentialsNotice(names, getHomeRegion(plan)),
      'new-address': `*Group ${group.name}: give ${names} a new database address now.* This thread has each address. Others of the group may follow there, without a mention. Muster continues meanwhile.`,
    }[dueAction.kind];
    const mentions = formatMentionPrefix(listEligibleApprovers(config, dueAction.operation), 8);
    return [{ keys: [waveKey], lines: [`${mentions}${text}`], isBroadcast: true }];
  });
  return [...(addressActions.length === 0 ? [] : [addressNotice]), ...broadcasts];
}
