import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { openCliWorld } from '../world.ts';

test('doctor passes sound entrances, and both doctor and the audit find exchanged standby targets', async () => {
  const cli = await openCliWorld(withEntrances(2));
  onTestFinished(() => cli.close());
  const file = join(cli.folder, 'muster.yaml');
  await writeFile(file, cli.yaml);
  const { findings } = JSON.parse((await cli.muster(['doctor', '--json'])).out) as {
    findings: { status: string; what: string }[];
  };
  const statuses = findings.filter(({ what, status }) => /(api|admin)\.example/.test(what) && status !== 'skipped');
  expect(statuses.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(statuses).not.toEqual([]);
  await writeFile(
    file,
    cli.yaml.replaceAll(/(api|admin)(?=-1\.us-west-2)/g, (name) => (name === 'api' ? 'admin' : 'api')),
  );
  for (const command of ['doctor', 'audit']) {
    const { out } = await cli.muster([command, '--config', 'muster.yaml']);
    expect(out.split('adopt-record')[0]).toContain('traffic.entrances.0.standby.target');
  }
}, 300_000);
