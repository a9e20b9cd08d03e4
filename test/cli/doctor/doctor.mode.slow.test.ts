import { expect, onTestFinished, test } from 'vitest';
import { runDoctor } from '../../../cli/doctor/doctor.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { openCliWorld } from '../world.ts';

test('doctor advises raising `mode: observe` before an outage happens', async () => {
  const cli = await openCliWorld();
  onTestFinished(() => cli.close());
  Object.assign(process.env, cli.environment);
  const yaml = cli.yaml.replace(
    '    traffic:\n      strategy: stop',
    '    mode: observe\n    traffic:\n      recordsInStack: false\n      strategy: stop',
  );
  const { findings } = await runDoctor(parseConfig(yaml), 'muster.yaml');
  expect(findings.filter(({ status }) => status === 'bad' || status === 'unknown')).toEqual([]);
  expect(findings.map(({ what }) => what).join()).toMatch(/shop has mode: observe.*cannot wait for an outage/);
});
