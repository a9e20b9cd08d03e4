import { expect, test } from 'vitest';
import { listSources, stripComments } from './sources.ts';

const STRING_PATTERN = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g;

/** After nested template literals, `stripComments` may take a comment for a string. */
const COMMENT_LINE_PATTERN = /^\s*(\/\/|\/\*| \*).*$/gm;

/** Returns the sentences that use a form of "hold". Ids and interpolated code do not count. */
const listSentencesWithHold = (code: string): readonly string[] =>
  (stripComments(code.replace(COMMENT_LINE_PATTERN, '')).match(STRING_PATTERN) ?? []).filter((text) =>
    /[a-z] (holds?|held|holding)[ .,:;'"`]/.test(text.replace(/\$\{[^}]*\}?/g, 'name')),
  );

test('the search finds "hold" in a sentence, but not in an id or a comment', () => {
  expect(listSentencesWithHold("say('held-home', 'it is on hold', hold); // 'it holds'")).toEqual(["'it is on hold'"]);
});

test('messages say block, delay, keep, contain or remain true instead of "hold"', () => {
  // The hashes of stored reports cover the words in released/.
  const files = listSources().filter(({ path }) => /^(core|lambdas|client|cli)\/(?!.*\/released\/)/.test(path));
  expect(files.flatMap(({ path, text }) => listSentencesWithHold(text).map((line) => `${path}: ${line}`))).toEqual([]);
});
