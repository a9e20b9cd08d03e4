import { toLocalTime } from '../../core/base/calendar.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { parseReminderAction } from '../../core/reminders/ids.ts';
import { interactiveElements } from '../../simulator/slack/blocks.ts';
import { isObject, type Json, objectOf, stringOf } from '../../simulator/slack/json.ts';
import type { Message } from '../../simulator/slack/model.ts';

export interface Reminder {
  readonly at: string;
  /** The local time of the reminder in `drills.timeZone`. */
  readonly local: string;
  readonly about: readonly Told[];
}

/** The part of a reminder that is about one application. */
export interface Told {
  readonly application: string;
  /** The Slack user ids that the text mentions. */
  readonly to: readonly string[];
  readonly says: string;
}

/** Returns a message of the channel as a reminder, or undefined if it is none. */
export function reminderIn(message: Message, at_ms: number, { drills }: Config): Reminder | undefined {
  if (message.thread_ts !== undefined || message.deleted) return undefined;
  const blocks = [...message.blocks];
  const about = blocks.flatMap((block, index): readonly Told[] => {
    const application = applicationOf(block);
    if (application === undefined) return [];
    const before = blocks[index - 1];
    const says = before === undefined ? '' : (stringOf(objectOf(before, 'text') ?? {}, 'text') ?? '');
    return [{ application, to: [...says.matchAll(/<@([A-Z0-9]+)>/g)].map(([, id = '']) => id), says }];
  });
  if (about.length === 0) return undefined;
  const { day, time } = toLocalTime(at_ms, drills.timeZone);
  return { at: new Date(at_ms).toISOString(), local: `${day} ${time}`, about };
}

/** Returns the application of a row of buttons in a reminder. */
export function applicationOf(block: Json): string | undefined {
  const [button] = interactiveElements(block).filter((one) => parseReminderAction(stringOf(one, 'action_id') ?? ''));
  if (button === undefined) return undefined;
  const value: unknown = JSON.parse(stringOf(button, 'value') ?? 'null');
  return isObject(value) ? stringOf(value, 'reminder') : undefined;
}
