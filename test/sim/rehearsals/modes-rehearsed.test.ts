import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { parseDocument } from 'yaml';
import { loadArtifacts, loadConfigOrExample } from '../../../cli/artifacts.ts';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import { rehearseCommand } from '../../../cli/rehearse/rehearse.ts';
import { type LoadScenario, playRun } from '../../../sandbox/explorer/play.ts';
import { parseRun, type Run } from '../../../sandbox/explorer/run.ts';
import { withoutModes } from '../../../sandbox/world/modes.ts';
import { writeManualShop } from '../../cli/manual-shop.ts';

afterEach(() => vi.restoreAllMocks());

/** Rehearses the example with `mode: observe`. */
function rehearseObserved(...args: string[]) {
  const file = parseDocument(readFileSync(new URL('../../../muster.yaml', import.meta.url), 'utf8'));
  file.setIn(['applications', 'shop', 'mode'], 'observe');
  file.setIn(['applications', 'shop', 'traffic', 'recordsInStack'], false);
  return rehearseFile(String(file), args);
}

async function rehearseFile(yaml: string, args: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-mode-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'muster.yaml'), yaml);
  const [log, error] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockReturnValue());
  const status = await rehearseCommand([...args, '--config', join(folder, 'muster.yaml')]);
  return { status, out: log?.mock.calls.join('\n'), err: error?.mock.calls.join('\n') };
}

test.each([
  [['--json'], /^\{.*"outcome": ?"succeeded"/s],
  [['--tell', '{"seed":"1","acts":[{}]}'], /users meet us-west-2 ok/],
])('rehearse %j simulates a move although the application has `mode: observe`', async (args, moved) => {
  expect(await rehearseObserved(...args)).toEqual({
    status: 0,
    out: expect.stringMatching(moved),
    err: 'shop has mode: observe. This plays what mode: move would do.',
  });
});

async function listFailures(load: LoadScenario): Promise<readonly string[]> {
  const target = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };
  // Readiness writes no spare key for this traffic, so a test write is the first thing that Muster could send.
  const setup = { mode: 'observe', traffic: 'alias' };
  const acts = [{ operation: 'drill', notice_min: 6, troubles: [{ what: 'home-rds-silent' }] }];
  const { failures } = await playRun(target, parseRun({ seed: '1', setup, acts }) as Run, load);
  return failures.map(({ detail }) => detail);
}

test('with `mode: observe`, Muster sends no test write when RDS does not respond', async () => {
  const loadDisobedient: LoadScenario = async (...args) => {
    const { config } = await loadWithDirectTransport(...args);
    return { config, artifacts: await loadArtifacts(withoutModes(config), 'direct') };
  };
  expect(await listFailures(loadWithDirectTransport)).toEqual([]);
  expect(await listFailures(loadDisobedient)).toEqual(['shop: muster-watch sends a test write despite mode: observe']);
});

test.each([
  ['promote', /SUCCEEDED/, /never moves it.*TTL come on top. It also assumes a region header/s],
  ['drill', /^(?!.*switch traffic).*PASSED/s, /never moves it. This plays mode: drill/],
  ['--list', /^(?!.*(armed-|isolated)).*home-region-lost/s, /^$/],
])('rehearse %s promises no more than the strategy manual gives', async (arg, out, err) => {
  expect(await rehearseFile(writeManualShop(), [arg])).toEqual({
    status: 0,
    out: expect.stringMatching(out),
    err: expect.stringMatching(err),
  });
});
