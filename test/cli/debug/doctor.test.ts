import { expect, test } from 'vitest';
import { summarizeDoctor } from '../../../cli/debug/doctor.ts';
import { createDoctorReport, formatDoctorJson } from '../../../cli/doctor/report.ts';
import { listReadinessChecks } from '../../../core/readiness/checks.ts';
import { getShop } from '../../core/fixture.ts';
import { runDoctor } from '../doctor-checks.ts';

test('the debug file names each check that fails in doctor, whose own JSON stays as released', async () => {
  const [check] = listReadinessChecks(getShop()).filter(({ id }) => id === 'ttl');
  const checks = [
    { ...check, run: async () => [{ verdict: 'fail', id: 'long', what: 'it is long', fix: 'lower it' }] },
  ];
  const report = createDoctorReport(await runDoctor(getShop(), checks as never), 'go on');

  expect(summarizeDoctor(report, ['shop']).areas).toMatchObject([{ badChecks: ['ttl'] }]);
  expect(formatDoctorJson(report)).not.toContain('"check":');
});
