import { expect, onTestFinished, test, vi } from 'vitest';
import { bad, notice, warn } from '../../../cli/doctor/finding.ts';
import { printFindings } from '../../../cli/setup/context.ts';

test('setup prints a notice alone, a warning with its advice, and an error without it', () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const problem = { what: 'it differs', means: 'it fails', todo: 'deploy' };

  printFindings([notice('deployment', 'it shrinks'), warn('deployment', problem), bad('deployment', problem)]);
  expect(log.mock.calls.flat()).toEqual([
    '\nNote: it shrinks.',
    '\nWarning: it differs. So it fails.\nTo do: deploy.',
    '\nit differs. So it fails.',
  ]);
});
