import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import {
  type CheckContext,
  type CheckOutcome,
  hasPassed,
  listNotChecked,
  type ReadinessCheck,
  runCheckSafely,
} from '../../core/checks/check.ts';
import { SERVICES_CHECK } from '../../core/compute/checks.ts';
import { listReadinessChecks } from '../../core/features/readiness/checks.ts';
import { hasDriver } from './observe.ts';
import type { CheckName, Problem } from './parts.ts';
import { NOT_ASKED_ID } from './reader.ts';

/** The checks that an audit skips, because they examine a deployed Muster and not the application. */
const DEPLOYMENT_CHECKS: readonly CheckName[] = ['lambda-concurrency', 'armed', 'isolation', 'own-parts', 'own-rights'];

interface CheckResults {
  readonly problems: readonly Problem[];
  readonly passed: readonly CheckName[];
  readonly notChecked: readonly string[];
}

const toName = ({ id, title }: ReadinessCheck): CheckName =>
  id ?? (title === SERVICES_CHECK.title ? 'services' : 'settings');

/** Runs the readiness checks, except those that muster.yaml leaves out or that need a value that is not filled in. */
export async function runChecks(context: CheckContext, skippedChecks: readonly CheckName[]): Promise<CheckResults> {
  const { app } = context;
  const leftOut: readonly { readonly check: CheckName; readonly why: string }[] = [
    ...(app.readiness?.leaveOut ?? []),
    ...(app.verify.headers ? [{ check: 'verify-headers', why: 'an audit reads no secret' } as const] : []),
  ];
  const excluded = new Set([...DEPLOYMENT_CHECKS, ...skippedChecks, ...leftOut.map(({ check }) => check)]);
  const results = await Promise.all(
    listReadinessChecks(app)
      .filter((check) => !excluded.has(toName(check)))
      .map(async (check) => ({ name: toName(check), outcomes: await runCheckSafely(() => check.run(context)) })),
  );
  const listOutcomes = (wanted: CheckName): readonly CheckOutcome[] =>
    results.flatMap(({ name, outcomes }) => (name === wanted ? outcomes : []));
  return {
    problems: results.flatMap(({ name, outcomes }) => outcomes.flatMap((outcome) => toProblems(app, name, outcome))),
    passed: [...new Set(results.map(({ name }) => name))].filter((name) => hasPassed(listOutcomes(name))),
    notChecked: [
      ...leftOut.map(({ check, why }) => `the check ${check}: ${why}`),
      ...listNotChecked(results.flatMap(({ outcomes }) => outcomes)),
    ],
  };
}

function toProblems(app: ApplicationConfig, check: CheckName, outcome: CheckOutcome): readonly Problem[] {
  if (outcome.verdict === 'pass') return [];
  const { id, verdict, what, fix } = outcome;
  if (id.endsWith(NOT_ASKED_ID)) {
    if (check === 'switches' || check === 'traffic-switch') {
      const subject = check === 'switches' ? 'a switch' : 'the traffic';
      return [{ check, verdict, what: `the driver of ${subject} was not asked: an audit invokes no function`, fix }];
    }
    // Avoid a duplicate: `listUnseenServices` already reports each service whose driver was not called.
    if (app.services.some(hasDriver)) return [];
  }
  // The quota check covers all applications, so a missing service may be another application's. Report it as unknown.
  return [{ check, verdict: check === 'quotas' && id.startsWith('absent ') ? 'unknown' : verdict, what, fix }];
}
