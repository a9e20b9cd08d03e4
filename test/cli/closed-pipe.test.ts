import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolvePackagePath } from '../../infra/package-path.ts';

test('a command still writes its files when its output pipe is closed', () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-pipe-'));
  try {
    const command = `"${process.execPath}" "${resolvePackagePath('cli/muster.ts')}" runbook --config "${resolvePackagePath('muster.yaml')}"`;
    const script = `{ sleep 0.2; ${command}; echo "status $?" >&2; } | true`;
    const { stderr } = spawnSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8' });
    expect(stderr).toContain('status 0');
    expect(stderr).not.toContain('EPIPE');
    expect(readdirSync(join(folder, 'runbook')).length).toBeGreaterThan(1);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
