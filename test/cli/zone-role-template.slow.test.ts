import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildZoneTemplate } from '../../cli/zone-role-template.ts';
import { loadConfigFile } from '../../infra/config-file.ts';

test('cfn-lint finds nothing in the template for a zone’s owner', ({ skip }) => {
  const input = JSON.stringify(buildZoneTemplate(loadConfigFile('examples/configs/dns-account.yaml')));
  const { error, status, stdout } = spawnSync('cfn-lint', [], {
    input,
    encoding: 'utf8',
  });
  if (error !== undefined) skip('NOT CHECKED: cfn-lint is not installed');
  expect(status, stdout).toBe(0);
}, 120_000);
