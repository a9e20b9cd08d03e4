import { expect, test } from 'vitest';
import { createFindings, formatCounts, formatViolations } from './findings.ts';
import { searchFrom } from './search.ts';
import { STARTS } from './starts.ts';

test('the properties of the database call hold for every sequence of three events', {
  timeout: 1_800_000,
}, async () => {
  const findings = createFindings();
  for (const start of STARTS) await searchFrom(start, 3, findings);

  process.stdout.write(`\n${formatCounts(findings)}\n`);
  expect(findings.violations.size, formatViolations(findings)).toBe(0);

  const unusedExceptions = [...findings.exceptions].flatMap(([name, paths]) => (paths.size === 0 ? [name] : []));
  expect(unusedExceptions).toEqual([]);
});
