import { isObject } from './json.ts';

/**
 * Returns whether two events, or parts of them, say the same. Fields called `says` contain words for people. They are
 * shown, and no decision compares them.
 */
export function isSameIgnoringWording(left: unknown, right: unknown): boolean {
  if (!isObject(left) || !isObject(right)) return left === right;
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  keys.delete('says');
  return [...keys].every((key) => isSameIgnoringWording(left[key], right[key]));
}
