import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import { rehearseOrThrow } from '../rehearsed.ts';
import { parseConfigOrThrow } from '../small-file.ts';

// Only requests over HTTP are signed for a region.
test('a rehearsal moves users from an opt-in region to one of `newRegions`', async () => {
  const example = await readFile('muster.yaml', 'utf8');
  const moved = example.replaceAll(/us-east-[12]/g, 'me-west-1').replaceAll('us-west-2', 'eu-north-7');
  const config = parseConfigOrThrow(`newRegions: [eu-north-7]\n${moved}`);
  const scenario = ownScenarios(config, 'shop').find(({ name }) => name === 'planned');
  if (scenario === undefined) throw new Error('there is no planned scenario');
  const { world } = await rehearseOrThrow({ scenario, seed: '1', ...(await loadScenarioDeployment(config, scenario)) });
  expect(world.applications[0]?.application.write('eu-north-7')).toMatchObject({ served: true, writer: 'eu-north-7' });
});
