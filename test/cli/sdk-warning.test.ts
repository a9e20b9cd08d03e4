import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { resolvePackagePath } from '../../infra/package-path.ts';

test('hideSdkWarning suppresses only the AWS SDK’s Node version warning', () => {
  const sdk =
    'NodeVersionSupportWarning: The AWS SDK\\nwill require node >=22.\\n\\nTo continue, upgrade.\\nMore: a.co';
  const script = `
    import { hideSdkWarning } from ${JSON.stringify(resolvePackagePath('cli/sdk-warning.ts'))};
    hideSdkWarning();
    for (const copy of [1, 2]) process.emitWarning('${sdk}');
    process.emitWarning('another', 'Other');`;
  const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  const lines = stderr.split('\n').filter((line) => line !== '');
  expect(lines[0]).toMatch(/Other: another/);
  expect(lines.filter((line) => /SDK|upgrade|a\.co/.test(line))).toEqual([]);
});
