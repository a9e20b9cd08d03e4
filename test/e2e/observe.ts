import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { AwsCall } from './faults.ts';
import { loseHome, promoteByForce } from './moves.ts';
import { listButtons, readText } from './parts/blocks.ts';
import { listAliases } from './parts/route53.ts';
import { printExcerpt, readAnswer } from './people.ts';
import { REGIONS, STANDBY } from './shop.ts';
import { narrate, waitFor } from './support.ts';
import type { World } from './world.ts';

/** They hold Muster's ledger, heartbeat and pages, and nothing that the application runs on. */
const MUSTER_SERVICES: readonly string[] = ['dynamodb', 'kms', 'monitoring', 'sns', 'sqs'];
const READS = /^(Describe|List|Get|BatchGet|Simulate|GET |HEAD )/;

/** Returns the changes that Muster's functions have asked for. moto enforces no policy, so unanswered calls count too. */
function listChanges(): readonly string[] {
  const lines = readFileSync('calls.jsonl', 'utf8').trim().split('\n');
  return lines
    .map((line) => JSON.parse(line) as AwsCall)
    .filter(({ by = '', action }) => by.startsWith('muster-') && !READS.test(action))
    .filter(({ service = '', action }) =>
      service === 's3' ? action.includes('muster-flag-outside') : !MUSTER_SERVICES.includes(service),
    )
    .map(({ by, service, action }) => `${by} ${service}:${action}`);
}

/** Returns what a move would change. */
async function readApplication({ databases, regions }: World): Promise<object> {
  const sides = REGIONS.map(async (region) => ({
    tasks: regions[region].tasks.map(({ address }) => address),
    fixedResponse: regions[region].fixedResponse,
    isFollower: await databases.query(region, 'select pg_is_in_recovery()'),
  }));
  return { records: await listAliases(), sides: await Promise.all(sides) };
}

/** The application creates this table at the first test write. */
async function hasTestWrite({ databases }: World): Promise<boolean> {
  const query = "select to_regclass('check_write') is not null";
  return (await Promise.all(REGIONS.map((region) => databases.query(region, query)))).includes('t');
}

export async function checkAlert({ slack }: World): Promise<void> {
  const alert = await waitFor('the alert', () =>
    slack.messages.find((message) => /Muster cannot move shop.*muster runbook shop/.test(readText(message))),
  );
  printExcerpt(alert);
  assert.doesNotMatch(JSON.stringify(listButtons(alert)), /promote/i, 'The alert offers a promote.');
}

/** Home is lost while Muster only observes. The team then deploys `mode: move`, and promotes. */
export async function observeThenMove(world: World): Promise<void> {
  const { ledger, databases } = world;
  const before = await readApplication(world);
  await waitFor('a run of the watch', () => ledger.list('shop', 'placement-observed').length > 0);
  await loseHome(world);
  await checkAlert(world);
  await readAnswer(world, 'plan shop', /at most/);
  await readAnswer(world, 'promote shop', /Nothing was started: shop has .?mode: observe/);
  assert.deepEqual(listChanges(), [], `Muster has asked for changes: ${listChanges().join(', ')}.`);
  assert.deepEqual(await readApplication(world), before);
  assert.ok(!(await hasTestWrite(world)), 'Muster has sent a test write.');
  assert.notDeepEqual(ledger.list('shop', 'watch-told'), [], 'The ledger lacks the alert.');
  narrate('Nothing has changed');

  // `ledger` follows the stream of the first deployment's table, so it sees the promote only on that table.
  await world.upgrade();
  await promoteByForce(world);
  assert.equal(await databases.query(STANDBY, 'select pg_is_in_recovery()'), 'f', 'The standby is no writer.');
  // The checks above must be able to see a change.
  for (const change of [/rds:FailoverGlobalCluster/, /s3:PUT/]) assert.match(listChanges().join(), change);
  assert.ok(await hasTestWrite(world), 'The promote has sent no test write.');
}
