import { isObject } from './json.ts';

/**
 * Deeply compares two events, or parts of them. Fields named `says` are ignored, because they hold display text on
 * which no decision depends.
 */
export function isSameIgnoringWording(left: unknown, right: unknown): boolean {
  if (!isObject(left) || !isObject(right)) return left === right;
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  keys.delete('says');
  return [...keys].every((key) => isSameIgnoringWording(left[key], right[key]));
}
