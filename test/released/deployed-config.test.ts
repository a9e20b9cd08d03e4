import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { describeChanges } from '../../cli/setup/changes.ts';
import { tryReadDeployedConfig } from '../../cli/setup/deployed-config.ts';
import { formatRights } from '../../cli/setup/rights.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { requireValidConfig } from '../../infra/config-file.ts';
import { describeCode } from '../cli/cdk-stand-in.ts';
import { fakeAws } from '../lambdas/aws.ts';
import { extractPreviousRelease, requirePreviousRelease } from './previous.ts';

test('against the previous release, the plan of an unchanged file shows only the changed defaults', async ({
  skip,
}) => {
  requirePreviousRelease(skip);
  const tree = extractPreviousRelease(['core', 'infra', 'muster.yaml']);
  onTestFinished(() => rmSync(tree, { recursive: true }));
  const load = <Module>(path: string): Promise<Module> => import(pathToFileURL(join(tree, path)).href);
  const parser = await load<typeof import('../../core/config/parse.ts')>('core/config/parse.ts');
  const bundles = await load<typeof import('../../infra/bundles.ts')>('infra/bundles.ts');

  const text = readFileSync(join(tree, 'muster.yaml'), 'utf8').replace(/^ *restartTasks:.*\n/gm, '');
  const [old, config] = [parser.parseConfig(text), parseConfig(text)];
  fakeAws({ GetFunction: describeCode(requireValidConfig(old, 'the old file'), bundles.embedConfigInBundle) });
  const deployed = (await tryReadDeployedConfig('us-west-2')) ?? expect.unreachable();

  const wanted = requireValidConfig(config, 'the same file');
  expect(describeChanges(deployed, wanted).text.trim().split('\n')).toEqual([
    'It adds or changes:',
    '  ~ applications.shop.restartTasks: false → true (the default)',
    '  ~ applications.blog.restartTasks: false → true (the default)',
  ]);
  expect(formatRights(deployed, wanted, [])).toContain('+ ecs:StopTask on');
});
