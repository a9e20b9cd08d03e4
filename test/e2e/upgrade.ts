import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '../../core/base/version.ts';
import { promoteByForce, recoverHome, waitForOrder } from './moves.ts';
import { SOURCES_LINK } from './packages.ts';
import { readText } from './parts/blocks.ts';
import { operate, readAnswer, readStatus } from './people.ts';
import { BOOTSTRAP, HOME_ALARM, MUSTER, STOP, trackDeployments } from './setup/deployments.ts';
import { Person, unwrap } from './setup/person.ts';
import { checkReadinessHasRun } from './setup/report.ts';
import { createRepository, editShop, FOLDER, readTeamFile, runCommand } from './setup/team.ts';
import { HOME, STANDBY } from './shop.ts';
import { waitFor } from './support.ts';
import type { World } from './world.ts';

/** Returns a function that runs the command line of a package's release in the team's repository. */
const useCommandLine =
  (folder: string) =>
  (args: string, status = 0): Promise<string> =>
    runCommand(`node ${join(folder, SOURCES_LINK, 'cli/muster.ts')} ${args}`, { status });

/** Follows docs/guides/upgrade-and-remove.md to this checkout, back to the previous release, and to this checkout again. */
export async function upgradeAndGoBack(world: World): Promise<void> {
  const { first } = world.packages ?? assert.fail('The scenario has no package.');
  const runPrevious = useCommandLine(first);
  await createRepository(world.archive ?? assert.fail('The scenario has no archive.'));
  copyFileSync(join(first, 'muster.yaml'), join(FOLDER, 'muster.yaml'));

  // Until a release sets its number, this checkout has that of the previous one.
  const { version } = JSON.parse(readFileSync(join(first, SOURCES_LINK, 'package.json'), 'utf8'));
  const isNewVersion = version !== VERSION;
  await upgradeWithSetup(world, isNewVersion);
  const { root } = await operate(world, { command: 'drill shop', isForced: false });
  await waitFor("the drill's result in Slack", () => /PASSED/.test(readText(root)));

  await runPrevious('validate');
  await world.goBack();
  // The other stacks keep the newer version, so setup lists them as left.
  const report = await runPrevious('setup --no-deploy', isNewVersion ? 3 : 0);
  checkReadinessHasRun(report);
  if (isNewVersion) assert.match(report, /this is left:\s+Stop: .*Home-/s);
  await runPrevious('runbook');
  await readAnswer(world, 'readiness shop', /checks passed/);

  const promoted = await promoteByForce(world, { firstOrder: await waitForOrder(world, HOME) });
  await runPrevious('ledger verify');

  await world.upgrade();
  await readStatus(world);
  await recoverHome(world, promoted);
  await runPrevious('ledger verify');
}

/** One command and one yes. CDK asks too, because the release has new rights. */
async function upgradeWithSetup({ front }: World, isNewVersion: boolean): Promise<void> {
  // The previous release came as a package, which needs no bootstrap and has left out the stack at home.
  await runCommand(`cdk bootstrap aws://123456789012/${STANDBY}`);
  const takeDeployments = trackDeployments(front);

  // The edit is taken back, because the previous release must find its own file later.
  const text = readTeamFile('muster.yaml');
  editShop({ enough_percent: 55 });
  const plan = unwrap(await runCommand('muster setup --plan', { status: 3 }));
  writeFileSync(join(FOLDER, 'muster.yaml'), text);
  assert.match(plan, /~ applications\.shop\.enough_percent: \d+ → 55/, 'The plan has not read the previous release.');
  assert.doesNotMatch(plan, /REMOVES|not known|Signature/);
  assert.equal(plan.includes('Another version is deployed'), isNewVersion);

  const person = new Person(['deploy', 'y'], ['cdk', 'y']);
  checkReadinessHasRun(await runCommand('muster setup', { person }));
  assert.deepEqual(takeDeployments(), [MUSTER, ...(isNewVersion ? [STOP] : []), BOOTSTRAP, HOME_ALARM]);
}
