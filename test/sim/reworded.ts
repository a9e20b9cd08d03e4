import type { NewEvent } from '../../core/events/events.ts';

/** What is compared as a whole or set again: configurations, the plan, and the values of resources. */
const DATA = new Set(['terms', 'plan', 'shape', 'before', 'after', 'value']);

/** The lists whose members have a finding's id. It has spaces, but its text is fixed (core/checks/finding-ids.ts). */
const FINDING_LISTS = new Set(['findings', 'told', 'unanswered']);

/** Replaces every letter and space, so that no part of the text matches any more. Different texts stay different. */
const scramble = (text: string): string =>
  text
    .replace(/[a-z]/gi, (letter) => String.fromCharCode(letter.charCodeAt(0) + (/z/i.test(letter) ? -25 : 1)))
    .replaceAll(' ', '-');

/** Returns the event with every text of more than one word scrambled. */
export const reworded = <Event extends NewEvent>(event: Event): Event => ({ ...event, data: changed(event.data) });

function changed<Value>(value: Value, parentKey = ''): Value {
  // A text that was copied from an earlier event has no space left, so it is scrambled only once.
  if (typeof value === 'string') return (value.includes(' ') ? scramble(value) : value) as Value;
  if (Array.isArray(value)) return value.map((member) => changed(member, parentKey)) as Value;
  if (value === null || typeof value !== 'object') return value;
  const isData = (key: string): boolean => DATA.has(key) || (key === 'id' && FINDING_LISTS.has(parentKey));
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, isData(key) ? member : changed(member, key)]),
  ) as Value;
}
