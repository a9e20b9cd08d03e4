import type { Outcome } from './model.ts';

/**
 * The possible ends of a Terraform run in a build. `terraform plan -detailed-exitcode` exits with 0 without changes, 2 with
 * changes and 1 after an error (Terraform CLI, "Command: plan"); a buildspec without that option succeeds with changes.
 */
const PLAN = 'terraform plan -input=false -detailed-exitcode';
const APPLY = 'terraform apply -input=false -auto-approve';

export function planWithoutChanges(): Outcome {
  const words = 'found no differences, so no changes are needed.';
  const log = [
    'No changes. Your infrastructure matches the configuration.',
    '',
    `Terraform has compared your real infrastructure against your configuration and ${words}`,
  ];
  return { succeeds: true, log };
}

/** Returns the outcome of a Terraform plan that finds changes. `changes` are the lines that the plan prints. */
export function planWithChanges(
  changes: readonly string[],
  { succeeds = false }: { readonly succeeds?: boolean } = {},
): Outcome {
  const log = ['Terraform will perform the following actions:', '', ...changes];
  return succeeds ? { succeeds, log } : { succeeds, log, failed: { command: PLAN, exitStatus: 2 } };
}

export function planFails(error: string): Outcome {
  return { succeeds: false, log: [`Error: ${error}`], failed: { command: PLAN, exitStatus: 1 } };
}

/** Returns the outcome of a successful Terraform apply. `apply` makes its changes in the simulated world. */
export const applies = (apply: () => void): Outcome => ({
  succeeds: true,
  log: ['Apply complete! Resources: 1 added, 0 changed, 0 destroyed.'],
  apply,
});

/** Returns the outcome of a failed Terraform apply. `apply` makes any changes that came before the failure. */
export function applyFails(error: string, apply?: () => void): Outcome {
  const failed = { command: APPLY, exitStatus: 1 };
  return { succeeds: false, log: [`Error: ${error}`], failed, ...(apply === undefined ? {} : { apply }) };
}
