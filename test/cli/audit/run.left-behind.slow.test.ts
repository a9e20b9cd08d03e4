import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runAudit } from '../../../cli/audit/run.ts';
import { toCnames } from '../../sim/broken-standby/account.ts';
import { API, addBalancer } from '../../sim/broken-standby/left-behind.ts';
import { removeGuardAfterEach, serve, stubEnvironment } from '../audit-servers.ts';
import { openCliWorld } from '../world.ts';

removeGuardAfterEach();

test('the audit names a stranded name and a second database', async () => {
  const cli = await openCliWorld(undefined, 600_000);
  onTestFinished(cli.close);
  stubEnvironment(cli.environment);
  addBalancer(cli.world, 'us-east-1', toCnames({ 'api.example.org': API }));
  const environment = [{ name: 'LEDGER', value: 'ledger.cluster-c0example.us-west-2.rds.amazonaws.com' }];
  const containerDefinitions = [{ name: 'web', image: 'web:1', environment }];
  cli.world.services.ecs.seedTaskDefinition('us-west-2', { family: 'shop-web', cpu: '256', containerDefinitions });
  const configFile = join(cli.folder, 'audited.yaml');
  writeFileSync(configFile, cli.yaml);
  const standbyUrls = new Map([['shop', await serve((_, response) => response.end())]]);
  const result = await runAudit({ configFile }, { isPaced: false, standbyUrls, answerLimit_ms: 15_000 });
  const shop = typeof result === 'number' ? undefined : result.applications.find(({ name }) => name === 'shop');
  expect(shop?.verdict).toBe('not-ready');
  expect(shop?.findings.map(({ verdict, part, what }) => `${verdict} [${part}] ${what}`)).toEqual(
    expect.arrayContaining([
      'fail [traffic] api.example.org points to the load balancer api-1 in us-east-1, and a promote does not move it',
      'warn [service web] the variable LEDGER names the database ledger, which Muster does not move',
    ]),
  );
});
