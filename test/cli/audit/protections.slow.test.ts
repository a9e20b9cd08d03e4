import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runAudit } from '../../../cli/audit/run.ts';
import { ENTRANCE_DNS_FAULTS } from '../../../sandbox/world/entrance-faults.ts';
import { removeGuardAfterEach, stubEnvironment } from '../audit-servers.ts';
import { openCliWorld } from '../world.ts';

removeGuardAfterEach();

test('the audit fails for a protected record, and a denied read changes no verdict', async () => {
  const cli = await openCliWorld(undefined, 600_000);
  onTestFinished(() => cli.close());
  stubEnvironment(cli.environment);
  vi.spyOn(console, 'error').mockImplementation(() => {});
  const configFile = join(cli.folder, 'audited.yaml');
  writeFileSync(configFile, cli.yaml);
  const auditBlog = async () => {
    const result = await runAudit({ configFile }, { isPaced: false, standbyUrls: new Map() });
    return typeof result === 'number' ? undefined : result.applications.find(({ name }) => name === 'blog');
  };
  const healthy = await auditBlog();
  expect(healthy?.passed).toContain('record-protections');

  for (const { entrances } of cli.world.applications) ENTRANCE_DNS_FAULTS.protected(cli.world, entrances[0]);
  expect((await auditBlog())?.findings[0]).toMatchObject({
    verdict: 'fail',
    check: 'record-protections',
    part: 'traffic',
  });

  cli.deny = ({ action }) => action === 'ListResourceRecordSetProtections';
  const denied = await auditBlog();
  expect(denied).toMatchObject({ verdict: healthy?.verdict, findings: healthy?.findings });
  expect(denied?.notChecked.join()).toContain('no permission for route53:ListResourceRecordSetProtections');
});
