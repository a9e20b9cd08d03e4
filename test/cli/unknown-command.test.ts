import { expect, test } from 'vitest';
import { formatUnknownCommand } from '../../cli/unknown-command.ts';

test.each(['uninstall', 'Uninstal', 'undeploy', 'destroy', 'tear down', 'remove', 'delete'])(
  '%s leads to the guide for the removal, and not to setup',
  (line) => {
    const text = formatUnknownCommand(line.split(' '));
    expect(text).toContain('docs/guides/upgrade-and-remove.md#remove-muster');
    expect(text).not.toContain('setup');
  },
);

test.each([
  ['install', "did you mean 'setup'?"],
  ['deploy', "did you mean 'setup'?"],
  ['upgrade', 'To upgrade Muster, follow'],
])('%s is not taken for a removal', (word, advice) => {
  expect(formatUnknownCommand([word])).toContain(advice);
});
