import { expect, test } from 'vitest';
import { createFindings, formatViolations } from '../../sequences/findings.ts';
import { searchFrom } from '../../sequences/search.ts';
import { STARTS } from '../../sequences/starts.ts';

// The whole search is too long for one shard. In test/sim, each start's title picks its shard.
test.each(STARTS)('the properties of the database call hold for every three events after $name', async (start) => {
  const findings = createFindings();
  await searchFrom(start, 3, findings);
  expect(findings.violations.size, formatViolations(findings)).toBe(0);
});
