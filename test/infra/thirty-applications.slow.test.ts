import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { listTemplateLimitProblems } from '../../infra/limits.ts';
import { createMusterApp } from '../../infra/muster-app.ts';
import { withGroup } from '../../sandbox/rehearsal/scenarios/groups.ts';

test('the templates and roles of 30 applications like the shop are within AWS’s limits', async () => {
  const example = await loadConfigOrExample();
  await loadArtifacts(example);
  const config = withGroup([['shop', ...Array.from({ length: 29 }, (_, nth) => `shop${nth}`)]])(example);
  const outdir = mkdtempSync(join(tmpdir(), 'muster-thirty-'));
  onTestFinished(() => rmSync(outdir, { recursive: true }));
  const { app } = createMusterApp(config, {
    outdir,
    stackTraces: false,
    treeMetadata: false,
    context: { 'aws:cdk:disable-asset-staging': true },
  });
  expect(listTemplateLimitProblems(app.synth().stacks)).toEqual([]);
}, 300_000);
