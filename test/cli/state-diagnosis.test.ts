import { expect, test } from 'vitest';
import { diagnoseNonJsonText } from '../../cli/discover/state-diagnosis.ts';

test.each(['', ' (line 3 column 1)'])('an error in a state’s JSON has its line, if Node adds "%s"', (suffix) => {
  const error = new SyntaxError(`Expected double-quoted property name in JSON at position 18${suffix}`);
  expect(diagnoseNonJsonText('{\n  "version": 4,\n}', error)[0]).toMatch(/in line 3 column 1$/);
});
