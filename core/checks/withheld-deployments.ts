import type { CheckOutcome, LockoutRisk } from './check.ts';
import { formatFindingId, listFindingSubjects } from './finding-ids.ts';

interface Advice {
  readonly id: string;
  readonly fix: string;
  readonly deploysTo?: string;
  readonly lockoutRisk?: LockoutRisk;
}

/** Returns the id of the warning that a secret's value may lock new tasks out of a region's database. */
export const formatLockoutId = (region: string, secretName: string): string =>
  formatFindingId({ kind: 'lockout', subject: `${region} ${secretName}` });

/** Marks a finding whose fix replaces a service's running tasks in a region. */
export const markDeployment = (region: string, outcome: CheckOutcome): CheckOutcome =>
  outcome.verdict === 'pass' ? outcome : { ...outcome, deploysTo: region };

/** Marks a finding after which Muster cannot rule out a lockout. */
export const markLockoutRisk = (lockoutRisk: LockoutRisk, outcome: CheckOutcome): CheckOutcome =>
  outcome.verdict === 'pass' ? outcome : { ...outcome, lockoutRisk };

/** Returns a finding's fix. While another finding shows a lockout or the risk of one, the fix deploys nothing. */
export function getSafeFix({ fix, deploysTo }: Advice, findings: readonly Advice[]): string {
  if (deploysTo === undefined) return fix;
  const lockouts = listFindingSubjects(findings, 'lockout').map((subject) => subject.split(' '));
  const names = new Set([
    ...lockouts.flatMap(([region, secretName = '']) => (region === deploysTo ? secretName : [])),
    ...findings.flatMap(({ lockoutRisk }) => (lockoutRisk?.region === deploysTo ? lockoutRisk.secretName : [])),
  ]);
  if (names.size === 0) return fix;
  return `change nothing yet, because the repair replaces the tasks in ${deploysTo}. First make sure that the writer accepts the current value of ${[...names].join(', ')}`;
}
