import { type Message, quoteText, section } from '../../engine/format/block-kit.ts';

declare module '../../engine/ledger.ts' {
  interface EventData {
    /** watch#: in a stream of its own. The message that says that the standby's application fails, or no longer does. */
    'standby-told': { readonly channel: string; readonly ts: string; readonly isOver: boolean };
  }
}

/** `objection` is undefined once the failure is over. Users are served, so the message mentions no one. */
export function renderStandbyMessage(name: string, objection: string | undefined, isOut = false): Message {
  const text =
    objection === undefined
      ? `*The standby of ${name} passes its checks again.*`
      : `:warning: *The standby of ${name} fails.* ${quoteText(objection, 300)}. Repair it before you ${isOut ? 'put it back' : 'promote'}. \`/dr status ${name}\` shows both regions.`;
  return { text: text.replaceAll('*', ''), blocks: [section(text)] };
}
