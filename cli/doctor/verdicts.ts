import type { Config } from '../../core/base/config/schema.ts';
import { VERDICTS } from '../../core/base/verdicts.ts';
import { EMPTY_READINESS } from '../../core/engine/readiness.ts';
import { formatAnswer } from '../../core/engine/verdict/format.ts';
import { judgeReadiness } from '../../core/engine/verdict/verdict.ts';
import { listReadinessChecks } from '../../core/features/readiness/checks.ts';
import { toObserved, tryCall } from '../../lambdas/base/errors.ts';
import { createVerdictReader } from '../../lambdas/engine/verdict-records.ts';
import { type DeploymentTarget, getDeployedNames } from './deployment-target.ts';
import type { DoctorFinding } from './finding.ts';
import { openLedger } from './self-test.ts';

/**
 * Returns what each application's verdict adds to the checks that doctor has run. Doctor never asks the health page,
 * because a laptop may not reach what Muster reaches. It reads the watch's record, if there is a `deployment`.
 */
export async function judgeApplications(
  config: Config,
  deployment?: DeploymentTarget,
): Promise<{ readonly findings: readonly DoctorFinding[]; readonly notChecked: readonly string[] }> {
  const read =
    deployment && createVerdictReader(openLedger(deployment.region, getDeployedNames(deployment.prefix).table));
  const results = await Promise.all(
    Object.entries(config.applications).map(async ([name, app]) => {
      const observed = read && toObserved(await tryCall(read(name)));
      // The check of the self-test reports a ledger that cannot be read, and the self-test's result.
      const records = observed?.known ? observed : undefined;
      const repeatedIds = listReadinessChecks(app).map(({ id }) => id);
      // Only the hourly run meets the limits of Muster's own role, writes to the flag's bucket, and asks the application.
      const findings = (records?.value.readiness.findings ?? []).filter(
        ({ id, checks, verdict }) =>
          id.startsWith('denied ') ||
          (verdict === 'warn' && checks.some((check) => check === 'verify-headers' || check === 'health-endpoint')) ||
          checks.every((check) => check === 'flag-bucket' || !repeatedIds.includes(check)),
      );
      const readiness = { ...EMPTY_READINESS, findings };
      return { name, ...judgeReadiness(app, { now: new Date().toISOString(), records, readiness }) };
    }),
  );
  return {
    findings: results.flatMap(({ name, answer, reasons }) =>
      reasons
        .filter(({ source }) => source !== 'daily-test')
        .map(({ verdict, what, fix }) => ({
          area: `application ${name}`,
          status: VERDICTS[verdict].doctor,
          what,
          means: `by Muster’s own records, ${formatAnswer(name, answer, config.applications[name])}`,
          todo: fix,
        })),
    ),
    // An entry that applications share stands after those of single ones.
    notChecked: results
      .flatMap(({ notChecked }) => notChecked)
      .filter((item, index, all) => all.lastIndexOf(item) === index),
  };
}
