import type { NewEvent } from '../../core/events/events.ts';

/** What is compared as a whole or set again: configurations, the plan, and the values of resources. */
const DATA = new Set(['terms', 'plan', 'shape', 'before', 'after', 'value']);

/** Replaces every letter and space, so that no part of the text matches any more. Different texts stay different. */
const scramble = (text: string): string =>
  text
    .replace(/[a-z]/gi, (letter) => String.fromCharCode(letter.charCodeAt(0) + (/z/i.test(letter) ? -25 : 1)))
    .replaceAll(' ', '-');

/** Returns the event with every text of more than one word scrambled. */
export const reworded = <Event extends NewEvent>(event: Event): Event => ({ ...event, data: changed(event.data) });

function changed<Value>(value: Value): Value {
  // A text that was copied from an earlier event has no space left, so it is scrambled only once.
  if (typeof value === 'string') return (value.includes(' ') ? scramble(value) : value) as Value;
  if (Array.isArray(value)) return value.map(changed) as Value;
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, DATA.has(key) ? member : changed(member)]),
  ) as Value;
}
