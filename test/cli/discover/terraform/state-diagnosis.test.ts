import { expect, test } from 'vitest';
import { diagnoseNonJsonText } from '../../../../cli/discover/terraform/state-diagnosis.ts';

test.each(['', ' (line 3 column 1)'])(
  'a JSON error in a state file reports its line when Node’s message ends in "%s"',
  (suffix) => {
    const error = new SyntaxError(`Expected double-quoted property name in JSON at position 18${suffix}`);
    expect(diagnoseNonJsonText('{\n  "version": 4,\n}', error)[0]).toMatch(/in line 3 column 1$/);
  },
);
