import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { runAudit } from '../../../cli/audit/run.ts';
import { withSameNames } from '../../../sandbox/explorer/settings/database-settings.ts';
import { removeGuardAfterEach, stubEnvironment } from '../audit-servers.ts';
import { openCliWorld } from '../world.ts';

const [home, standby] = ['us-east-1', 'us-west-2'];

removeGuardAfterEach();

test('init accepts two clusters with the same name, and the audit blames the one that has failed', async () => {
  const cli = await openCliWorld(withSameNames, 600_000);
  onTestFinished(cli.close);

  const flags = `--home ${home} --standby ${standby} --team T0MUSTER1 --channel C0INCIDENT --approver Ana:U0ANA --approver Bo:U0BO`;
  expect(await cli.muster(['init', ...flags.split(' '), '--out', 'new.yaml'])).toMatchObject({ status: 0 });
  const { applications } = parse(await readFile(join(cli.folder, 'new.yaml'), 'utf8'));
  expect(applications.shop.database).toMatchObject({ home: 'shop-db', standby: 'shop-db' });

  stubEnvironment(cli.environment);
  cli.world.services.rds.setStatus(standby, 'shop-db', 'stopped');
  const audit = JSON.stringify(await runAudit({ pair: { home, standby }, stateFiles: [] }, { isPaced: false }));
  expect(audit).toMatch(/shop-db in us-west-2[^"]* stopped/);
  expect(audit).not.toMatch(/shop-db in us-east-1[^"]* stopped/);
});
