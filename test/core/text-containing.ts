import { expect } from 'vitest';

/** Matches a text that contains each of these facts, in any order. */
export const textContaining = (...facts: readonly (string | number)[]) =>
  expect.stringMatching(
    new RegExp(
      `^${facts.map((fact) => `(?=.*${String(fact).replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&')})`).join('')}`,
      's',
    ),
  );
