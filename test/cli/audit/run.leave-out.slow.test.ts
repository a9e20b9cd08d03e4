import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runAudit } from '../../../cli/audit/run.ts';
import { removeGuardAfterEach, stubEnvironment } from '../audit-servers.ts';
import { clusterWithoutRecord } from '../discover/accounts.ts';
import { HOME, STANDBY, toState } from '../terraform-shapes.ts';
import { openCliWorld } from '../world.ts';

removeGuardAfterEach();

test('--leave-out takes the name of an ECS cluster that has a draft for each load balancer', async () => {
  const cli = await openCliWorld(undefined, 600_000);
  onTestFinished(cli.close);
  stubEnvironment(cli.environment);
  const file = join(cli.folder, 'state.json');
  const parts = [
    ...clusterWithoutRecord('store', ['store']),
    ...clusterWithoutRecord('staging', ['stg-web', 'stg-api']),
  ];
  writeFileSync(file, JSON.stringify(toState(parts)));
  const source = { pair: { home: HOME, standby: STANDBY }, stateFiles: [file] };
  expect(await runAudit(source, { isPaced: false, leftOut: ['staging'] })).toMatchObject({
    applications: [{ name: 'store' }],
    notChecked: expect.arrayContaining(['stg-web, because of --leave-out', 'stg-api, because of --leave-out']),
  });
  await expect(runAudit(source, { isPaced: false, leftOut: ['stagign'] })).rejects.toThrow("no application 'stagign'");
});
