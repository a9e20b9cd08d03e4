import { expect, test } from 'vitest';
import { findTemplateLimitProblem } from '../../infra/limits.ts';

test('the size error does not advise setting a resourcePrefix that is set', () => {
  const Resources = Object.fromEntries(Array.from({ length: 501 }, (_, nth) => [nth, {}]));
  const problem = findTemplateLimitProblem('muster', JSON.stringify({ Resources }), 'app-');
  expect(problem).toMatch(/covers only the names that begin with 'app-'.*describe fewer applications/);
  expect(problem).not.toContain('set deployment.resourcePrefix');
});
