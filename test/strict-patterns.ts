import { expect } from 'vitest';

/**
 * Runs before every test file. `toMatchObject({ why: /text/ })` would pass with any value, because a RegExp has no
 * properties to compare. With this it fails, and its author writes `expect.stringMatching`.
 */
const MARK = Symbol.for('muster.strict-patterns');

if (!(MARK in globalThis)) {
  Object.assign(globalThis, { [MARK]: true });
  expect.addEqualityTesters([
    (actual, expected) =>
      expected instanceof RegExp ? actual instanceof RegExp && String(actual) === String(expected) : undefined,
  ]);
}
