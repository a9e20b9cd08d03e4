import { expect, test } from 'vitest';
import { ANA, approve, askForFailback, BO, retry, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { approveTheMove, ended, lastOf, promoted } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { FAILBACK_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { offers } from '../../../sandbox/rehearsal/seen.ts';
import { typeAws } from '../../../sandbox/world/typed-aws.ts';
import { playScenario } from '../runs.ts';

async function expectEveryObjectAtHome(people?: Scenario['people']) {
  const base = FAILBACK_SCENARIOS.find(({ name }) => name === 'objects-not-copied-home');
  if (base === undefined) throw new Error('there is no scenario objects-not-copied-home');
  const changes = { stores: { areCopiedHome: false, areCopiedElsewhere: true } } as const;
  const { result } = await playScenario({ ...base, changes, people: people ?? base.people }, '1');
  expect(result.outcome).toBe('succeeded');
  expect(result.data?.find(({ kind }) => kind === 's3-bucket')).toMatchObject({ missing: 0, loss: 'none' });
}

test('the printed job copies home the objects that a third bucket already has', () => expectEveryObjectAtHome());

test('a job that began before S3 applied the new rule must be run again', () =>
  expectEveryObjectAtHome(async (world, script) => {
    const getPause = () => lastOf(world, 'failback')?.steps.get('await-sync')?.pause;
    const bo = world.person(BO);
    const pasteAndRetry = async () => {
      await bo.waitForMessage(offers('retry'), { timeout_s: 3_600 });
      for (const command of getPause()?.commands ?? []) typeAws(world, {}, command);
      await retry(bo);
    };
    world.environment.fix('s3.rule', 240_000);
    await promoted(world, script);
    await script.pause(60, 600);
    await askForFailback(script, world.person(ANA), { reason: 'us-east-1 is back' });
    await approve(script, bo);
    await pasteAndRetry();
    await watchFor(world, 'the job to be rejected', () => /only to a third bucket/.test(getPause()?.why ?? ''), 1_800);
    const question = getPause();
    await script.pause(1_200, 1_200);
    expect(getPause()?.nonce).toBe(question?.nonce);
    await pasteAndRetry();
    await approveTheMove(world, script);
    await ended(world, 'failback', 4);
  }));
