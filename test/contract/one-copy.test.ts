import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ROOT } from './sources.ts';

/**
 * Two copies of an SDK package make every bundle with both larger and slower to start. Settings of one copy do not
 * reach the other. `npm dedupe`, or one version for all in package.json, removes the second copy.
 */
test('package-lock.json has only one copy of each AWS SDK package', () => {
  const { packages } = JSON.parse(readFileSync(`${ROOT}package-lock.json`, 'utf8')) as { packages: object };
  const sdk = Object.keys(packages).filter((path) => /node_modules\/@(aws-sdk|smithy)\/[^/]+$/.test(path));
  expect(sdk.length).toBeGreaterThan(30);
  expect(sdk.filter((path) => path.split('node_modules/').length > 2)).toEqual([]);
});
