import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from './sources.ts';

test('the workflow has a job for each stage of .ci/run', () => {
  const { jobs } = parse(readFileSync(join(ROOT, '.github/workflows/ci.yaml'), 'utf8'));
  expect(readFileSync(join(ROOT, '.ci/run'), 'utf8')).toContain(
    `stages=(${jobs.test.strategy.matrix.stage.join(' ')})`,
  );
});

// macOS has bash 3, which lacks the script's tables.
test.runIf(process.platform === 'linux')('a misspelt stage is refused before anything is installed', () => {
  const { status, stdout, stderr } = spawnSync(join(ROOT, '.ci/run'), ['tset'], { encoding: 'utf8' });
  expect([status, stdout, stderr]).toEqual([2, '', expect.stringMatching(/no stage 'tset'.*test e2e/)]);
});

test('toMatchObject fails if a bare regular expression does not match the text', () => {
  expect(() => expect({ why: 'one text' }).toMatchObject({ why: /another/ })).toThrow();
});
