import { spawnSync } from 'node:child_process';
import { expect, type TestContext } from 'vitest';
import type { PackagedStack } from '../../infra/terraform/package.ts';

interface LintFinding {
  readonly Level: string;
  readonly Message: string;
  readonly Location: { readonly Path: readonly unknown[] };
}

/** Runs cfn-lint on a package's templates, or skips the test without it. */
export function listLintErrors(
  { skip }: TestContext,
  cwd: string,
  stacks: readonly PackagedStack[],
): readonly string[] {
  const args = ['--format', 'json', ...stacks.map(({ template }) => template)];
  const { error, stdout, stderr } = spawnSync('cfn-lint', args, { cwd, encoding: 'utf8', maxBuffer: 1e8 });
  if (error !== undefined) skip('NOT CHECKED: cfn-lint is not installed');
  if (stdout === '') throw new Error(`cfn-lint does not run here: ${stderr}`);
  const findings: readonly LintFinding[] = JSON.parse(stdout);
  // Its warnings show that it has read the templates.
  expect(findings.length).toBeGreaterThan(0);
  return findings
    .filter(({ Level }) => Level === 'Error')
    .map(({ Message, Location }) => `${Location.Path.join('/')}: ${Message}`);
}
