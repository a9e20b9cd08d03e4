import { expect, test } from 'vitest';
import { formatAudit } from '../../../cli/audit/text.ts';
import { buildApplicationAudit, buildAudit } from '../audit-results.ts';

const buildApp = (name: string, assumed: readonly string[]) => ({
  ...buildApplicationAudit(name, 'ready'),
  assumed,
  notChecked: ['writes'],
});

test('a line that applications share is printed once, under their names', () => {
  const text = formatAudit(
    buildAudit('ready', [buildApp('a', ['loss', 'own']), buildApp('b', ['loss']), buildApp('c', [])]),
  );
  expect(text).toContain('  Assumed: own\n\nb: READY');
  expect(text).toContain('For all applications:\n  Not checked: writes\n\nFor a, b:\n  Assumed: loss\n');
  expect(text.match(/loss|writes/g)).toHaveLength(2);
});

test('a sole application keeps its lines', () => {
  expect(formatAudit(buildAudit('ready', [buildApp('a', ['loss'])]))).toContain(
    'push a`\n  Assumed: loss\n  Not checked: writes\n',
  );
});

test('an application with several DNS names lists them', () => {
  const app = { ...buildApp('a', []), names: ['www.example.com', 'api.example.com'] };
  expect(formatAudit(buildAudit('ready', [app]))).toContain('\n  Names: www.example.com, api.example.com\n');
});
