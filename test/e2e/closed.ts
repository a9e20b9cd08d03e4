import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import type { PlanChoice } from '../../core/events/events.ts';
import { movePlanned } from './moves.ts';
import { type OriginMode, SECRET_HEADERS, STRAY_LOG } from './parts/nginx.ts';
import { readPlan, readStatus } from './people.ts';
import { REGIONS, type Region, STANDBY } from './shop.ts';
import { narrate, waitFor } from './support.ts';
import type { World } from './world.ts';

const ONLY_TARGETS = /Only target health was checked: the load balancer in us-west-2 is closed to Muster/;
/** On a busy machine, moto can miss Muster's limits. */
const MOST_TRIES = 5;

/** Returns what a plan holds against a planned move, or else how it has checked the standby. */
function summarizePlan({ plan, facts: { assessment, notices, why } }: PlanChoice): string {
  if (plan.forced) return `Forced: ${why}`;
  const objections = assessment?.objections.map(({ says }) => says).join('. ');
  return objections || (notices.find((text) => /was (not )?checked/.test(text)) ?? 'No objection');
}

/** Puts origins into a mode, and asks for the plan of a promote. */
async function expectPlan(world: World, mode: OriginMode, regions: readonly Region[], expected: RegExp): Promise<void> {
  await world.origins?.setMode(mode, regions);
  for (let tries = 1; ; tries += 1) {
    const summary = summarizePlan(await readPlan(world, 'promote shop'));
    narrate(`${mode} in ${regions.join(' and ')}: ${summary}`);
    if (expected.test(summary)) return;
    assert.ok(tries < MOST_TRIES, `The plan should say ${expected}.`);
  }
}

async function runWatch({ lambda }: World): Promise<void> {
  await waitFor('a run of the watch', async () => {
    const result = await lambda.invoke('muster-watch', '{}');
    return result !== 'throttled' && !result.hasFailed;
  });
}

async function checkClosedIsNotFailing(world: World, mode: OriginMode): Promise<void> {
  const { ledger } = world;
  await expectPlan(world, mode, REGIONS, ONLY_TARGETS);
  await runWatch(world);
  await ledger.refresh();
  assert.notDeepEqual(ledger.list('shop', 'placement-observed'), [], 'The watch has observed nothing.');
  assert.deepEqual(ledger.list('shop', 'watch-told'), [], 'The watch has alerted although users are served.');
}

/** The folder has the ledger, everything that Slack was sent, and the log of each function. */
function checkSecretIsKept(): void {
  assert.equal(readFileSync(STRAY_LOG, 'utf8'), '', `verify.headers went where they must not: see ${STRAY_LOG}.`);
  const files = readdirSync('.').filter((name) => /\.(jsonl|log)$/.test(name));
  for (const name of ['ledger.jsonl', 'slack.jsonl', 'muster-command.log'])
    assert.ok(files.includes(name), `${name} is missing.`);
  const secret = new RegExp(Object.entries(SECRET_HEADERS).flat().join('|'), 'i');
  const leaks = files.filter((name) => secret.test(readFileSync(name, 'utf8')));
  assert.deepEqual(leaks, [], `A name or a value of verify.headers is in ${leaks.join(', ')}.`);
  narrate(`None of ${files.length} logs has a name or a value of verify.headers`);
}

/** Muster meets origins that are closed, and ones that only look so. Then it moves users behind the CDN. */
export async function moveBehindCdn(world: World): Promise<void> {
  await checkClosedIsNotFailing(world, 'refusing');
  await checkClosedIsNotFailing(world, 'dropping');
  // Beside a closed home, only the sort of its failure tells that the standby is not closed too.
  await world.origins?.setMode('refusing');
  await expectPlan(world, 'hanging', [STANDBY], /fails in us-west-2.*no answer/);
  await world.origins?.setMode('guarded');
  // A redirect fails only where the watch has seen 2xx.
  await runWatch(world);
  await expectPlan(world, 'wrong-certificate', [STANDBY], /fails in us-west-2.*certificate/);
  await expectPlan(world, 'echoing', [STANDBY], /fails in us-west-2.*HTTP 503/);
  await readStatus(world);
  await expectPlan(world, 'redirecting', [STANDBY], /fails in us-west-2.*HTTP 302/);
  await world.origins?.setMode('guarded', [STANDBY]);
  await movePlanned(world, STANDBY);
  checkSecretIsKept();
}
